// NodeLogs: a log for each node in the run's directory, n1.log and so on, to which its program
// writes, and we what was done to it. Further hosts can have notes and lines, too. One thread.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/environment.hpp"
#include "harness/core/result.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/environments/linux/file_descriptor.hpp"

namespace faultline::local {

class NodeLogs {
 public:
  static Result<NodeLogs> open(const std::string& directory, int nodes);

  std::string path(NodeId node) const;
  int fd(NodeId node) const { return files_[static_cast<std::size_t>(node)].get(); }
  void note(NodeId node, const Clock& clock, std::string_view what) const;  // with the time
  void note(NodeId node, const LogNote& note) const;
  std::vector<std::string> lines(NodeId node) const;                        // so far
  std::vector<LogLine> take_lines();  // of all nodes, since the last call

 private:
  explicit NodeLogs(std::string directory) : directory_(std::move(directory)) {}

  std::string directory_;
  std::vector<FileDescriptor> files_;
  std::vector<off_t> taken_;  // bytes of each file
};

}  // namespace faultline::local
