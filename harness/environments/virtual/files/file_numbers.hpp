// FileNumbers: the numbers that programs are told in place of those that differ from run to run: of
// devices, of the files in overlays, and of the kernel's files that stand in for ours. They are
// given in the order in which they are asked for. One thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <utility>

#include "harness/environments/virtual/files/file_times.hpp"

namespace faultline::virtual_time {

class FileNumbers {
 public:
  std::uint64_t device(dev_t real) {
    const auto [found, is_new] = devices_.try_emplace(real);
    if (is_new) found->second = ++device_count_;
    return found->second;
  }
  std::uint64_t stand_in(std::uint64_t real) {
    return stand_ins_.try_emplace(real, stand_ins_.size() + 1).first->second;
  }
  // Unlike the overlay's own numbers, these survive a checkpoint and fit into a double.
  std::uint64_t in_overlay(dev_t device, ino_t real) {
    const auto [found, is_new] = in_overlays_.try_emplace({device, real});
    if (is_new) found->second = ++last_in_overlay_;
    return found->second;
  }
  void renumber(dev_t device, ino_t from, ino_t to) { move_key(in_overlays_, device, from, to); }
  // The files of a device were copied to another one, which programs take for the same.
  void move(dev_t from, dev_t to) {
    move_keys(in_overlays_, from, to);
    devices_.erase(to);
    if (const auto found = devices_.find(from); found != devices_.end()) {
      devices_[to] = found->second;
    }
  }

 private:
  std::map<dev_t, std::uint64_t> devices_;
  std::uint64_t device_count_ = 0;
  std::map<std::uint64_t, std::uint64_t> stand_ins_;
  std::map<std::pair<dev_t, ino_t>, std::uint64_t> in_overlays_;
  std::uint64_t last_in_overlay_ = 1000;  // Low numbers mean roots of file systems.
};

}  // namespace faultline::virtual_time
