#include "harness/recordings/failure_files.hpp"

#include <nlohmann/json.hpp>
#include <system_error>

#include "harness/store/source.hpp"

namespace faultline {
namespace {

constexpr const char* kFailureRateFile = "failure-rate.json";
constexpr const char* kShortTestFile = "short-test.json";

std::string text_in(const Json& json, const char* field) {
  const auto found = json.find(field);
  return found != json.end() && found->is_string() ? found->get<std::string>() : "";
}

FailureRate rate_in(const Json& json) {
  return FailureRate::parse(text_in(json, "failed-in")).value_or(FailureRate());
}

}  // namespace

void store_failure_rate(const RunDirectory& run, FailureRate rate) {
  if (rate.tried > 0) (void)run.write_json(kFailureRateFile, {{"failed-in", rate.text()}});
}

FailureRate stored_failure_rate(const RunDirectory& run) {
  const Result<Json> json = run.read_json(kFailureRateFile);
  return json ? rate_in(*json) : FailureRate();
}

// The paths are relative, so that a folder of results can be moved as a whole.
void store_short_test(const RunDirectory& run, const ShortTest& test) {
  std::error_code ignored;
  (void)run.write_json(kShortTestFile, {{"run", relative(test.run, run.path(), ignored).string()},
                                        {"file", relative(test.file, run.path(), ignored).string()},
                                        {"finding", test.finding},
                                        {"cause", test.cause},
                                        {"steps", test.steps},
                                        {"failed-in", test.rate.text()},
                                        {"findings", test.findings},
                                        {"stand-in", test.is_stand_in}});
}

std::optional<ShortTest> stored_short_test(const std::filesystem::path& run) {
  std::error_code ignored;
  if (run.empty() || !exists(run / kShortTestFile, ignored)) return std::nullopt;
  const Result<Source> source = Source::open(run / kShortTestFile);
  const Json json = Json::parse(source ? source->text() : "", nullptr, false);
  // A path without ".." reads better, but a link in `run` can make it lead elsewhere.
  const auto path_in = [&](const char* field) {
    const std::filesystem::path path = run / text_in(json, field);
    return equivalent(path, path.lexically_normal(), ignored) ? path.lexically_normal() : path;
  };
  ShortTest test{path_in("run"),         path_in("file"),        text_in(json, "finding"),
                 text_in(json, "cause"), text_in(json, "steps"), rate_in(json)};
  for (const Json& finding : json.contains("findings") ? json["findings"] : Json()) {
    if (finding.is_string()) test.findings.push_back(finding.get<std::string>());
  }
  test.is_stand_in = json.contains("stand-in") && json["stand-in"] == true;
  if (!exists(test.run / kRegressionFile, ignored)) return std::nullopt;
  return test;
}

}  // namespace faultline
