#include "harness/plan/plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <concepts>
#include <limits>
#include <nlohmann/json.hpp>
#include <type_traits>
#include <utility>
#include <variant>

#include "harness/plan/options.hpp"

namespace faultline {
namespace {

// Calls visit(option, pointer to member) for every option that has a field.
template <class Visit>
void for_each_field(Visit visit) {
  for (const PlanOption& option : plan_options()) {
    const auto visit_member = [&](auto member) {
      if constexpr (std::is_member_pointer_v<decltype(member)>) visit(option, member);
    };
    std::visit(visit_member, option.field);
  }
}

std::string argument(const std::string& text) {
  return text;
}
std::string argument(const Steps& steps) {
  return steps.text();
}
std::string argument(const std::vector<std::string>& list) {
  return list.empty() ? "none" : fmt::format("{}", fmt::join(list, ","));
}
template <class Turn>  // a Branch, a Reseed or a LostMessage
std::string argument(const std::vector<Turn>& turns) {
  std::vector<std::string> texts;
  texts.reserve(turns.size());
  for (const Turn& turn : turns) texts.push_back(to_string(turn));
  return argument(texts);
}
std::string argument(const std::optional<std::uint64_t>& number) {
  return number ? std::to_string(*number) : "none";
}
std::string argument(std::uint64_t number) {
  return std::to_string(number);
}
std::string argument(bool is_on) {
  return is_on ? "true" : "false";
}
std::string argument(int number) {
  return std::to_string(number);
}
std::string argument(Duration duration) {
  return seconds_text(duration);
}

// Each reads a field, or says what it must be.
std::string read(const nlohmann::ordered_json& json, std::string& text) {
  if (!json.is_string()) return "must be a string";
  text = json.get<std::string>();
  return {};
}

std::string read(const nlohmann::ordered_json& json, Steps& steps) {
  std::string text;
  std::string expected = read(json, text);
  steps = std::move(text);
  return expected;
}

std::string read(const nlohmann::ordered_json& json, std::vector<std::string>& list) {
  const bool good = json.is_array() && std::all_of(json.begin(), json.end(), [](const auto& item) {
                      return item.is_string();
                    });
  if (!good) return "must be a list of strings";
  list = json.get<std::vector<std::string>>();
  return {};
}

template <class Turn>
std::string read_turns(const nlohmann::ordered_json& json, std::vector<Turn>& turns,
                       Result<Turn> (*parse)(std::string_view)) {
  std::vector<std::string> texts;
  if (std::string expected = read(json, texts); !expected.empty()) return expected;
  for (const std::string& text : texts) {
    const auto turn = parse(text);
    if (!turn) return "has an invalid entry: " + turn.error().message;
    turns.push_back(*turn);
  }
  return {};
}

std::string read(const nlohmann::ordered_json& json, std::vector<Branch>& branches) {
  return read_turns(json, branches, parse_branch);
}

std::string read(const nlohmann::ordered_json& json, std::vector<Reseed>& reseeds) {
  return read_turns(json, reseeds, parse_reseed);
}

std::string read(const nlohmann::ordered_json& json, std::vector<LostMessage>& messages) {
  return read_turns(json, messages, parse_lost_message);
}

std::string read(const nlohmann::ordered_json& json, bool& flag) {
  if (!json.is_boolean()) return "must be true or false";
  flag = json.get<bool>();
  return {};
}

template <std::integral Number>
std::string read(const nlohmann::ordered_json& json, Number& number) {
  if (!json.is_number()) return "must be a number";
  const bool fits = json.is_number_unsigned()
                        ? std::in_range<Number>(json.get<std::uint64_t>())
                        : json.is_number_integer() && json.get<std::int64_t>() >= 0 &&
                              std::in_range<Number>(json.get<std::int64_t>());
  if (!fits) {
    return fmt::format("must be a whole number from 0 to {}", std::numeric_limits<Number>::max());
  }
  number = json.get<Number>();
  return {};
}

std::string read(const nlohmann::ordered_json& json, std::optional<std::uint64_t>& number) {
  return read(json, number.emplace());
}

template <class Field>
const Field& stored_form(const Field& field) {
  return field;
}
const std::string& stored_form(const Steps& steps) {
  return steps.text();
}
std::uint64_t stored_form(const std::optional<std::uint64_t>& number) {
  return number.value_or(0);  // Without a value the field is left out.
}

}  // namespace

// Found by nlohmann::json, as its own are.
static void to_json(nlohmann::ordered_json& json, const Branch& branch) {
  json = to_string(branch);
}
static void to_json(nlohmann::ordered_json& json, const Reseed& reseed) {
  json = to_string(reseed);
}
static void to_json(nlohmann::ordered_json& json, const LostMessage& message) {
  json = to_string(message);
}

TestPlan plan_of_start(TestPlan plan) {
  plan.seed = plan.start_seed.value_or(plan.seed);
  plan.start_seed.reset();
  return plan;
}

int TestPlan::clients_at_start(int nodes_with_clients) const {
  return lean ? std::min(concurrency, (warm_start ? 4 : 2) * nodes_with_clients) : 0;
}

std::string TestPlan::workload_and_level() const {
  if (consistency == TestPlan().consistency) return workload;
  return fmt::format("{} ({})", workload, consistency);
}

std::string seconds_text(Duration duration) {
  std::string text = fmt::format("{:.9f}", to_seconds(duration));
  text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return text;
}

bool TestPlan::operator==(const TestPlan& other) const {
  return differences(*this, other).none();
}

TestPlan with_only(const TestPlan& plan, OptionSet options, TestPlan others) {
  for_each_field([&](const PlanOption& option, auto member) {
    if (options[option.row()]) others.*member = plan.*member;
  });
  return others;
}

std::string text_of(const PlanOption& wanted, const TestPlan& plan) {
  std::string text;
  for_each_field([&](const PlanOption& option, auto member) {
    if (&option == &wanted) text = argument(plan.*member);
  });
  return text;
}

OptionSet differences(const TestPlan& a, const TestPlan& b) {
  OptionSet all;
  for_each_field(
      [&](const PlanOption& option, auto member) { all[option.row()] = a.*member != b.*member; });
  return all;
}

std::vector<std::string> names_of_requested(const TestPlan& plan) {
  std::vector<std::string> names;
  for (const PlanOption& option : plan_options()) {
    if (plan.requested[option.row()]) names.emplace_back(option.stored);
  }
  return names;
}

nlohmann::ordered_json to_json(const TestPlan& plan) {
  nlohmann::ordered_json json;
  const TestPlan standard;
  for_each_field([&](const PlanOption& option, auto member) {
    if (option.has(PlanOption::optional) && plan.*member == standard.*member) return;
    json[option.stored] = stored_form(plan.*member);
  });
  return json;
}

bool is_optional_field(std::string_view name) {
  return std::ranges::any_of(plan_options(), [name](const PlanOption& option) {
    return option.stored == name && option.has(PlanOption::optional);
  });
}

Result<TestPlan> plan_from_json(const nlohmann::ordered_json& json) {
  TestPlan plan;
  std::string error;
  std::vector<std::string> requested;
  if (json.contains(kRequestField)) read(json[kRequestField], requested);
  for_each_field([&](const PlanOption& option, auto member) {
    plan.requested[option.row()] = std::ranges::count(requested, option.stored) > 0;
    if (!error.empty()) return;
    const auto found = json.find(option.stored);
    const bool may_be_missing = option.has(PlanOption::later | PlanOption::optional);
    if (found == json.end() && json.is_object() && may_be_missing) return;
    const std::string expected = found == json.end() ? "is missing" : read(*found, plan.*member);
    if (!expected.empty()) error = fmt::format("field '{}' {}", option.stored, expected);
  });
  if (!error.empty()) return Error{error};
  // A run of before nodes were compared is done again without that, so that it is the same.
  if (json.is_object() && !json.contains("compare")) plan.compare = false;
  return plan;
}

}  // namespace faultline
