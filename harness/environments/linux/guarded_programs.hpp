// GuardedPrograms: the programs beside the nodes' own, as the guardian sees them: children, each
// with a channel to the controller. Closing that channel ends the program; when it ends by itself,
// the channel says how: {"status": 1, "last_lines": "..."}, the latter of its standard error. One
// thread.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>

#include "harness/core/result.hpp"
#include "harness/environments/linux/channel.hpp"
#include "harness/environments/linux/error_stream.hpp"
#include "harness/environments/linux/start_process.hpp"

namespace faultline::local {

class GuardedPrograms {
 public:
  GuardedPrograms();

  // Its standard error goes to the log, each line with the label. If it cannot be started, that is
  // as if it had ended. The channel stays the caller's if this throws.
  void start(ProcessStart start, Channel&& controller, LimitedLog log, const std::string& label);
  static void refuse(Channel& controller, const Error& error);  // the same, for another reason
  int fd() const { return events_.get(); }  // readable when serve() has something to do
  void serve();
  // Takes note of the end of a child; true if it was one of these.
  bool reap(pid_t pid, int status);
  void end();  // all of them, at once

 private:
  struct Program {
    Channel controller;
    ErrorStream errors;
  };

  void watch(int fd, pid_t pid, bool is_channel);
  void ignore(int fd);

  FileDescriptor events_;  // epoll
  std::map<pid_t, Program> programs_;
};

}  // namespace faultline::local
