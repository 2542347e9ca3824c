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
#include "harness/plan/failure_rate.hpp"
#include "harness/plan/requirement.hpp"

namespace faultline::option_table {
namespace {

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

void read_word(const PlanOption& option, const Texts& texts, Request& request) {
  request.values.*std::get<std::string TestPlan::*>(option.field) = texts.front();
}

void read_list(const PlanOption& option, const Texts& texts, Request& request) {
  request.values.*std::get<Texts TestPlan::*>(option.field) = parse_lists(option.flag, texts);
}

void read_nemeses(const PlanOption& option, const Texts& texts, Request& request) {
  request.values.nemeses = parse_names(option.flag, texts.front());
  if (std::ranges::count(request.values.nemeses, "none") > 0 && request.values.nemeses.size() > 1)
    refuse(option.flag, texts.front(), "none to stand alone");
}

// A link such as results/latest leads elsewhere as soon as the new run begins.
void read_data(const PlanOption& option, const Texts& texts, Request& request) {
  std::error_code error;
  request.values.data = std::filesystem::canonical(texts.front(), error).string();
  if (error) refuse(option.flag, texts.front(), "the directory of a run, such as results/latest");
}

void read_resend_interval(const PlanOption& option, const Texts& texts, Request& request) {
  const std::string& text = texts.front();
  const bool is_zero = text.starts_with('0') && text.find_first_not_of("0.s") == std::string::npos;
  request.values.resend_interval = is_zero ? 0 : parse_seconds(option.flag, text, 0);
}

void read_branches(const PlanOption& option, const Texts& texts, Request& request) {
  request.values.branches = parse_turns(option.flag, texts.front(), parse_branch,
                                        "TIME:FAULTS:SEED, such as 12.345678:17:99");
}

void read_start_seed(const PlanOption& option, const Texts& texts, Request& request) {
  if (texts.front() != "none")
    request.values.start_seed = parse_whole(option.flag, texts.front(), 0, UINT64_MAX);
}

void read_reseeds(const PlanOption& option, const Texts& texts, Request& request) {
  request.values.reseeds =
      parse_turns(option.flag, texts.front(), parse_reseed, "TIME:SEED, such as 12.345678:99");
}

void read_lost_messages(const PlanOption& option, const Texts& texts, Request& request) {
  request.values.lost_messages = parse_turns(option.flag, texts.front(), parse_lost_message,
                                             "TIME:FROM:TO, such as 12.345678:n1:n2");
}

void read_preferred(const PlanOption& option, const Texts& texts, Request& request) {
  request.values.preferred = parse_lists(option.flag, texts);
  for (const std::string& pair : request.values.preferred) {
    if (!PointPair::parse(pair)) refuse(option.flag, pair, "POINT:FAULT, such as 3fa2c1:eio");
  }
}

void read_requirements(const PlanOption& option, const Texts& texts, Request& request) {
  for (const std::string& text : parse_lists(option.flag, texts)) {
    const auto requirement = parse_requirement(text);
    if (!requirement) {
      throw UsageError(
          fmt::format("{} '{}': {}", option.flag, printable(text), requirement.error().message));
    }
    // "errors < 1%, errors < 1%" differ by a blank, which the plan does not keep.
    if (std::ranges::count(request.values.requirements, requirement->text) == 0)
      request.values.requirements.push_back(requirement->text);
  }
}

void read_failure_rate(const PlanOption& option, const Texts& texts, Request& request) {
  if (!FailureRate::parse(texts.front()))
    refuse(option.flag, texts.front(), "two numbers, as in '9 of 10 runs'");
  request.values.failed_in = texts.front();
}

// The simulator names its nodes itself. Other names are those of machines.
void read_nodes(const PlanOption& option, const Texts& texts, Request& request) {
  if (is_all_digits(texts.front())) return read_whole<1, kMaxNodes>(option, texts, request);
  request.given &= ~option_set(option.field);
  request.set(&TestPlan::machines, parse_names(option.flag, texts.front()));
}

void read_concurrency(const PlanOption& option, const Texts& texts, Request& request) {
  const std::string& text = texts.front();
  request.counts_clients_per_node = text.ends_with('n');
  const std::string digits = text.substr(0, text.size() - (text.ends_with('n') ? 1 : 0));
  int& count = request.values.concurrency;
  count = !digits.empty() && digits.size() < 9 && is_all_digits(digits) ? std::stoi(digits) : 0;
  if (count >= 1 && count <= kMostProcesses) return;
  refuse(option.flag, text,
         fmt::format("a number of processes such as 10, or for each node such as 2n; at most {}",
                     kMostProcesses));
}

void read_seed(const PlanOption& /*option*/, const Texts& texts, Request& request) {
  request.values.seed = parse_seed(texts.front());
}

void read_compose(const PlanOption& option, const Texts& texts, Request& request) {
  if (texts.front().empty()) refuse(option.flag, "", "a file");
  request.values.compose = texts.front();
}

void read_containers(const PlanOption& option, const Texts& texts, Request& request) {
  request.values.containers = parse_names(option.flag, texts.front());
}

}  // namespace faultline::option_table
