#include "harness/plan/option_readers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <vector>

#include "harness/core/errors.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/requirement.hpp"

namespace faultline::option_readers {
namespace {

using Texts = PlanOption::Texts;

// Reads a list of branches, reseeds or lost messages.
template <class Turn>
std::vector<Turn> parse_turns(const char* flag, const std::string& text,
                              Result<Turn> (*parse)(std::string_view), const char* expected) {
  std::vector<Turn> turns;
  if (text == "none") return turns;
  for (const std::string& name : parse_names(flag, text)) {
    const auto turn = parse(name);
    if (!turn) refuse(flag, text, expected);
    turns.push_back(*turn);
  }
  return turns;
}

// Reads the lists of a flag that may be given more than once; "none" is an empty list.
std::vector<std::string> parse_lists(const char* flag, const std::vector<std::string>& given) {
  if (given.empty() || given == std::vector<std::string>{"none"}) return {};
  for (const std::string& text : given) parse_names(flag, text);
  return parse_names(flag, fmt::format("{}", fmt::join(given, ",")));
}

}  // namespace

void read_switch(const PlanOption& option, const Texts& /*texts*/, TestPlan& plan) {
  plan.*std::get<bool TestPlan::*>(option.field) =
      !std::string_view(option.flag).starts_with("--no-");
}

void read_word(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  plan.*std::get<std::string TestPlan::*>(option.field) = texts.front();
}

void read_list(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  plan.*std::get<Texts TestPlan::*>(option.field) = parse_lists(option.flag, texts);
}

void read_nemeses(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  plan.nemeses = parse_names(option.flag, texts.front());
  if (std::ranges::count(plan.nemeses, "none") > 0 && plan.nemeses.size() > 1)
    refuse(option.flag, texts.front(), "none to stand alone");
}

// A link such as results/latest leads elsewhere as soon as the new run begins.
void read_data(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  std::error_code error;
  plan.data = std::filesystem::canonical(texts.front(), error).string();
  if (error) refuse(option.flag, texts.front(), "the directory of a run, such as results/latest");
}

void read_resend_interval(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  const std::string& text = texts.front();
  const bool is_zero = text.starts_with('0') && text.find_first_not_of("0.s") == std::string::npos;
  plan.resend_interval = is_zero ? 0 : parse_seconds(option.flag, text, 0);
}

void read_branches(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  plan.branches = parse_turns(option.flag, texts.front(), parse_branch,
                              "TIME:FAULTS:SEED, such as 12.345678:17:99");
}

void read_start_seed(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  if (texts.front() != "none")
    plan.start_seed = parse_whole(option.flag, texts.front(), 0, UINT64_MAX);
}

void read_reseeds(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  plan.reseeds =
      parse_turns(option.flag, texts.front(), parse_reseed, "TIME:SEED, such as 12.345678:99");
}

void read_lost_messages(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  plan.lost_messages = parse_turns(option.flag, texts.front(), parse_lost_message,
                                   "TIME:FROM:TO, such as 12.345678:n1:n2");
}

void read_preferred(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  plan.preferred = parse_lists(option.flag, texts);
  for (const std::string& pair : plan.preferred) {
    if (!PointPair::parse(pair)) refuse(option.flag, pair, "POINT:FAULT, such as 3fa2c1:eio");
  }
}

void read_requirements(const PlanOption& option, const Texts& texts, TestPlan& plan) {
  for (const std::string& text : parse_lists(option.flag, texts)) {
    const auto requirement = parse_requirement(text);
    if (!requirement) {
      throw UsageError(
          fmt::format("{} '{}': {}", option.flag, printable(text), requirement.error().message));
    }
    // "errors < 1%, errors < 1%" differ by a blank, which the plan does not keep.
    if (std::ranges::count(plan.requirements, requirement->text) == 0)
      plan.requirements.push_back(requirement->text);
  }
}

}  // namespace faultline::option_readers
