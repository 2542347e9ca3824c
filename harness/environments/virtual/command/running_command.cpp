#include "harness/environments/virtual/command/running_command.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <filesystem>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/virtual/command/command_streams.hpp"
#include "harness/environments/virtual/command/command_variables.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

// A command that looks through its folder, as pytest does, must find the same in a replay.
std::set<std::string> paths_of_stored_runs(const std::filesystem::path& results) {
  std::set<std::string> paths{results / fmt::format("{}-{}", kCommandTarget, kCommandWorkload),
                              results / "latest"};
  bool has_runs = false;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(results, ignored)) {
    if (!paths.contains(entry.path())) return paths;
    has_runs = true;
  }
  if (has_runs) paths.insert(results);
  return paths;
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
  if (!supervisor_.files.view.is_entered())
    return Error{
        "the command was not run, since it could change your files: no overlay can be mounted "
        "here"};
  FileDescriptor file(::open(log.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644));
  if (!file.is_open()) return local::system_failure("the command's log cannot be opened");
  supervisor_.debugging.log_times.watch(0, log);
  supervisor_.files.unlisted = paths_of_stored_runs(command.results);
  const auto started =
      supervisor_.start({.host = 0,
                         .directory = command.directory,
                         .argv = command.argv,
                         .environment = variables_from(command.variables),
                         .files = command_streams(supervisor_, command.input, std::move(file)),
                         .is_tested_command = true});
  if (!started) return started.error();
  program_ = *started;
  ring_ = std::move(ring);
  if (command.version >= 1) {
    supervisor_.work.emplace();
    notes_delays_ = command.pace.timers + command.pace.syncs + command.pace.loopback > 0;
  }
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
  end_.is_undelayed = notes_delays_ && !supervisor_.world.has_pace_delayed;
  ring_();
}

}  // namespace faultline::virtual_time
