#include "harness/session/installed_before.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdlib>
#include <exception>
#include <string>

#include "harness/core/tools/run_command.hpp"
#include "harness/plan/options.hpp"
#include "harness/recordings/scratch_folder.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {
namespace {

// Known to all processes that are forked from this one: a line for each target, "yes FOLDER" or
// "no FOLDER".
const int kInstalled = ::memfd_create("installed", MFD_CLOEXEC);

class Locked {  // until then others wait
 public:
  Locked() { set(F_WRLCK); }
  ~Locked() { set(F_UNLCK); }
  Locked(const Locked&) = delete;
  Locked& operator=(const Locked&) = delete;

 private:
  static void set(short type) {
    struct flock lock {};
    lock.l_type = type;
    ::fcntl(kInstalled, F_SETLKW, &lock);
  }
};

std::string known() {
  std::string text(static_cast<std::size_t>(::lseek(kInstalled, 0, SEEK_END)), '\0');
  const ssize_t size = ::pread(kInstalled, text.data(), text.size(), 0);
  text.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
  return text;
}

Task<bool> leaves_nothing(Environment& environment, Target& target) {
  const Result<void> installed = co_await target.install(environment);
  if (!installed) co_return false;  // the run says why
  for (NodeId node = 0; node < environment.size(); ++node) {
    const ProgramStart look{.host = node, .argv = {"sh", "-c", "test -z \"$(ls -A)\""}};
    const auto looked = co_await run_command(*environment.powers().programs, environment.clock(),
                                             look, 10 * kSecond);
    if (!looked || looked->status != 0) co_return false;
  }
  co_return true;
}

Task<> install(const Parts& parts, bool& all) {
  all = co_await leaves_nothing(*parts.environment, *parts.target);
}

bool install_now(const TestPlan& wanted) {
  TestPlan plan = without_options(wanted, PlanOption::only_virtual);
  plan.environment = "local";
  plan.nemeses = {"none"};
  bool all = false;
  try {
    const ScratchFolder folder("install");
    const auto parts = assemble(plan);
    if (!parts || !parts->environment->prepare(folder.path())) return false;
    parts->environment->run(install(*parts, all));
  } catch (const std::exception&) {
    return false;  // as above
  }
  return all;
}

}  // namespace

bool installed_before(const TestPlan& plan) {
  const auto target = find_target(plan.target);
  if (!target || !target->installs || runs_images(plan) || std::getenv("HOME") == nullptr)
    return false;
  const Locked locked;
  const std::string before = known();
  const std::string name = fmt::format(" {} {} {}\n", target->folder, fmt::join(plan.settings, " "),
                                       fmt::join(plan.versions, ","));
  if (before.find("yes" + name) != std::string::npos) return true;
  if (before.find("no" + name) != std::string::npos) return false;
  const bool all = install_now(plan);
  const std::string line = (all ? "yes" : "no") + name;
  [[maybe_unused]] const ssize_t written =
      ::pwrite(kInstalled, line.data(), line.size(), static_cast<off_t>(before.size()));
  return all;
}

}  // namespace faultline
