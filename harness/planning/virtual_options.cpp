#include "harness/planning/virtual_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/core/node_numbering.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/virtual/disk/power_failure.hpp"
#include "harness/plan/environment_traits.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/run/crossroads.hpp"
#include "harness/run/traps.hpp"

namespace faultline {
namespace {

Result<void> check_lost_messages(const TestPlan& plan) {
  for (const LostMessage& message : plan.lost_messages) {
    if (!plan.is_in_virtual_time()) {
      return Error{"--lose: a single message can be lost only in virtual time"};
    }
    if (message.from == kAllEnds && message.to == kAllEnds) continue;
    const NodeId from = node_named(message.from).value_or(plan.nodes);
    const NodeId to = node_named(message.to).value_or(plan.nodes);
    if (std::min(from, to) < 0 || std::max(from, to) >= plan.nodes || from == to) {
      return Error{fmt::format("--lose {}: expected two different nodes from {} to {}",
                               printable(to_string(message)), node_name(0),
                               node_name(plan.nodes - 1))};
    }
  }
  return {};
}

Result<void> check_options_of_sweeps(const TestPlan& plan) {
  const bool is_virtual = traits_of(plan.environment).emulates_kernel;
  if (plan.kills_gently && !can_reseed(plan))
    return Error{"--gentle-kills: it needs a target in --env virtual"};
  if (plan.first_strike.empty()) return {};
  if (!is_virtual) return Error{"--first-strike: it needs --env virtual"};
  const Result<Strike> strike = parse_first_strike(plan.first_strike, plan.nodes);
  if (!strike) return Error{"--first-strike: " + strike.error().message};
  return {};
}

}  // namespace

bool can_reseed(const TestPlan& plan) {
  const auto target = find_target(plan.target);
  return traits_of(plan.environment).emulates_kernel && target && target->enclose == nullptr;
}

Result<void> check_options_of_virtual_time(const TestPlan& plan) {
  const bool asks_latency = plan.latency != TestPlan().latency;
  if (asks_latency && !plan.is_in_virtual_time()) {
    return Error{fmt::format(
        "--latency: in {} the latency cannot be set; use the nemesis packet to delay messages",
        plan.environment)};
  }
  if (!virtual_time::parse_power_failure(plan.power_failure)) {
    return Error{fmt::format("--power-failure {}: expected none, last, torn, any or posix",
                             printable(plan.power_failure))};
  }
  if (plan.power_failure != TestPlan().power_failure &&
      !traits_of(plan.environment).emulates_kernel) {
    return Error{
        fmt::format("--power-failure: only --env virtual can choose what a kill loses, not {}",
                    plan.environment)};
  }
  if (plan.resend_interval != 0 && !traits_of(plan.environment).emulates_kernel) {
    return Error{"--resend-interval: the timers of TCP can be set only in --env virtual"};
  }
  if (plan.resend_interval != 0 &&
      (plan.resend_interval < 10 * kMillisecond || plan.resend_interval > kSecond)) {
    return Error{"--resend-interval: expected 0, or from 0.01 to 1 second"};
  }
  if (plan.switches != 0 && !traits_of(plan.environment).emulates_kernel)
    return Error{"--switches: threads can be switched only in --env virtual"};
  if (plan.syscall_limit != 0 && !traits_of(plan.environment).emulates_kernel)
    return Error{"--syscall-limit: system calls can be counted only in --env virtual"};
  if (plan.trace && !plan.is_in_virtual_time()) {
    return Error{
        fmt::format("--trace: messages are traced only in virtual time; in {} use --capture",
                    plan.environment)};
  }
  if (plan.start_seed && !can_reseed(plan)) {
    return Error{"--start-seed: only a target in --env virtual can change its seed during a run"};
  }
  if (!plan.reseeds.empty() && !plan.is_in_virtual_time()) {
    return Error{"--reseed: only a run in virtual time can change its seed during a run"};
  }
  if (const auto fits = check_options_of_sweeps(plan); !fits) return fits.error();
  return check_lost_messages(plan);
}

}  // namespace faultline
