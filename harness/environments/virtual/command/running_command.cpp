#include "harness/environments/virtual/command/running_command.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cstdlib>
#include <filesystem>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/local/system_failure.hpp"
#include "harness/environments/virtual/command/command_streams.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

std::vector<std::string> variables_of(const TestedCommand& command) {
  std::vector<std::string> all;
  for (const std::string& variable : command.variables) {
    if (variable.find('=') != std::string::npos) {
      all.push_back(variable);
    } else if (const char* const value = std::getenv(variable.c_str())) {
      all.push_back(variable + "=" + value);
    }
  }
  all.emplace_back("FAULTLINE_FILLER=");  // The last variable is padded.
  return all;
}

std::string_view activity_of(const Thread& thread) {
  if (!thread.in_call) return "runs";
  switch (thread.tracee.call()) {
    case SYS_futex: return "waits for another thread";
    case SYS_wait4:
    case SYS_waitid: return "waits for a child process";
    case SYS_nanosleep:
    case SYS_clock_nanosleep: return "sleeps";
    case SYS_pause:
    case SYS_rt_sigsuspend:
    case SYS_rt_sigtimedwait: return "waits for a signal";
    default: return "waits for a socket, a pipe or a file";
  }
}

// Go and the JVM print their own stacks at SIGQUIT, and Python's faulthandler at SIGABRT.
void ask_for_stacks(Supervisor& supervisor, Process& process) {
  const std::uint64_t caught = signals_of(*process.threads.front(), "SigCgt:");
  for (const int signal : {SIGQUIT, SIGABRT}) {
    if ((caught >> (signal - 1) & 1) != 0) return supervisor.signal(process, signal);
  }
}

}  // namespace

Result<void> RunningCommand::start(const TestedCommand& command, Duration time_limit,
                                   const std::string& log, std::function<void()> ring) {
  if (std::error_code ignored; !std::filesystem::is_directory(command.directory, ignored)) {
    return Error{
        fmt::format("the command's folder {} is missing; virtual time hides all that is below /mnt",
                    printable(command.directory))};
  }
  FileDescriptor file(::open(log.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644));
  if (!file.is_open()) return local::system_failure("the command's log cannot be opened");
  supervisor_.debugging.log_times.watch(0, log);
  supervisor_.files.unlisted = {command.hidden.begin(), command.hidden.end()};
  const auto started =
      supervisor_.start({.host = 0,
                         .directory = command.directory,
                         .argv = command.argv,
                         .environment = variables_of(command),
                         .files = command_streams(supervisor_, command.input, std::move(file)),
                         .lists_through_us = true});
  if (!started) return started.error();
  program_ = *started;
  ring_ = std::move(ring);
  supervisor_.world.quietly_at(supervisor_.world.now() + time_limit,
                               [this] { give_up(CommandEnd::kTimeLimit); });
  return {};
}

void RunningCommand::note_exit(const Process& process) {
  if (&process != program_ || end_.how != CommandEnd::kExit) return;
  end_.status =
      WIFEXITED(process.status) ? WEXITSTATUS(process.status) : 128 + WTERMSIG(process.status);
  supervisor_.world.after(0, [this] { finish(); });
}

bool RunningCommand::give_up(const char* how) {
  constexpr std::size_t kMaxText = 20'000;
  if (program_ == nullptr || program_->ended || end_.how != CommandEnd::kExit) return false;
  end_ = {how, CommandEnd::kStatusOfHang};
  for (const auto& process : supervisor_.processes.all) {
    if (process->program != program_ || process->threads.empty()) continue;
    for (const Thread* const thread : process->threads) {
      if (end_.text.size() > kMaxText) break;
      const std::string stack = supervisor_.code.call_stack(*thread, true);
      end_.text += fmt::format("thread {} ({}) {}{}\n", thread->name.number,
                               printable(Supervisor::program_of(*thread)), activity_of(*thread),
                               stack.empty() ? "" : " in " + stack);
    }
    ask_for_stacks(supervisor_, *process);
  }
  supervisor_.world.after(kSecond, [this] { finish(); });
  return true;
}

void RunningCommand::finish() {
  supervisor_.kill(*program_);
  ring_();
}

}  // namespace faultline::virtual_time
