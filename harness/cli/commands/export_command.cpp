// faultline export: copies results without their secrets, so that they can be uploaded.
#include <fmt/format.h>

#include <memory>
#include <string>
#include <vector>

#include "harness/cli/commands.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/recordings/exported_runs.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/report/content/facts/run_report.hpp"

namespace faultline::cli {
namespace {

struct ExportOptions {
  std::vector<std::string> paths;
  std::string to;
  bool keeps_secrets = false;
};

void print_exported(const Exported& exported) {
  if (!exported.withheld.empty()) {
    fmt::print("These secrets were left out; `replay` says which of them a run needs:\n");
  }
  for (const auto& [name, origin] : exported.withheld) {
    fmt::print("  {}: {}\n", name, printable(origin));
  }
  for (const std::string& page : exported.left_out) {
    fmt::print("{} was left out, since it may have a secret\n", printable(page));
  }
}

}  // namespace

void add_export_command(Command& program) {
  auto options = std::make_shared<ExportOptions>();
  Command& command =
      program.add_command("export", "Copy results without their secrets, to upload or share them");
  command.examples = {{"export --to artifact", "all of results/"},
                      {"export results/latest --to shared", "the latest run"}};
  command.add_value("paths", options->paths, "PATH", "folders and files (default: results)");
  command.add_value("--to", options->to, "DIR", "a new folder for the copies").required = true;
  command.add_flag("--keep-secrets", options->keeps_secrets, "copy the secrets, too");
  command.run = [options] {
    if (options->paths.empty()) options->paths.emplace_back(kResultsRoot);
    print_exported(
        export_results(options->paths, options->to, options->keeps_secrets, write_report));
    return 0;
  };
}

}  // namespace faultline::cli
