// Request: what a user or a search asks of a run. Each option of a plan is either given, or left to
// the target and the seed (draw.hpp). A plain value.
#pragma once

#include <optional>
#include <string>
#include <type_traits>

#include "harness/plan/options.hpp"

namespace faultline {

struct Request {
  TestPlan values = {};  // The options that are not given have their constants here.
  OptionSet given = {};
  bool counts_clients_per_node = false;  // The concurrency was given as "2n".
  // These only complete the names of the machines, so a plan does not have them.
  std::optional<std::string> nodes_file = {};
  std::optional<std::string> ssh_user = {};
  std::optional<std::string> ssh_port = {};

  // Returns a request for these options, as the plan has them.
  static Request of(const TestPlan& plan, OptionSet options) {
    return {with_only(plan, options), options};
  }

  // Returns whether any of these is given.
  template <class... Fields>
  bool has(Fields... fields) const {
    return (given & option_set(fields...)).any();
  }
  template <class T>
  std::optional<T> get(T TestPlan::*field) const {
    return has(field) ? std::optional(values.*field) : std::nullopt;
  }
  template <class T>
  void set(T TestPlan::*field, std::type_identity_t<T> value) {
    values.*field = std::move(value);
    given |= option_set(field);
  }
  template <class T>
  Request with(T TestPlan::*field, std::type_identity_t<T> value) const {
    Request other = *this;
    other.set(field, std::move(value));
    return other;
  }
  template <class T>
  Request with_default(T TestPlan::*field, std::type_identity_t<T> value) const {
    return has(field) ? *this : with(field, std::move(value));
  }
  // Takes from `defaults` all that is not given here. It also adds their requirements, and their
  // settings of other names.
  Request with_defaults(const Request& defaults) const;

  // Returns nullopt if the environment decides between a walk and a timed run.
  std::optional<RunKind> kind() const;
  // Returns whether `--set none` keeps all settings at the target's defaults.
  bool keeps_settings() const { return has(&TestPlan::settings) && values.settings.empty(); }
};

// Returns the one among the settings that has the same name as "name=value", or an empty text.
std::string choice_among(const std::vector<std::string>& settings, const std::string& choice);

}  // namespace faultline
