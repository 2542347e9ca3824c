#include "harness/environments/virtual/debugging/log_times.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <string_view>
#include <utility>

namespace faultline::virtual_time {

void LogTimes::watch(NodeId host, const std::string& path) {
  const auto known = std::ranges::find(logs_, path, &Log::path);
  Log& log = known == logs_.end() ? logs_.emplace_back(Log{path}) : *known;
  if (std::ranges::count(log.hosts, host) == 0) log.hosts.push_back(host);
}

void LogTimes::look_at(NodeId host, Time now) {
  for (Log& log : logs_) {
    if (std::ranges::count(log.hosts, host) > 0) note_growth(log, now);
  }
}

void LogTimes::look_at_all(Time now) {
  for (Log& log : logs_) note_growth(log, now);
}

void LogTimes::note_growth(Log& log, Time now) {
  struct stat about {};
  if (::stat(log.path.c_str(), &about) != 0 || about.st_size == log.size) return;
  log.size = about.st_size;
  if (on_growth) on_growth(log.hosts.front(), log.path, log.size);
  const std::size_t name = log.path.rfind('/') + 1;
  if (!file_.is_open()) {
    const std::string path = log.path.substr(0, name) + kLogTimesFile;
    file_ = FileDescriptor(::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644));
  }
  const int error = file_.write(
      fmt::format("{} {} {}\n", now, log.size, std::string_view(log.path).substr(name)));
  if (error != 0 && !std::exchange(has_warned_, true)) {
    fmt::print(stderr, "faultline: {} cannot be written, so some lines of logs have no time\n",
               kLogTimesFile);
  }
}

}  // namespace faultline::virtual_time
