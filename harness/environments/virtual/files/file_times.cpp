#include "harness/environments/virtual/files/file_times.hpp"

#include <sys/stat.h>

#include "harness/environments/virtual/loading/clock_pages.hpp"

namespace faultline::virtual_time {

void FileTimes::note(const std::string& path, Time changed) {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0) return;
  if (S_ISREG(about.st_mode) || S_ISDIR(about.st_mode)) {
    changed_[{about.st_dev, about.st_ino}] = changed;
    on_change(about.st_ino);
  }
}

void FileTimes::note_folder_of(const std::string& path, Time changed) {
  const std::size_t end = path.find_last_not_of('/');
  note(path.substr(0, path.rfind('/', end) + 1), changed);
}

void FileTimes::set_times(const std::string& path, std::optional<Time> accessed,
                          std::optional<Time> changed) {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0) return;
  const Time before = this->accessed(about.st_dev, about.st_ino);
  accessed_[{about.st_dev, about.st_ino}] = accessed.value_or(before);
  on_change(about.st_ino);
  if (changed) note(path, *changed);
}

Time FileTimes::accessed(dev_t device, ino_t number) const {
  const auto found = accessed_.find({device, number});
  return found == accessed_.end() ? changed(device, number) : found->second;
}

Time FileTimes::changed(dev_t device, ino_t number) const {
  const auto found = changed_.find({device, number});
  return found == changed_.end() ? kTimeOfDay : found->second;
}

}  // namespace faultline::virtual_time
