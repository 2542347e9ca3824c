#include "harness/cli/check_output.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/recordings/version.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/report/results.hpp"

namespace faultline::cli {
namespace {

// Keys that were left alone, since one that is wrong decides.
std::string skipped_keys(const Report& report) {
  for (const Report& part : report.parts) {
    for (const auto& [name, value] : part.facts) {
      if (name != "skipped_keys") continue;
      const auto count = static_cast<std::size_t>(value.integer());
      return fmt::format(
          "{} {} not judged, since one violation decides the verdict; --all-keys judges all keys\n",
          counted(count, "other key"), count == 1 ? "was" : "were");
    }
  }
  return {};
}

std::string counted_ends(const Checked& checked) {
  std::string text;
  for (const auto& [f, ends] : checked.functions) {
    text += fmt::format("{}{}: {} ok, {} fail, {} info", text.empty() ? "" : "; ", printable(f),
                        ends.ok, ends.fail, ends.info);
  }
  return text;
}

}  // namespace

std::map<std::string, EndCounts> count_ends(const RecordedHistory& history) {
  const Symbol txn = Symbol::of("txn");
  std::vector<std::pair<Symbol, std::array<std::size_t, 4>>> by_id;  // events by their type
  const auto see = [&](Symbol f, OpType type) {
    if (f.id() >= by_id.size()) by_id.resize(f.id() + 1U);
    by_id[f.id()].first = f;
    ++by_id[f.id()].second[static_cast<std::size_t>(type)];
  };
  for (const Op& op : history.ops) {
    if (!op.is_nemesis()) see(op.f.empty() ? txn : op.f, op.type);
  }
  if (history.transactions) {
    for (const auto& transaction : history.transactions->all) see(txn, transaction.outcome);
  }
  std::map<std::string, EndCounts> all;
  for (const auto& [f, events] : by_id) {
    const auto [invoked, ok, fail, info] = events;
    if (!f.empty()) all[f.name()] = {ok, fail, std::max(invoked, ok + fail + info) - ok - fail};
  }
  return all;
}

void print_json(const std::string& file, const Checked& checked) {
  Json json;
  json["faultline"] = kVersion;
  json["file"] = file;
  json["verdict"] = to_string(checked.report.verdict);
  json["reason"] = checked.report.reason;
  json["findings"] = findings_json(checked.report);
  json["doubts"] = doubts_json(checked.report);
  json["format"] = checked.history.format;
  json["model"] = checked.model;
  json["events"] = checked.events;
  json["functions"] = Json::object();
  for (const auto& [f, ends] : checked.functions)
    json["functions"][f] = {{"ok", ends.ok}, {"fail", ends.fail}, {"info", ends.info}};
  json["read_as"] = description_of(checked.history.schema);
  json["notes"] = checked.history.notes;
  json["checks"] = to_json(checked.report).value("parts", Json::array());
  fmt::print("{}\n", dump_line(json));
}

void print_text(const std::string& file, const Checked& checked, bool is_alone, bool details) {
  const Report& report = checked.report;
  const std::string verdict = report.reason.empty()
                                  ? std::string(to_string(report.verdict))
                                  : fmt::format("{}: {}", to_string(report.verdict), report.reason);
  const std::string read_as = description_of(checked.history.schema);
  if (is_alone) {
    if (!read_as.empty()) fmt::print("read as: {}\n", read_as);
    for (const std::string& note : checked.history.notes) fmt::print("note: {}\n", printable(note));
    fmt::print("{}: {}, format {}, model {}\n", file, counted(checked.events, "event"),
               checked.history.format, checked.model);
    if (!checked.functions.empty()) fmt::print("{}\n", counted_ends(checked));
    for (const Report& part : report.parts) {
      // A violation that rests on a guess is not drawn as if it were one.
      if (part.verdict > report.verdict && !details) continue;
      const auto text = details ? std::string_view(part.text) : without_details(part.text);
      if (!text.empty()) fmt::print("\n{}\n", text);
    }
    fmt::print("{}", skipped_keys(report));
    fmt::print("{}\n", verdict);
  } else {
    fmt::print("{}: {}\n", file, verdict);
    if (!checked.history.schema.is_plain())
      fmt::print("  read as: {}\n  {}\n", read_as, counted_ends(checked));
    for (const std::string& note : checked.history.notes)
      fmt::print("  note: {}\n", printable(note));
  }
}

}  // namespace faultline::cli
