#include "harness/cli/run/users_command.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>

#include "harness/core/errors.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/virtual/code/program_file.hpp"
#include "harness/environments/virtual/command/command_variables.hpp"
#include "harness/session/judge.hpp"
#include "harness/store/atomic_file.hpp"
#include "targets/engine/version_source.hpp"

namespace faultline::cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* kKeptMark = ".kept";

bool is_all_utf8(std::string_view text) {
  while (!text.empty() && utf8_length(text) > 0) text.remove_prefix(utf8_length(text));
  return text.empty();
}

fs::path cached_path_of(std::string_view bytes) {
  return user_cache() / "commands" / fmt::format("{:016x}", stable_hash(bytes));
}

// Others may read the file at any time, so it appears in one step.
void write_private_file(const fs::path& path, std::string_view bytes, mode_t mode) {
  const std::string part = fmt::format("{}.{}", path.string(), ::getpid());
  std::error_code failed;
  fs::create_directories(path.parent_path(), failed);
  const int error =
      FileDescriptor(::open(part.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode))
          .write(bytes);
  if (error == 0 && rename_synced(part, path)) return;
  fs::remove(part, failed);
  throw SystemError(
      fmt::format("{} cannot be written; XDG_CACHE_HOME says where the cache is", path.string()));
}

// Another process may remove the folder until we have its lock.
FileDescriptor lock_folder(const fs::path& folder) {
  constexpr int kMaxTries = 10;
  for (int tries = 0; tries < kMaxTries; ++tries) {
    std::error_code ignored;
    fs::create_directories(folder, ignored);
    FileDescriptor lock(::open(folder.c_str(), O_RDONLY | O_CLOEXEC));
    struct stat about {};
    if (::flock(lock.get(), LOCK_SH) == 0 && ::fstat(lock.get(), &about) == 0 && about.st_nlink > 0)
      return lock;
  }
  return {};
}

// Only a file can be read again by each seed, and by a replay.
std::string file_of_our_input() {
  std::error_code failed;
  const fs::path path = fs::canonical("/proc/self/fd/0", failed);
  return fs::is_regular_file(path, failed) && ::lseek(STDIN_FILENO, 0, SEEK_CUR) == 0
             ? path.string()
             : "";
}

// These are the folders of Maven and Gradle, and files that the arguments name.
void add_usual_reports(TestedCommand& command) {
  command.reports.insert(command.reports.end(), {"target/surefire-reports", "build/test-results"});
  for (const std::string& word : command.argv) {
    if (word.ends_with(".xml"))
      command.reports.push_back(word.substr(word.find_last_of("=: ") + 1));
  }
}

}  // namespace

UsersCommand::UsersCommand(TestedCommand given) : command_(std::move(given)) {
  const std::string program = local::find_program(command_.argv.front());
  if (program.empty())
    throw UsageError(fmt::format("run: there is no program {} that can be executed",
                                 printable(command_.argv.front())));
  command_.argv.front() = fs::absolute(program.starts_with("./") ? program.substr(2) : program);
  command_.directory = fs::current_path();
  command_.variables = cached_path_of(virtual_time::variables_to_store());
  command_.results = fs::weakly_canonical(fs::absolute(command_.results) / "name").parent_path();
  command_.input = file_of_our_input();
  for (std::string& folder : command_.shared) {
    std::error_code failed;
    fs::create_directories(folder, failed);
    if (failed)
      throw UsageError(fmt::format("--share {}: {}", printable(folder), failed.message()));
    folder = fs::canonical(folder);
  }
  add_usual_reports(command_);
  for (const std::string& setting : command_.settings()) {
    if (!is_all_utf8(setting))
      throw UsageError(
          fmt::format("run: a run can store only UTF-8, and not {}", printable(setting)));
  }
  copy_temporary_program();
}

// `go test` and Cargo's doctests build their programs in folders with random names, which they
// remove afterwards. A copy whose path depends only on its bytes gives the same run each time, and
// is there for a replay.
void UsersCommand::copy_temporary_program() {
  const fs::path program = command_.argv.front();
  const fs::path built = program.parent_path();
  if (!built.parent_path().filename().string().starts_with("go-build") &&
      !built.filename().string().starts_with("rustdoctest")) {
    return;
  }
  for (const std::string& word : command_.argv) {  // Go expects its coverage files there.
    const std::size_t at = word.find("=" + built.string());
    if (at == std::string::npos) continue;
    const fs::path path = word.substr(at + 1);
    command_.shared.push_back(fs::is_directory(path) ? path : path.parent_path());
  }
  const virtual_time::MappedFile file(program);
  const std::string_view bytes(file.bytes().data(), file.bytes().size());
  copy_ = cached_path_of(bytes);
  copy_lock_ = lock_folder(copy_);
  command_.argv.front() = copy_ / program.filename();
  if (!fs::exists(command_.argv.front())) write_private_file(command_.argv.front(), bytes, 0700);
}

// The results and the report name the run's folder, so they are written again.
void UsersCommand::keep(FinishedTrial& run) const {
  const TestPlan& plan = run.trial.test.plan;
  const RunDirectory kept = require(
      RunDirectory::create(command_.results, plan.name(), std::chrono::system_clock::now()));
  std::error_code failed;
  fs::copy(run.outcome.directory, kept.path(), fs::copy_options::recursive, failed);
  if (failed) throw SystemError(fmt::format("{}: {}", kept.path().string(), failed.message()));
  run.outcome.directory = kept.path();
  save_judgement(run.outcome.judgement, plan, kept);
  save_report(run.outcome.judgement, plan, kept, read_history(kept).ops);
  if (!copy_.empty()) fs::create_directory(copy_ / kKeptMark, failed);
  try {
    write_private_file(command_.variables, virtual_time::variables_to_store(), 0600);
  } catch (const SystemError& e) {
    fmt::print(stderr, "note: a replay will have the variables of its own shell, since {}\n",
               e.what());
  }
}

UsersCommand::~UsersCommand() {
  std::error_code ignored;
  const bool is_last_user =
      copy_lock_.is_open() && ::flock(copy_lock_.get(), LOCK_EX | LOCK_NB) == 0;
  if (is_last_user && !fs::exists(copy_ / kKeptMark, ignored)) fs::remove_all(copy_, ignored);
}

}  // namespace faultline::cli
