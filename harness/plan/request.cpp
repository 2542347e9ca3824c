#include "harness/plan/request.hpp"

#include <algorithm>

namespace faultline {

Request Request::with_defaults(const Request& defaults) const {
  const OptionSet nodes = option_set(&TestPlan::nodes, &TestPlan::machines);
  OptionSet taken = defaults.given & ~given;
  if ((given & nodes).any() || nodes_file) taken &= ~nodes;
  Request all = *this;
  all.values = with_only(defaults.values, taken, values);
  all.given |= taken;
  if (!has(&TestPlan::concurrency)) all.counts_clients_per_node = defaults.counts_clients_per_node;
  for (const auto field : {&Request::nodes_file, &Request::ssh_user, &Request::ssh_port}) {
    if (!(all.*field)) all.*field = defaults.*field;
  }
  for (const std::string& setting : defaults.values.settings) {
    if (!keeps_settings() && choice_among(all.values.settings, setting).empty())
      all.values.settings.push_back(setting);
  }
  std::vector<std::string>& limits = all.values.requirements;
  for (const std::string& limit : defaults.values.requirements) {
    if (!limits.empty() && std::ranges::count(limits, limit) == 0) limits.push_back(limit);
  }
  return all;
}

std::optional<RunKind> Request::kind() const {
  if (values.kind() != RunKind::timed) return values.kind();
  const bool is_timed = has(&TestPlan::walk) || (given & options_with(PlanOption::timed)).any();
  return is_timed ? std::optional(RunKind::timed) : std::nullopt;
}

std::string choice_among(const std::vector<std::string>& settings, const std::string& choice) {
  const std::string name = choice.substr(0, choice.find('=')) + "=";
  const auto found = std::ranges::find_if(
      settings, [&name](const std::string& one) { return (one + "=").starts_with(name); });
  return found == settings.end() ? "" : *found;
}

}  // namespace faultline
