#include "harness/plan/spellings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/plan/environment_traits.hpp"

namespace faultline {
namespace {

std::string negated(std::string_view flag) {
  return fmt::format("--no-{}", flag.substr(2));
}

// A switch whose default varies can be given both ways, even if the help has only one of them.
std::vector<Spelling> all_spellings() {
  std::vector<Spelling> all;
  for (const PlanOption& option : plan_options()) {
    const auto add = [&](std::string flag, const char* doc, const std::string& opposite) {
      if (doc == nullptr && !(option.is_switch() && option.has(PlanOption::varies))) return;
      all.push_back({std::move(flag), &option, doc != nullptr ? doc : "the opposite of " + opposite,
                     doc != nullptr && option.group != PlanOption::Group::retired,
                     opposite == option.flag});
    };
    add(option.flag, option.doc, negated(option.flag));
    if (option.is_switch()) add(negated(option.flag), option.doc_if_off, option.flag);
  }
  return all;
}

std::string flag_of(const PlanOption& option, const TestPlan& plan) {
  const bool is_off = option.is_switch() && !(plan.*std::get<bool TestPlan::*>(option.field));
  return is_off ? negated(option.flag) : option.flag;
}

}  // namespace

const std::vector<Spelling>& spellings() {
  static const std::vector<Spelling> kAll = all_spellings();
  return kAll;
}

void give(Request& request, std::string_view flag, const PlanOption::Texts& texts) {
  const Spelling& spelling = *std::ranges::find(spellings(), flag, &Spelling::flag);
  const PlanOption& option = *spelling.option;
  if (!option.is_switch()) {
    request.given |= option_set(option.field);
    return option.read(option, texts, request);
  }
  if (texts.front() != "true" && texts.front() != "false")
    throw UsageError("expected true or false");
  if (texts.front() == "false" && !option.has(PlanOption::varies))
    throw UsageError("this can only be switched on; leave it out");
  const auto field = std::get<bool TestPlan::*>(option.field);
  const bool is_on = (texts.front() == "true") != spelling.is_off;
  if (request.get(field) == !is_on)
    throw UsageError(
        fmt::format("{}: it cannot be given with {}", option.flag, negated(option.flag)));
  request.set(field, is_on);
}

// Older runs did not say how their clients were started, and drew no settings with seed 1.
Request with_older_meaning(Request file) {
  if (file.get(&TestPlan::seed) == 1) file = file.with_default(&TestPlan::swarm, false);
  if (file.has(&TestPlan::seed) && traits_of(file.values.environment).emulates_kernel)
    file = file.with_default(&TestPlan::warm_start, false);
  return file;
}

std::vector<std::string> flags_of(const Request& request, OptionSet among) {
  std::vector<std::string> flags;
  for (const PlanOption& option : plan_options()) {
    if ((request.given & among & option_set(option.field)).any())
      flags.push_back(flag_of(option, request.values));
  }
  return flags;
}

std::string arguments(const Request& request) {
  // Nodes are given by their number or, where they are machines, by their names.
  OptionSet said = request.given & ~option_set(&TestPlan::scenario, &TestPlan::requires_waits);
  said &= ~(request.values.machines.empty() ? option_set(&TestPlan::machines)
                                            : option_set(&TestPlan::nodes));
  std::string text = "test";
  for (const PlanOption& option : plan_options()) {
    const OptionSet its = said & option_set(option.field);
    if (its.none()) continue;
    text += " " + flag_of(option, request.values);
    if (option.is_switch()) continue;
    std::string value = text_of(option, request.values);
    if (request.counts_clients_per_node && its == option_set(&TestPlan::concurrency)) value += 'n';
    // As a word of its own, such a value would be taken for the next option.
    text += (value.starts_with("--") ? '=' : ' ') + shell_word(value);
  }
  return text;
}

}  // namespace faultline
