// FileTimes: when programs of the virtual world changed files, by the clock of their host. The
// kernel's own times are the real ones, which are never the same twice. One thread.
#pragma once

#include <sys/types.h>

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "harness/core/time.hpp"

namespace faultline::virtual_time {

// Gives what a map knows of the inodes on one device to those on another one.
template <class Value>
void move_keys(std::map<std::pair<dev_t, ino_t>, Value>& map, dev_t from, dev_t to) {
  std::erase_if(map, [to](const auto& entry) { return entry.first.first == to; });
  for (auto one = map.lower_bound({from, 0}); one != map.end() && one->first.first == from; ++one) {
    map.emplace(std::pair(to, one->first.second), one->second);
  }
}

template <class Value>
void move_key(std::map<std::pair<dev_t, ino_t>, Value>& map, dev_t device, ino_t from, ino_t to) {
  if (const auto entry = map.extract({device, from})) map[{device, to}] = entry.mapped();
}

class FileTimes {
 public:
  // Paths are ours. Nothing happens if there is no such file.
  void note(const std::string& path, Time changed);
  void note_folder_of(const std::string& path, Time changed);  // a name in it has changed
  bool has(dev_t device, ino_t number) const { return changed_.contains({device, number}); }
  Time changed(dev_t device, ino_t number) const;  // all that the run found are of one age
  // Reads do not change the time of access. It is that of the last change, unless it was set.
  void set_times(const std::string& path, std::optional<Time> accessed,
                 std::optional<Time> changed);
  Time accessed(dev_t device, ino_t number) const;
  void move(dev_t from, dev_t to) {
    move_keys(changed_, from, to);
    move_keys(accessed_, from, to);
  }
  void renumber(dev_t device, ino_t from, ino_t to) {
    move_key(changed_, device, from, to);
    move_key(accessed_, device, from, to);
  }

  // It is called whenever a file gets other times, except by move() and renumber().
  std::function<void(ino_t)> on_change = [](ino_t /*number*/) {};

 private:
  std::map<std::pair<dev_t, ino_t>, Time> changed_;
  std::map<std::pair<dev_t, ino_t>, Time> accessed_;
};

}  // namespace faultline::virtual_time
