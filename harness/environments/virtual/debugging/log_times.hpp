// LogTimes: notes when the logs of a run grew, so that their lines can be shown in order with its
// messages. Programs write their logs themselves, and cannot notice this. Each line of the file,
// such as "1500000 312 n1.log", says that at this nanosecond of the run a log had grown to so many
// bytes. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/core/time.hpp"
#include "harness/core/tools/file_descriptor.hpp"

namespace faultline::virtual_time {

inline constexpr const char* kLogTimesFile = "log-times.txt";  // beside the logs

class LogTimes {
 public:
  // Programs of `host` write to the log at `path` from now on.
  void watch(NodeId host, const std::string& path);
  // These note the logs that have grown since the last call.
  void look_at(NodeId host, Time now);
  void look_at_all(Time now);

  // This gets the first host of a log that has grown, its path and its size. It may be null.
  std::function<void(NodeId, const std::string&, std::int64_t)> on_growth;

 private:
  struct Log {
    std::string path;
    std::vector<NodeId> hosts = {};
    std::int64_t size = 0;
  };

  void note_growth(Log& log, Time now);

  std::vector<Log> logs_;
  bool has_warned_ = false;
  FileDescriptor file_;  // A checkpoint opens it again, as all of the supervisor's.
};

}  // namespace faultline::virtual_time
