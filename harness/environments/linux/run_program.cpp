#include "harness/environments/linux/run_program.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cassert>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <memory>
#include <system_error>
#include <thread>

#include "harness/environments/linux/boost_process.hpp"
#include "harness/environments/linux/find_program.hpp"

namespace faultline::local {

namespace {

// False: it goes on. If it has ended, its number still belongs to nobody else.
bool ends_within(pid_t pid, std::chrono::milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  for (;;) {
    siginfo_t end{};
    if (::waitid(P_PID, static_cast<id_t>(pid), &end, WEXITED | WNOHANG | WNOWAIT) == 0 &&
        end.si_pid == pid) {
      return true;
    }
    if (std::chrono::steady_clock::now() >= deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
}

}  // namespace

Result<ProgramRun> run_program(const std::vector<std::string>& argv,
                               std::optional<std::chrono::milliseconds> limit, bool dies_with_us) {
  assert(!argv.empty());
  const std::unique_ptr<FILE, int (*)(FILE*)> output(std::tmpfile(), &std::fclose);
  if (!output) return Error{"there is no room for a temporary file in /tmp"};
  const std::string program = find_program(argv.front());
  if (program.empty()) return Error{fmt::format("there is no program {} (in PATH)", argv.front())};
  std::error_code failed;
  const auto apart = [&](auto&) {
    if (dies_with_us) ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (limit) ::setpgid(0, 0);
  };
  bp::child child(bp::exe = program,
                  bp::args = std::vector<std::string>(argv.begin() + 1, argv.end()),
                  bp::std_in<bp::null, (bp::std_out & bp::std_err)> output.get(),
                  bp::extend::on_exec_setup = apart, failed);
  // Boost.Process does not report that it could not make its own pipe.
  if (!failed && !child.valid()) failed = std::error_code(errno, std::system_category());
  if (failed) return Error{fmt::format("{}: {}", program, failed.message())};
  const bool in_time = !limit || ends_within(child.id(), *limit);
  if (limit) ::kill(-child.id(), SIGKILL);
  child.wait();
  if (!in_time) {
    return Error{fmt::format("{} did not end within {} s", fmt::join(argv, " "),
                             std::chrono::duration<double>(*limit).count())};
  }
  ProgramRun run;
  run.code = child.exit_code();
  std::rewind(output.get());
  for (int c = std::fgetc(output.get()); c != EOF; c = std::fgetc(output.get())) {
    run.output += static_cast<char>(c);
  }
  return run;
}

}  // namespace faultline::local
