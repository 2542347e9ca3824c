#include "harness/report/run_page.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cmath>

#include "harness/core/tools/base64.hpp"
#include "harness/report/columns.hpp"
#include "harness/report/junit.hpp"
#include "harness/report/page_sources.hpp"
#include "harness/report/sketch.hpp"

namespace faultline {
namespace {

constexpr std::size_t kMostBins = 200;

Json json_of(const RunPage::Pairs& pairs) {
  Json list = Json::array();
  for (const auto& [name, value] : pairs) list.push_back({name, value});
  return list;
}

Json time_or_null(Time time) {
  return time == kNever ? Json() : Json(time);
}

// In microseconds, to the tenth.
Json micros(const LatencyBin& bin, Duration LatencyBin::*quantile) {
  if (bin.count == 0) return {};
  return std::round(static_cast<double>(bin.*quantile) / 100) / 10;
}

Json latency_json(const OperationTable& table, const Bins& bins) {
  constexpr std::array<std::pair<const char*, Duration LatencyBin::*>, 4> kQuantiles{
      {{"p50", &LatencyBin::p50},
       {"p95", &LatencyBin::p95},
       {"p99", &LatencyBin::p99},
       {"max", &LatencyBin::max}}};
  Json all = Json::array();
  for (const LatencySeries& series : latencies(table, bins)) {
    Json json{{"f", series.function}, {"outcome", outcome_number(series.outcome)}};
    Json& counts = json["n"] = Json::array();
    for (const LatencyBin& bin : series.bins) counts.push_back(bin.count);
    for (const auto& [name, quantile] : kQuantiles) {
      Json& values = json[name] = Json::array();
      for (const LatencyBin& bin : series.bins) values.push_back(micros(bin, quantile));
    }
    all.push_back(std::move(json));
  }
  return {{"bin", bins.width}, {"series", std::move(all)}};
}

Json rate_json(const OperationTable& table, const Bins& bins) {
  Json all = Json::array();
  for (const RateSeries& series : rates(table, bins)) {
    all.push_back({{"f", series.function},
                   {"outcome", outcome_number(series.outcome)},
                   {"count", series.counts}});
  }
  return {{"bin", bins.width}, {"series", std::move(all)}};
}

Json recoveries_json(const RunPage& page) {
  const auto first_ok = first_ok_after(page.operations, page.cures);
  Json all = Json::array();
  for (std::size_t i = 0; i < page.cures.size(); ++i) {
    all.push_back({{"at", page.cures[i].at},
                   {"cure", page.cures[i].what},
                   {"first_ok", time_or_null(first_ok[i].value_or(kNever))}});
  }
  return all;
}

Json failure_json(const RunPage& page) {
  if (!page.failure) return {};
  const std::size_t row = page.operations.row_at(page.failure->position);
  if (row == page.operations.rows.size()) return {};
  return {{"at", page.failure->at},
          {"key", page.operations.rows[row].key},
          {"op", row},
          {"sentence", page.failure->sentence},
          {"fault", page.failure->fault}};
}

Json outcomes_json(const OperationTable& table) {
  const auto counts = count_outcomes(table);
  Json all = Json::array();
  for (std::size_t f = 0; f < counts.size(); ++f) {
    all.push_back({{"f", table.functions[f]},
                   {"ok", counts[f].ok},
                   {"fail", counts[f].fail},
                   {"info", counts[f].info}});
  }
  return all;
}

// What happened beside the operations.
void add_events(Json& json, const RunPage& page) {
  for (const char* name : {"faults", "marks", "leaders", "clocks"}) json[name] = Json::array();
  for (const RunPage::Fault& fault : page.faults) {
    json["faults"].push_back({{"from", fault.from},
                              {"to", time_or_null(fault.to)},
                              {"name", fault.name},
                              {"f", fault.f},
                              {"what", fault.what},
                              {"text", fault.text()}});
  }
  for (const RunPage::Mark& mark : page.marks) {
    json["marks"].push_back({{"at", mark.at}, {"name", mark.name}, {"what", mark.what}});
  }
  for (const RunPage::Leader& leader : page.leaders) {
    json["leaders"].push_back({{"at", leader.at},
                               {"to", time_or_null(leader.until)},
                               {"node", leader.node},
                               {"term", leader.term ? Json(*leader.term) : Json()}});
  }
  for (const RunPage::Clock& clock : page.clocks) {
    json["clocks"].push_back({{"node", clock.node}, {"points", clock.points}});
  }
}

void add_evidence(Json& json, const RunPage& page) {
  for (const char* name : {"checks", "logs"}) json[name] = Json::array();
  for (const RunPage::Check& check : page.checks) {
    json["checks"].push_back({{"checker", check.checker},
                              {"verdict", check.verdict},
                              {"reason", check.reason},
                              {"facts", json_of(check.facts)},
                              {"text", check.text}});
  }
  for (const RunPage::Log& log : page.logs) {
    json["logs"].push_back({{"name", log.name}, {"omitted", log.omitted}, {"lines", log.lines}});
  }
  json["environment"] = page.environment;
  json["points"] = page.points;
}

Json diagram_json(const SpaceTime& diagram) {
  Json rows = Json::array();
  for (const SpaceTime::Row& row : diagram.rows) {
    rows.push_back({{"kind", to_string(row.kind)},
                    {"at", row.at},
                    {"who", row.who},
                    {"text", row.text},
                    {"note", row.note},
                    {"lane", row.lane},
                    {"sender", row.sender},
                    {"sent", row.sent},
                    {"marked", row.marked},
                    {"rank", row.rank},
                    {"left_out", row.left_out}});
  }
  Json stretches = Json::array();
  for (const NodeStates::Stretch& stretch : diagram.stretches) {
    stretches.push_back({{"lane", stretch.node},
                         {"phase", to_string(stretch.phase)},
                         {"begin", stretch.begin},
                         {"end", time_or_null(stretch.end)}});
  }
  return {{"window", {diagram.window.from, diagram.window.to}},
          {"events", diagram.rows.size() + diagram.left_out()},
          {"lanes", diagram.lanes},
          {"stretches", std::move(stretches)},
          {"rows", std::move(rows)},
          {"left_out_at_end", diagram.left_out_at_end}};
}

void add_cause(Json& json, const RunPage& page) {
  json["findings"] = Json::array();
  for (const RunPage::Finding& finding : page.findings) {
    json["findings"].push_back(
        {{"check", finding.check}, {"kind", finding.kind}, {"reason", finding.reason}});
  }
  json["whole_operations"] = Json::array();
  for (const CounterexampleView::Operation& each : page.whole_operations) {
    json["whole_operations"].push_back(
        {{"time", each.begin}, {"process", each.process}, {"text", each.label}});
  }
  json["failed_at"] = time_or_null(page.failed_at.value_or(kNever));
  json["story"] = page.story ? to_json(*page.story) : Json();
  json["cluster"] = page.cluster ? to_json(*page.cluster) : Json();
  json["known_bugs"] = page.known_bugs;
  json["explanation"] = page.explanation ? to_json(*page.explanation) : Json();
  json["unexplained"] = {{"note", page.unexplained.note}, {"command", page.unexplained.command}};
  json["space_time"] = {{"title", page.space_time_title},
                        {"note", page.space_time_hint.note},
                        {"command", page.space_time_hint.command},
                        {"diagram", page.space_time ? diagram_json(*page.space_time) : Json()}};
}

Json run_json(const RunPage& page) {
  const OperationTable& table = page.operations;
  const Bins bins = bins_of(table.begin, table.end, kMostBins);
  Json json{{"name", page.name},
            {"file", page.file},
            {"timed", page.timed},
            {"verdict", to_string(page.verdict)},
            {"headline", page.headline},
            {"caution", page.caution},
            {"facts", json_of(page.facts)},
            {"about", json_of(page.about)},
            {"commands", json_of(page.commands)},
            {"begin", table.begin},
            {"end", table.end},
            {"processes", table.processes},
            {"functions", table.functions},
            {"keys", table.keys},
            {"values", table.values},
            {"errors", table.errors},
            {"failure", failure_json(page)},
            {"latency", latency_json(table, bins)},
            {"rate", rate_json(table, bins)},
            {"recoveries", recoveries_json(page)},
            {"ops_by_outcome", outcomes_json(table)}};
  json["counterexample_note"] = page.counterexample_note;
  add_cause(json, page);
  add_events(json, page);
  add_evidence(json, page);
  return json;
}

// For what takes a browser long to read: as much as can be told apart on a screen. Not compressed:
// it is there at once.
std::string packed_sketch(const OperationTable& table) {
  constexpr std::size_t kFrom = 100'000;
  constexpr Duration kColumns = 2048;
  if (table.rows.size() < kFrom) return "";
  const OperationTable drawn = sketch(table, (table.end - table.begin) / kColumns);
  const bool is_soon_read = drawn.rows.size() <= table.rows.size() / 6;
  return is_soon_read ? base64_encode(encode_columns(drawn)) : "";
}

// A drawing may come as a whole SVG file, whose XML declaration has no place in a page.
std::string_view without_declaration(std::string_view drawing) {
  const std::size_t end = drawing.starts_with("<?xml") ? drawing.find("?>") : std::string::npos;
  return end == std::string::npos ? drawing : drawing.substr(end + 2);
}

}  // namespace

std::string script_json(const Json& json) {
  const std::string text = json.dump(-1, ' ', false, Json::error_handler_t::replace);
  std::string safe;
  safe.reserve(text.size());
  // These stand in strings only, or not at all.
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '<' || c == '>' || c == '&') {
      safe += fmt::format("\\u{:04x}", static_cast<unsigned>(c));
    } else if (text.compare(i, 2, "\xE2\x80") == 0 && i + 2 < text.size() &&
               (text[i + 2] == '\xA8' || text[i + 2] == '\xA9')) {  // U+2028, U+2029
      safe += text[i + 2] == '\xA8' ? "\\u2028" : "\\u2029";
      i += 2;
    } else {
      safe += c;
    }
  }
  return safe;
}

bool begins_report(std::string_view text) {
  return text.starts_with(page::kSkeleton.substr(0, page::kSkeleton.find("<meta http-equiv")));
}

std::string fill(std::string_view skeleton, const PageParts& parts) {
  std::string html;
  std::string_view rest = skeleton;
  while (true) {
    std::size_t next = std::string_view::npos;
    const PageParts::value_type* found = nullptr;
    for (const auto& part : parts) {
      const std::size_t at = rest.find(part.first);
      if (at >= next) continue;
      next = at;
      found = &part;
    }
    if (found == nullptr) return html.append(rest);
    html.append(rest.substr(0, next)).append(found->second);
    rest.remove_prefix(next + found->first.size());
  }
}

std::string page_script(std::string_view scripts) {
  return fmt::format("(() => {{\n'use strict';\n{}}})();\n", scripts);
}

std::string report_html(const RunPage& page) {
  const std::string run = script_json(run_json(page));
  const std::string sketch = packed_sketch(page.operations);
  const std::string ops = base64_encode(deflated(encode_columns(page.operations)));
  const std::string script = page_script(page::kScript);
  const std::string title = xml_text(fmt::format("{}: {}", page.name, to_string(page.verdict)));
  return fill(page::kSkeleton, {{"@STYLE@", page::kStyle},
                                {"@TITLE@", title},
                                {"@COUNTEREXAMPLE@", without_declaration(page.counterexample)},
                                {"@LINEARIZATION@", page.linearization},
                                {"@RUN@", run},
                                {"@SKETCH@", sketch},
                                {"@OPS@", ops},
                                {"@D3@", page::kD3},
                                {"@SCRIPT@", script}});
}

}  // namespace faultline
