#include "harness/environments/linux/guarded_node.hpp"

#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <ctime>
#include <utility>

#include "harness/core/tools/exit_status.hpp"
#include "harness/environments/linux/memory_limit.hpp"
#include "harness/environments/linux/start_process.hpp"

namespace faultline::local {

Result<void> GuardedNode::start(const std::vector<std::string>& argv, int log,
                                NodeStreams streams) {
  if (is_running()) return Error{"it runs already"};
  ProcessStart start;
  start.net_namespace = net_namespace_;
  start.directory = directory_;
  start.argv = argv;
  start.input = streams.input;
  start.output = streams.output < 0 ? log : streams.output;
  start.errors = log;
  const Result<pid_t> started = start_process(start);
  if (!started) return started.error();
  pid_ = *started;
  terminated_ = 0;
  paused_ = false;
  death_.clear();
  memory_kills_ = memory_kills();
  return {};
}

bool GuardedNode::terminate() {
  if (!is_running() || paused_) return false;
  terminated_ = pid_;
  ::kill(-pid_, SIGTERM);
  return true;
}

bool GuardedNode::is_terminating() const {
  return terminated_ > 0 && ::kill(-terminated_, 0) == 0;
}

bool GuardedNode::kill() {
  if (const pid_t group = std::exchange(terminated_, 0); group > 0) ::kill(-group, SIGKILL);
  if (!is_running()) return false;
  ::kill(-pid_, SIGKILL);
  int status = 0;
  pid_t ended = 0;
  do {
    ended = ::waitpid(pid_, &status, 0);
  } while (ended < 0 && errno == EINTR);
  pid_ = 0;
  return true;
}

bool GuardedNode::pause() {
  if (!is_running() || paused_) return false;
  ::kill(-pid_, SIGSTOP);
  // Whoever waits for a child of its vfork() cannot stop before that has gone on, and it is
  // stopped, too: then neither runs, and nothing is reported.
  constexpr timespec kPause{0, 1'000'000};
  constexpr int kMostPauses = 200;
  int status = 0;
  pid_t changed = 0;
  for (int pauses = 0; changed <= 0 && pauses < kMostPauses; ++pauses) {
    changed = ::waitpid(pid_, &status, WUNTRACED | WNOHANG);
    if (changed == 0) ::nanosleep(&kPause, nullptr);
  }
  if (changed == pid_ && !WIFSTOPPED(status)) {  // it ended just then
    reap(pid_, status);
    return false;
  }
  paused_ = true;
  return true;
}

bool GuardedNode::resume() {
  if (!is_running() || !paused_) return false;
  ::kill(-pid_, SIGCONT);
  paused_ = false;
  return true;
}

void GuardedNode::see_end_in_group(pid_t group, int status) {
  if (terminated_ > 0 && group == terminated_ && is_crash(status)) death_ = describe_end(status);
}

bool GuardedNode::reap(pid_t pid, int status) {
  if (!is_running() || pid != pid_) return false;
  pid_ = 0;
  const std::string end = describe_end(status);
  // A shell ends at once, while the server that it has started is still shutting down.
  if (terminated_ == pid && ProgramEnd::of(end).value_or(ProgramEnd{1}).is_shutdown()) return true;
  ::kill(-pid, SIGKILL);  // what it left behind
  terminated_ = 0;
  death_ = end;
  const bool was_killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
  if (was_killed && memory_kills() > memory_kills_) death_ = ProgramEnd{0, SIGKILL, true}.text();
  return true;
}

}  // namespace faultline::local
