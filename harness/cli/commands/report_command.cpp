// faultline report: writes report.html and counterexample.svg of a stored run again.
#include <fmt/format.h>

#include <filesystem>
#include <memory>
#include <optional>

#include "harness/cli/commands.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/report/content/facts/run_report.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/search/campaign/campaign_runner.hpp"
#include "harness/search/campaign/pages/campaign_page.hpp"

namespace faultline::cli {
namespace {

struct ReportOptions {
  std::optional<std::string> run;
  std::string results = kResultsRoot;
  bool json = false;
};

void refuse_history(const std::string& file) {
  const std::filesystem::path path(file);
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored) || path.filename() == kHistoryFile) return;
  throw UsageError(
      fmt::format("{}: this is not a stored run; for a report of a history from elsewhere use: {}",
                  printable(file), own_command("check " + shell_word(file) + " --html OUT")));
}

bool is_campaign(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(std::filesystem::path(path) / kCampaignFile, ignored);
}

// Returns the file.
std::string report_campaign(const std::string& directory) {
  const ShardJournal journal = read_campaign(directory);
  const std::filesystem::path file = std::filesystem::path(directory) / kCampaignPageFile;
  const std::string why =
      write_campaign_page({journal.campaign, journal.records, directory, journal.points}, file);
  if (!why.empty()) throw UsageError(why);
  return file.string();
}

void report(const ReportOptions& options) {
  std::string recorded;
  std::string file;
  if (options.run && is_campaign(*options.run)) {
    recorded = *options.run;
    file = report_campaign(recorded);
  } else {
    if (options.run) refuse_history(*options.run);
    const RecordedRun run = open_recorded("report", options.results, options.run);
    write_report(run, history_of(run).ops);
    recorded = run.run.path().string();
    file = run.run.file(kReportFile).string();
  }
  if (options.json) {
    fmt::print("{}\n", dump_line({{"recorded", recorded}, {"output", file}}));
  } else {
    fmt::print("{}\n", file);
  }
}

}  // namespace

void add_report_command(Command& program) {
  auto options = std::make_shared<ReportOptions>();
  Command& command =
      program.add_command("report", "Write the HTML report of a stored run or campaign again");
  command.examples = {{"report", "of the latest run"},
                      {"report results/campaigns/20260101T120000.000Z", "of a campaign"}};
  command.add_value("run", options->run, "RUN",
                    "the directory of a run or a campaign, or a run's name or time below results/ "
                    "(default: the latest run)");
  command.add_value("--results", options->results, "DIR", "where runs are stored");
  command.add_flag("--json", options->json, "print the result as one line of JSON").group =
      kOutputOptions;
  command.run = [options] {
    report(*options);
    return 0;
  };
}

}  // namespace faultline::cli
