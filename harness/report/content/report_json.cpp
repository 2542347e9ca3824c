#include "harness/report/content/report_json.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/failures/failure.hpp"

namespace faultline {
namespace {

// Returns the items of a report and of its parts, each once and with the name of its check.
template <class Item>
std::vector<std::pair<std::string, Item>> with_checks(const Report& report,
                                                      std::vector<Item> Report::*items) {
  std::vector<std::pair<std::string, Item>> all;
  for (const Item& item : report.*items) all.emplace_back(report.checker, item);
  for (const Report& part : report.parts) {
    for (const Item& item : part.*items) {
      const auto known = std::ranges::find(all, std::pair(report.checker, item));
      if (known == all.end()) {
        all.emplace_back(part.checker, item);
      } else {
        known->first = part.checker;
      }
    }
  }
  return all;
}

}  // namespace

Json findings_json(const Report& report, const std::string& subject) {
  Json all = Json::array();
  if (report.verdict != Verdict::invalid) return all;
  for (const auto& [check, finding] : with_checks(report, &Report::findings)) {
    Json json{{"check", check}, {"kind", finding.kind}};
    if (!finding.identity.empty()) json["identity"] = finding.identity;
    json["reason"] = finding.reason;
    json["events"] = finding.events;
    json["nodes"] = finding.nodes;
    if (finding.time) json["time"] = *finding.time;
    if (!subject.empty()) {
      json["line"] = failure_line(subject, check, finding.kind, finding.identity);
    }
    all.push_back(std::move(json));
  }
  return all;
}

Json doubts_json(const Report& report) {
  Json all = Json::array();
  if (report.verdict == Verdict::valid) return all;
  for (const auto& [check, doubt] : with_checks(report, &Report::doubts)) {
    all.push_back({{"check", check}, {"kind", to_string(doubt.kind)}, {"reason", doubt.reason}});
  }
  return all;
}

Json to_json(const Report& report) {
  Json json;
  json["checker"] = report.checker;
  json["verdict"] = to_string(report.verdict);
  if (!report.reason.empty()) json["reason"] = report.reason;
  for (const auto& [name, value] : report.facts) json[name] = faultline::to_json(value);
  if (!report.text.empty()) json["text"] = report.text;
  if (!report.parts.empty()) {
    Json& parts = json["parts"] = Json::array();
    for (const Report& part : report.parts) parts.push_back(to_json(part));
  }
  return json;
}

std::string dump_line(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace faultline
