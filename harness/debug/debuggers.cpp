#include "harness/debug/debuggers.hpp"

#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <functional>

#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/debug/listener.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/system_failure.hpp"

namespace faultline::debug {
namespace {

namespace fs = std::filesystem;

// A new connection makes gdb forget all that it knows of the process, but not its breakpoints.
constexpr const char* kGdbScript = R"(set sysroot {sysroot}
set remotetimeout 3600
set breakpoint always-inserted on
set print thread-events off
set may-call-functions off
set may-write-memory off
set may-write-registers off
define node
  if $argc == 0
    monitor when
  else
    monitor go $arg0
    disconnect
    target remote {socket}
  end
end
document node
Show another node at the same moment: node n2
With `node all`, breakpoints hold on every node, and $node says which one has stopped.
end
define second
  if $argc == 0
    node
  else
    node $arg0
  end
end
document second
Go to another time of the run, forwards or backwards: second 1.5
end
define hook-quit
  set confirm off
end
target remote {socket}
)";

void write_private_file(const fs::path& path, const std::string& text) {
  if (!(std::ofstream(path) << text << std::flush))
    throw SystemError(local::system_failure(path.string()).message);
  fs::permissions(path, fs::perms::owner_all);
}

std::string write_gdb_script(const Session& session, const Listener& listener) {
  if (listener.address().find_first_of("\n\r") != std::string::npos)
    throw UsageError("the path of the socket has a line break");
  std::string path = session.scratch + "/faultline.gdb";
  write_private_file(path,
                     fmt::format(fmt::runtime(kGdbScript),
                                 fmt::arg("sysroot", session.program.has_image ? "target:" : "/"),
                                 fmt::arg("socket", listener.address())));
  return path;
}

// See README.md. If this fails, Delve says what it wants.
void hide_limit_of_counters() {
  constexpr const char* kLimit = "/proc/sys/kernel/perf_event_paranoid";
  int limit = 0;
  if (!(std::ifstream(kLimit) >> limit) || limit <= 1) return;
  const uid_t user = ::geteuid();
  const gid_t group = ::getegid();
  if (::unshare(CLONE_NEWNS) != 0) {
    if (::unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0) return;
    std::ofstream("/proc/self/setgroups") << "deny";
    std::ofstream("/proc/self/uid_map") << fmt::format("{0} {0} 1", user);
    std::ofstream("/proc/self/gid_map") << fmt::format("{0} {0} 1", group);
  }
  if (::mount("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr) == 0)
    ::mount("/dev/null", kLimit, nullptr, MS_BIND, nullptr);
}

// The debugger shares our terminal, and Ctrl-C is meant for it alone.
int run_debugger(const Session& session, Listener& listener, std::vector<std::string> command,
                 const std::function<void()>& prepare) {
  const std::string path = local::find_program(command.front());
  if (path.empty()) {
    throw UsageError(
        fmt::format("{} is not installed, or not in PATH. Debian has the packages gdb "
                    "and delve",
                    printable(command.front())));
  }
  std::vector<char*> argv;
  argv.reserve(command.size() + 1);
  for (std::string& word : command) argv.push_back(word.data());
  argv.push_back(nullptr);
  std::fflush(nullptr);
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child < 0) throw SystemError(local::system_failure("fork").message);
  if (child == 0) {
    prepare();
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() == parent) ::execv(path.c_str(), argv.data());
    ::_exit(EXIT_FAILURE);
  }
  const auto before = std::signal(SIGINT, SIG_IGN);
  const FileDescriptor ended(static_cast<int>(::syscall(SYS_pidfd_open, child, 0)));
  if (!ended.is_open()) throw SystemError(local::system_failure("pidfd_open").message);
  for (FileDescriptor one; (one = listener.accept(ended.get())).is_open();)
    session.server.serve(std::move(one));
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) continue;
  std::signal(SIGINT, before);
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

}  // namespace

Session Session::of(Navigator& navigator, GdbServer& server, const std::string& scratch) {
  const auto program =
      navigator.ask({{"do", "program"}}).body.at("program").get<inspection::ShownProgram>();
  const FileDescriptor file = open_in_world(navigator, program.path);
  struct stat its {};
  struct stat ours {};
  if (::fstat(file.get(), &its) != 0)
    throw SystemError(printable(program.path) + ": the program's file is gone");
  if (::stat(program.path.c_str(), &ours) == 0 && its.st_size == ours.st_size &&
      its.st_mtime == ours.st_mtime) {
    return {server, program, program.path, scratch, navigator.stop().shown.thread};
  }
  const fs::path copy = fs::path(scratch) / "program" / fs::path(program.path).filename();
  fs::create_directories(copy.parent_path());
  std::ofstream(copy, std::ios::binary)
      << std::ifstream(fmt::format("/proc/self/fd/{}", file.get()), std::ios::binary).rdbuf();
  fs::permissions(copy, fs::perms::owner_all);
  return {server, program, copy, scratch, navigator.stop().shown.thread};
}

int run_gdb(const Session& session, std::vector<std::string> command, int output) {
  Listener listener = Listener::at_path(session.scratch + "/socket");
  command.insert(command.begin() + 1,
                 {"-q", session.executable, "-x", write_gdb_script(session, listener)});
  return run_debugger(session, listener, std::move(command), [output] {
    if (output < 0) return;
    ::dup2(output, STDOUT_FILENO);
    ::dup2(output, STDERR_FILENO);
  });
}

int run_delve(const Session& session, std::vector<std::string> command) {
  Listener listener = Listener::on_loopback();
  const std::string folder = session.scratch + "/bin";
  fs::create_directory(folder);
  const std::string line = fmt::format("  gdb '-ex' 'target extended-remote {}' '{}'",
                                       listener.address(), session.executable);
  write_private_file(folder + "/rr",
                     fmt::format("#!/bin/sh\n[ \"$1\" = replay ] || exec echo 'rr version 5.8.0'\n"
                                 "printf '%s\\n' {} >&2\n",
                                 shell_word(line)));
  // Delve begins on a random thread, and only its terminal runs a script.
  if (std::ranges::any_of(command,
                          [](const auto& word) { return word.starts_with("--headless"); })) {
    fmt::print("Choose thread {} first.\n", session.thread);
  } else {
    write_private_file(session.scratch + "/init", fmt::format("thread {}\n", session.thread));
    command.insert(command.begin() + 1, {"--init", session.scratch + "/init"});
  }
  command.insert(command.begin() + 1, {"replay", folder});
  return run_debugger(session, listener, std::move(command), [&folder] {
    const char* const path = std::getenv("PATH");
    ::setenv("PATH", fmt::format("{}:{}", folder, path == nullptr ? "" : path).c_str(), 1);
    hide_limit_of_counters();
  });
}

void serve_at(const Session& session, const std::string& path) {
  Listener listener = Listener::at_path(fs::absolute(path));
  fmt::print("Connect with: gdb {} -x {}\nPress Ctrl-C to end.\n", shell_word(session.executable),
             shell_word(write_gdb_script(session, listener)));
  std::fflush(stdout);
  // Without SA_RESTART, the signal ends the wait for a connection or for its next packet.
  static volatile std::sig_atomic_t is_to_end = 0;
  struct sigaction action {};
  action.sa_handler = [](int /*signal*/) { is_to_end = 1; };
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) ::sigaction(signal, &action, nullptr);
  while (is_to_end == 0) {
    if (FileDescriptor one = listener.accept(-1); one.is_open())
      session.server.serve(std::move(one));
  }
}

}  // namespace faultline::debug
