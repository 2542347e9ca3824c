#include "harness/environments/linux/start_process.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/close_range.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <iterator>
#include <system_error>

#include "harness/core/tools/exit_status.hpp"
#include "harness/environments/linux/boost_process.hpp"
#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/linux/find_program.hpp"

namespace faultline::local {
namespace {

constexpr rlim_t kOpenFiles = 8192;
constexpr std::string_view kProxies[] = {"http_proxy", "HTTP_PROXY", "https_proxy", "HTTPS_PROXY",
                                         "all_proxy",  "ALL_PROXY",  "no_proxy",    "NO_PROXY"};

void limit(int resource, rlim_t wanted) {
  rlimit now{};
  if (::getrlimit(static_cast<__rlimit_resource>(resource), &now) != 0) return;
  now.rlim_cur = std::min(wanted, now.rlim_max);
  ::setrlimit(static_cast<__rlimit_resource>(resource), &now);
}

// In the child, between fork and exec. False: it must not go on.
bool settle(int net_namespace, const char* directory) {
  ::setsid();  // a group of its own, to be signalled as a whole
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  for (int signal = 1; signal < NSIG; ++signal) ::signal(signal, SIG_DFL);
  // Nothing of whoever started us, either; Boost.Process needs its own until exec.
  ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
  limit(RLIMIT_CORE, 0);
  allow_many_files();
  const bool is_there = net_namespace < 0 || ::setns(net_namespace, CLONE_NEWNET) == 0;
  return is_there && ::chdir(directory) == 0;
}

bp::environment environment_of(const ProcessStart& start) {
  bp::environment environment = boost::this_process::environment();
  for (const std::string_view proxy : kProxies) environment.erase(std::string(proxy));
  for (const auto& [name, value] : start.environment) environment[name] = value;
  return environment;
}

}  // namespace

Result<pid_t> start_process(const ProcessStart& start) {
  if (start.argv.empty()) return Error{"there is no program to start"};
  const std::string found = find_program(start.argv[0]);
  if (found.empty()) return Error{fmt::format("there is no program {} (in PATH)", start.argv[0])};
  // It is in another directory when it is executed.
  const std::string program = std::filesystem::absolute(found).string();
  const FileDescriptor nothing(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  const int input = start.input < 0 ? nothing.get() : start.input;
  const auto setup = [&start](auto& executor) {
    if (!settle(start.net_namespace, start.directory.c_str())) {
      executor.set_error(std::error_code(errno, std::system_category()),
                         "its namespace or directory cannot be entered");
      ::_exit(EXIT_FAILURE);
    }
  };
  std::error_code failed;
  bp::child child(bp::exe = program,
                  bp::args = std::vector<std::string>(start.argv.begin() + 1, start.argv.end()),
                  environment_of(start), bp::posix::fd.bind(0, input),
                  bp::posix::fd.bind(1, start.output), bp::posix::fd.bind(2, start.errors), failed,
                  bp::extend::on_exec_setup = setup);
  // Boost.Process does not report that it could not make its own pipe.
  if (!failed && !child.valid()) failed = std::error_code(errno, std::system_category());
  if (failed) return Error{fmt::format("{}: {}", program, failed.message())};
  const pid_t pid = child.id();
  child.detach();  // every child is waited for in one place
  return pid;
}

void allow_many_files() {
  limit(RLIMIT_NOFILE, kOpenFiles);
}

bool names_proxy(std::string_view variable) {
  return std::ranges::find(kProxies, variable) != std::end(kProxies);
}

std::string describe_end(int status) {
  return (WIFEXITED(status) ? ProgramEnd{WEXITSTATUS(status)} : ProgramEnd{0, WTERMSIG(status)})
      .text();
}

bool is_crash(int status) {
  const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  return signal == SIGSEGV || signal == SIGABRT || signal == SIGBUS || signal == SIGILL ||
         signal == SIGFPE;
}

}  // namespace faultline::local
