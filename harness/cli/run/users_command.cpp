#include "harness/cli/run/users_command.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>

#include <algorithm>

#include "harness/core/errors.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/local/find_program.hpp"
#include "harness/environments/stack/secrets.hpp"
#include "harness/environments/virtual/code/program_file.hpp"
#include "targets/version_source.hpp"

namespace faultline::cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* kKeptMark = ".kept";

bool is_all_utf8(std::string_view text) {
  while (!text.empty() && utf8_length(text) > 0) text.remove_prefix(utf8_length(text));
  return text.empty();
}

// A shell changes some variables from one command to the next, which would change the run.
std::vector<std::string> our_variables() {
  std::vector<std::string> all;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string variable = *entry;
    const std::string name = variable.substr(0, variable.find('='));
    const bool is_left_out =
        name == "_" || name == "OLDPWD" || name == "SHLVL" || name == "FAULTLINE_COMMAND";
    if (is_left_out || name == variable || !is_all_utf8(name)) continue;
    const bool is_secret =
        name != "PWD" && stack::has_secret(name, variable.substr(name.size() + 1));
    all.push_back(is_secret || !is_all_utf8(variable) ? name : variable);
  }
  std::ranges::sort(all);
  return all;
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

UsersCommand::UsersCommand(TestedCommand given, const fs::path& results)
    : command_(std::move(given)),
      results_(fs::weakly_canonical(fs::absolute(results) / "x").parent_path()),
      runs_(results_ / fmt::format("{}-{}", kCommandTarget, kCommandWorkload)) {
  const std::string program = local::find_program(command_.argv.front());
  if (program.empty())
    throw UsageError(fmt::format("run: there is no program {}", printable(command_.argv.front())));
  command_.argv.front() = fs::absolute(program.starts_with("./") ? program.substr(2) : program);
  command_.directory = fs::current_path();
  command_.variables = our_variables();
  command_.input = file_of_our_input();
  for (std::string& folder : command_.shared) {
    std::error_code failed;
    fs::create_directories(folder, failed);
    if (failed)
      throw UsageError(fmt::format("--share {}: {}", printable(folder), failed.message()));
    folder = fs::canonical(folder);
  }
  add_usual_reports(command_);
  hide_results();
  for (const std::string& setting : command_.settings()) {
    if (!is_all_utf8(setting))
      throw UsageError(
          fmt::format("run: a run can store only UTF-8, and not {}", printable(setting)));
  }
  copy_temporary_program();
}

// A command that looks through its folder, as pytest does, must not find the runs of other seeds.
void UsersCommand::hide_results() {
  std::error_code ignored;
  had_results_ = fs::exists(results_, ignored);
  const std::vector<fs::path> ours{runs_, results_ / "latest"};
  const bool has_others =
      std::ranges::any_of(fs::directory_iterator(results_, ignored), [&](const fs::path& path) {
        return std::ranges::count(ours, path) == 0 && !path.filename().string().starts_with('.');
      });
  command_.hidden = {ours.begin(), ours.end()};
  if (!has_others) command_.hidden.push_back(results_);
  for (const fs::path& folder : {runs_, results_})
    former_latest_.push_back(fs::read_symlink(folder / "latest", ignored));
}

// `go test` builds its program in a folder with a random name, which it removes afterwards. A copy
// whose path depends only on its bytes gives the same run each time, and is there for a replay.
void UsersCommand::copy_temporary_program() {
  const fs::path program = command_.argv.front();
  if (!program.parent_path().parent_path().filename().string().starts_with("go-build")) return;
  const std::string built = program.parent_path();
  const auto names_it = [&](const std::string& word) {
    return word.find(built) != std::string::npos;
  };
  if (std::ranges::count_if(command_.argv, names_it) > 1)
    command_.shared.push_back(built);  // for coverage
  const virtual_time::MappedFile file(program);
  copy_ = user_cache() / "commands" /
          fmt::format("{:016x}", stable_hash({file.bytes().data(), file.bytes().size()}));
  fs::create_directories(copy_);
  copy_lock_ = FileDescriptor(::open(copy_.c_str(), O_RDONLY | O_CLOEXEC));
  ::flock(copy_lock_.get(), LOCK_SH);
  command_.argv.front() = copy_ / program.filename();
  if (fs::exists(command_.argv.front())) return;
  const fs::path part = copy_ / fmt::format(".{}", ::getpid());
  fs::copy_file(program, part, fs::copy_options::overwrite_existing);
  fs::rename(part, command_.argv.front());
}

void UsersCommand::keep() {
  is_kept_ = true;
  std::error_code ignored;
  if (!copy_.empty()) fs::create_directory(copy_ / kKeptMark, ignored);
}

UsersCommand::~UsersCommand() {
  if (is_kept_) return;
  std::error_code ignored;
  const bool is_last_user =
      copy_lock_.is_open() && ::flock(copy_lock_.get(), LOCK_EX | LOCK_NB) == 0;
  if (is_last_user && !fs::exists(copy_ / kKeptMark, ignored)) fs::remove_all(copy_, ignored);
  for (const auto& [folder, former] :
       {std::pair(runs_, former_latest_[0]), std::pair(results_, former_latest_[1])}) {
    const fs::path link = folder / "latest";
    if (!fs::exists(link, ignored) && fs::remove(link, ignored) && !former.empty())
      fs::create_symlink(former, link, ignored);
  }
  ::rmdir(runs_.c_str());
  if (!had_results_) ::rmdir(results_.c_str());
}

}  // namespace faultline::cli
