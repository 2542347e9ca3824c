#include "harness/report/explanation.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>
#include <utility>

namespace faultline {
namespace {

constexpr int kExplanationVersion = 1;

Json stored(const Futures& futures) {
  return {{"failed", futures.failed}, {"tried", futures.tried}};
}
Json stored(const Explanation::Sample& sample) {
  return {{"time", sample.at}, {"failed", sample.futures.failed}, {"tried", sample.futures.tried}};
}
Json stored(const std::optional<Explanation::Window>& window) {
  return window ? Json{{"from", window->from}, {"to", window->to}} : Json();
}
Json stored(const Explanation::Cause& cause) {
  return {{"time", cause.at},
          {"kind", cause.kind},
          {"text", cause.text},
          {"with", stored(cause.with)},
          {"without", stored(cause.without)}};
}
Json stored(const Explanation::Line& line) {
  return {{"time", line.at},
          {"kind", line.kind},
          {"actor", line.actor},
          {"text", line.text},
          {"evidence", line.evidence}};
}
Json stored(const Explanation::Difference& difference) {
  Json json = stored(difference.line);
  json["in_failing_run"] = difference.is_in_failing_run;
  return json;
}
template <class Item>
Json stored(const std::vector<Item>& items) {
  Json json = Json::array();
  for (const Item& item : items) json.push_back(stored(item));
  return json;
}
Json stored(const std::optional<Explanation::PassingRun>& run) {
  if (!run) return {};
  return {{"change", run->change},
          {"verdict", run->verdict},
          {"directory", run->directory},
          {"command", run->command},
          {"differences", stored(run->differences)}};
}

// The readers throw Json::exception.
Futures futures_in(const Json& json) {
  return {json.at("failed"), json.at("tried")};
}
std::vector<Explanation::Sample> curve_in(const Json& json) {
  std::vector<Explanation::Sample> curve;
  for (const Json& sample : json) curve.push_back({sample.at("time"), futures_in(sample)});
  return curve;
}
std::optional<Explanation::Window> window_in(const Json& json) {
  if (json.is_null()) return std::nullopt;
  return Explanation::Window{json.at("from"), json.at("to")};
}
Explanation::Line story_line_in(const Json& json) {
  return {json.at("time"), json.at("kind"), json.at("actor"), json.at("text"), json.at("evidence")};
}
std::optional<Explanation::PassingRun> passing_run_in(const Json& json) {
  if (json.is_null()) return std::nullopt;
  Explanation::PassingRun run{
      json.at("change"), json.at("verdict"), json.at("directory"), json.at("command"), {}};
  for (const Json& line : json.at("differences")) {
    run.differences.push_back({line.at("in_failing_run"), story_line_in(line)});
  }
  return run;
}

Explanation explanation_in(const Json& json) {
  Explanation explanation;
  explanation.finding = json.at("finding");
  explanation.summary = json.at("summary");
  explanation.curve = curve_in(json.at("curve"));
  explanation.blackout_curve = curve_in(json.value("blackout_curve", Json::array()));
  explanation.rise = window_in(json.at("rise"));
  explanation.window = window_in(json.at("window"));
  for (const Json& cause : json.at("causes")) {
    explanation.causes.push_back({cause.at("time"), cause.at("kind"), cause.at("text"),
                                  futures_in(cause.at("with")), futures_in(cause.at("without"))});
  }
  for (const Json& line : json.at("story")) explanation.story.push_back(story_line_in(line));
  explanation.passing = passing_run_in(json.at("passing"));
  explanation.notes = json.at("notes").get<std::vector<std::string>>();
  explanation.runs = json.at("runs");
  explanation.is_complete = json.at("complete");
  return explanation;
}

}  // namespace

std::string Futures::text() const {
  return fmt::format("{} of {}", failed, tried);
}

Json to_json(const Explanation& explanation) {
  return {{"faultline_explanation", kExplanationVersion},
          {"finding", explanation.finding},
          {"summary", explanation.summary},
          {"curve", stored(explanation.curve)},
          {"blackout_curve", stored(explanation.blackout_curve)},
          {"rise", stored(explanation.rise)},
          {"window", stored(explanation.window)},
          {"causes", stored(explanation.causes)},
          {"story", stored(explanation.story)},
          {"passing", stored(explanation.passing)},
          {"notes", explanation.notes},
          {"runs", explanation.runs},
          {"complete", explanation.is_complete}};
}

Result<Explanation> explanation_from_json(const Json& json) {
  try {
    return explanation_in(json);
  } catch (const Json::exception& e) {
    return Error{fmt::format("expected an explanation: {}", e.what())};
  }
}

Result<std::optional<Explanation>> read_explanation(const RunDirectory& run) {
  std::error_code ignored;
  if (!std::filesystem::exists(run.file(kExplanationFile), ignored)) {
    return std::optional<Explanation>();
  }
  const Result<Json> json = run.read_json(kExplanationFile);
  if (!json) return json.error();
  Result<Explanation> explanation = explanation_from_json(*json);
  if (explanation) return std::optional(std::move(*explanation));
  return Error{
      fmt::format("{}: {}", run.file(kExplanationFile).string(), explanation.error().message)};
}

}  // namespace faultline
