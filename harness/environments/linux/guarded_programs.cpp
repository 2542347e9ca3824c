#include "harness/environments/linux/guarded_programs.hpp"

#include <sys/epoll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdint>
#include <utility>

#include "harness/environments/linux/pipe.hpp"

namespace faultline::local {
namespace {

// As a shell has it.
int shell_status(int status) {
  constexpr int kSignalled = 128;
  return WIFEXITED(status) ? WEXITSTATUS(status) : kSignalled + WTERMSIG(status);
}

}  // namespace

GuardedPrograms::GuardedPrograms() : events_(::epoll_create1(EPOLL_CLOEXEC)) {}

void GuardedPrograms::start(ProcessStart start, Channel&& controller, LimitedLog log,
                            const std::string& label) {
  Result<Pipe> errors = open_pipe();
  if (!errors) return refuse(controller, errors.error());
  unblock(errors->from);
  start.errors = errors->to.get();
  const Result<pid_t> pid = start_process(start);
  if (!pid) return refuse(controller, pid.error());
  watch(errors->from.get(), *pid, false);
  watch(controller.fd(), *pid, true);
  ErrorStream stream(std::move(errors->from), std::move(log), label);
  programs_.emplace(*pid, Program{std::move(controller), std::move(stream)});
}

void GuardedPrograms::refuse(Channel& controller, const Error& error) {
  constexpr int kNotStarted = 127;  // as a shell has it
  (void)controller.send({{"status", kNotStarted}, {"last_lines", error.message}});
}

void GuardedPrograms::watch(int fd, pid_t pid, bool is_channel) {
  epoll_event event{};
  event.events = EPOLLIN;
  event.data.u64 = static_cast<std::uint64_t>(pid) << 1 | (is_channel ? 1 : 0);
  ::epoll_ctl(events_.get(), EPOLL_CTL_ADD, fd, &event);
}

void GuardedPrograms::ignore(int fd) {
  ::epoll_ctl(events_.get(), EPOLL_CTL_DEL, fd, nullptr);
}

void GuardedPrograms::serve() {
  std::array<epoll_event, 64> events{};
  const int count = ::epoll_wait(events_.get(), events.data(), events.size(), 0);
  for (int i = 0; i < count; ++i) {
    const std::uint64_t what = events[static_cast<std::size_t>(i)].data.u64;
    const auto pid = static_cast<pid_t>(what >> 1);
    const auto found = programs_.find(pid);
    if (found == programs_.end()) continue;
    Program& program = found->second;
    if ((what & 1) == 0) {
      if (!program.errors.take()) ignore(program.errors.fd());  // closed
    } else {
      // The controller has no more use for it. What is left of it is seen when it is reaped.
      ignore(program.controller.fd());
      ::kill(-pid, SIGKILL);
    }
  }
}

bool GuardedPrograms::reap(pid_t pid, int status) {
  const auto found = programs_.find(pid);
  if (found == programs_.end()) return false;
  Program& program = found->second;
  ::kill(-pid, SIGKILL);  // what it left behind
  program.errors.finish();
  (void)program.controller.send(
      {{"status", shell_status(status)}, {"last_lines", program.errors.last_lines()}});
  ignore(program.errors.fd());
  ignore(program.controller.fd());
  programs_.erase(found);
  return true;
}

void GuardedPrograms::end() {
  for (const auto& [pid, program] : programs_) ::kill(-pid, SIGKILL);
}

}  // namespace faultline::local
