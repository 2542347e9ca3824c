// faultline new-target: a folder that describes a system under test, with an example that works.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/registry/registry.hpp"
#include "harness/registry/target_folders.hpp"

namespace faultline::cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* kExample = "example";

struct NewTarget {
  std::optional<std::string> name;
  std::string like = kExample;
};

// The folder that is copied.
TargetEntry pattern(const std::string& like) {
  const std::string own = like == kExample ? supplied_folder(like).string() : like;
  if (own.empty()) {
    throw SystemError(
        "the example target is not installed with the program: share/faultline/targets/example is "
        "missing");
  }
  const auto found = find_target(own);
  if (!found) throw UsageError(fmt::format("--like {}: {}", like, found.error().message));
  if (!found->folder.empty()) return *found;
  std::vector<std::string> names;
  for (const TargetEntry& entry : targets_in_folders()) names.push_back(entry.name);
  throw UsageError(fmt::format("--like {}: it is built in and has no folder to copy; there are: {}",
                               like, fmt::join(names, ", ")));
}

// A folder that is there already is left alone.
void write_copy(const TargetEntry& pattern, const std::string& name) {
  std::error_code error;
  if (fs::exists(name, error) && !fs::is_empty(name, error)) {
    refuse("new-target", name, "the name of a folder that does not exist yet");
  }
  fs::create_directories(name, error);
  for (const auto& file : fs::directory_iterator(pattern.folder)) {
    if (error) break;
    // Its README is about the pattern.
    const fs::path own = file.path().filename();
    if (!file.is_regular_file() || own.string().starts_with('.') || own == "README.md") continue;
    fs::copy_file(file.path(), fs::path(name) / own, error);
    if (!error) {
      fs::permissions(fs::path(name) / own, fs::perms::owner_write, fs::perm_options::add, error);
    }
  }
  if (error) throw SystemError(fmt::format("{} cannot be written: {}", name, error.message()));
}

// The field goes at the beginning of the object. Only comments can stand before that.
void make_virtual_the_default(const TargetEntry& pattern, const std::string& name) {
  if (pattern.has_images || !pattern.usual_environment.empty()) return;
  std::string text = pattern.file;
  std::size_t at = text.find_first_of("{/");
  while (at != std::string::npos && text[at] == '/') {
    const std::size_t end =
        text.compare(at, 2, "/*") == 0 ? text.find("*/", at) + 2 : text.find('\n', at);
    at = text.find_first_of("{/", end);
  }
  if (at == std::string::npos) return;
  text.insert(at + 1, R"(
  // Tests run in virtual time, where a seed repeats a run exactly. --env local uses real time.
  "env": "virtual",)");
  if (!(std::ofstream(fs::path(name) / "target.json", std::ios::binary) << text << std::flush))
    throw SystemError(fmt::format("{}/target.json cannot be written", name));
}

void print_what_is_next(const TargetEntry& pattern, const std::string& name) {
  if (pattern.name.starts_with(kExample)) {
    fmt::print("{}/ has a small replicated store with bugs to find:\n", name);
  } else {
    fmt::print("{}/ is a copy of {}, {}:\n", name, pattern.name, pattern.doc);
  }
  std::vector<std::string> files;
  for (const auto& file : fs::directory_iterator(name)) {
    files.push_back(file.path().filename().string());
  }
  std::ranges::sort(files);
  for (const std::string& file : files) fmt::print("  {}\n", (fs::path(name) / file).string());
  const std::string word = shell_word(target_name(name + "/"));
  fmt::print("\nTest it:\n  {}\n", own_command("test all --target " + word));
  fmt::print("After you have edited these files, check that the nodes start and answer:\n  {}\n",
             own_command("doctor --target " + word));
}

}  // namespace

void add_new_target_command(Command& program) {
  auto wanted = std::make_shared<NewTarget>();
  Command& command = program.add_command(
      "new-target", "Create a folder for your own system, from a working example");
  command.examples = {{"new-target mydb", "then: test all --target mydb"},
                      {"new-target mydb --like example-go", "the same in Go"}};
  command.add_value("name", wanted->name, "DIR", "the folder to create").required = true;
  command.add_value("--like", wanted->like, "TARGET",
                    "the folder to copy: example-go, zookeeper, ... (see list targets)");
  command.run = [wanted] {
    if (!wanted->name || wanted->name->empty()) refuse("new-target", "", "the name of a folder");
    // Else the new one would be hidden, or hide a folder that comes with the program.
    if (is_built_in(*wanted->name) || !supplied_folder(*wanted->name).empty()) {
      refuse("new-target", *wanted->name,
             "a name of your own, such as mystore; this one is built in");
    }
    const TargetEntry like = pattern(wanted->like);
    write_copy(like, *wanted->name);
    make_virtual_the_default(like, *wanted->name);
    print_what_is_next(like, *wanted->name);
    return 0;
  };
}

}  // namespace faultline::cli
