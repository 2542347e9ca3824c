#include "harness/report/content/facts/readable_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/report/operation_table.hpp"
#include "harness/report/results.hpp"

namespace faultline {
namespace {

std::string text_of(const Json& json) {
  if (json.is_string()) return json.get<std::string>();
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

// Reads errors and their counts: [["timeout", 3012], ["refused", 411]].
std::string text_of_errors(const Json& errors) {
  constexpr std::size_t kMost = 8;
  constexpr std::size_t kMostOfOne = 80;  // what a client says may be long
  std::string text;
  std::size_t shown = 0;
  for (const Json& error : errors) {
    if (shown == kMost) break;
    if (!error.is_array() || error.size() != 2 || !error[0].is_string()) continue;
    std::string name = error[0].get<std::string>();
    if (name.size() > kMostOfOne) name = name.substr(0, kMostOfOne) + " ...";
    text += fmt::format("{}{} {}", shown++ > 0 ? ", " : "", printable(name), error[1].dump());
  }
  if (errors.size() > shown) text += fmt::format(" and {} others", errors.size() - shown);
  return text;
}

std::pair<std::string, Json> readable(std::string name, Json value) {
  static const std::map<std::string_view, const char*> kNames{{"nemeses", "faults"},
                                                              {"swarm", "random options"},
                                                              {"fail-fast", "stop at a violation"},
                                                              {"configurations", "states explored"},
                                                              {"failing_op", "failing event"}};
  constexpr std::string_view kDecided = "decided_";
  if (const auto known = kNames.find(name); known != kNames.end()) return {known->second, value};
  if (name == "errors" && value.is_array()) {
    return {std::move(name), value.empty() ? "none" : text_of_errors(value)};
  }
  if (name.starts_with(kDecided)) {
    return {"keys decided by " + name.substr(kDecided.size()), std::move(value)};
  }
  if (value.is_number_integer() && name.ends_with("-ns")) {
    value = seconds_text(value.get<Duration>()) + " s";
    name.resize(name.size() - 3);
  } else if (value.is_number_integer() && name.ends_with("_ms")) {
    value = value.dump() + " ms";
    name.resize(name.size() - 3);
  }
  std::ranges::replace_if(
      name, [](char c) { return c == '_' || c == '-'; }, ' ');
  return {std::move(name), std::move(value)};
}

void add_fact(const std::string& name, const Json& value, RunPage::Pairs& facts) {
  auto [said, what] = readable(name, value);
  facts.emplace_back(std::move(said), shortened_for_page(text_of(what)));
}

RunPage::Check check_of(const Json& json) {
  RunPage::Check check;
  for (const auto& [name, value] : json.items()) {
    if (name == "checker")
      check.checker = text_of(value);
    else if (name == "verdict")
      check.verdict = text_of(value);
    else if (name == "reason")
      check.reason = text_of(value);
    else if (name == "text")
      check.text = text_of(value);
    else
      add_fact(name, value, check.facts);
  }
  return check;
}

}  // namespace

std::string errors_text(const Json& checks) {
  for (const Json& check : checks) {
    if (check.is_object() && check.value("errors", Json()).is_array()) {
      return text_of_errors(check.at("errors"));
    }
  }
  return "";
}

Json readable_plan(const TestPlan& plan) {
  const Json stored = to_json(plan);
  Json all = Json::object();
  for (const auto& [name, value] : stored.items()) {
    auto [said, what] = readable(name, value);
    all[said] = std::move(what);
  }
  return all;
}

void add_checks(const Json& results, RunPage& page) {
  for (const Json& json : results.value("checks", Json::array())) {
    RunPage::Check check = check_of(json);
    const bool is_unknown = check.verdict == to_string(Verdict::unknown);
    if (is_unknown && is_beside_the_point(page.verdict, check.checker, Verdict::unknown)) {
      page.about.emplace_back("note", std::move(check.reason));
    } else {
      page.checks.push_back(std::move(check));
    }
  }
}

}  // namespace faultline
