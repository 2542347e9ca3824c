#include "harness/verdict/service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "checkers/starvation.hpp"
#include "checkers/stats.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/op_error.hpp"
#include "harness/run/own_ops/comparison.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/kinds.hpp"
#include "harness/verdict/majorities.hpp"

namespace faultline {
namespace {

constexpr std::size_t kLeastPart = 20;  // one in so many operations has to succeed

// How well clients were served until everything was healed.
struct Service {
  Time begin = kNever;
  Time end = 0;
  std::size_t invoked = 0;
  std::size_t succeeded = 0;
  std::vector<Standstill> standstills;  // a second or longer
};

Service service_in(const History& history) {
  constexpr int kFew = 5;  // that may fail for another reason
  Service service;
  Time since = 0;
  int failed = 0;
  bool is_resting = false;
  const auto serves_again = [&](Time now) {
    if (failed >= kFew && now - since >= kSecond) service.standstills.push_back({since, now});
    since = now;
    failed = 0;
  };
  for (const Op& op : history) {
    if (op.f == f::kHealed) break;
    // Clients rest during a quiet comparison, so that time is no part of a standstill.
    if (op.f == kCompare && (is_resting || is_quiet_comparison(op))) {
      if (is_resting) failed = 0;
      serves_again(op.time);
      is_resting = !is_resting;
    }
    if (op.is_nemesis()) continue;
    if (service.begin == kNever) service.begin = since = op.time;
    service.end = op.time;
    if (op.type == OpType::invoke) {
      ++service.invoked;
    } else if (is_answer(op) || kind_of(op.error) == ErrorKind::misunderstood) {
      service.succeeded += op.type == OpType::ok ? 1 : 0;
      serves_again(op.time);
    } else {
      ++failed;
    }
  }
  serves_again(service.end);
  return service;
}

// How much of it nothing explains; `explained` is in the order of its beginnings.
Duration unexplained(const Standstill& still, const std::vector<Standstill>& explained) {
  Duration sum = 0;
  Time from = still.from;
  for (const Standstill& reason : explained) {
    if (from >= still.to) break;
    sum += std::max<Duration>(0, std::min(reason.from, still.to) - from);
    from = std::max(from, reason.to);
  }
  return sum + std::max<Duration>(0, still.to - from);
}

using Faults = std::vector<FaultPeriod>;

std::vector<Standstill> explanations(const Excuses& excuses, const Faults& faults, Time begin,
                                     Duration bound) {
  std::vector<Standstill> all{{begin, begin + bound}};
  for (const FaultPeriod& fault : faults) {
    const bool is_healed = fault.to != kNever;
    const Time over = is_healed ? std::max(fault.to, excuses.end_of_back_off(fault.to)) : kNever;
    all.push_back({fault.from, is_healed ? over + bound : kNever});
  }
  std::ranges::sort(all, {}, &Standstill::from);
  return all;
}

// Describes the time in which nothing succeeded.
struct Silence {
  Duration all = 0;
  Duration longest = 0;
  Duration starved = 0;  // of all

  Silence(const Starvation& starvation, const Service& service) {
    for (const Standstill& still : service.standstills) {
      all += still.to - still.from;
      longest = std::max(longest, still.to - still.from);
      starved += starvation.between(still.from, still.to);
    }
  }

  bool is_mostly_starved() const { return 2 * starved > all; }
  std::string text(const Service& service) const {
    return fmt::format(
        "{} of {} operations succeeded, and none for {:.1f} s of {:.1f} s, at most {:.1f} s on end",
        service.succeeded, service.invoked, to_seconds(all),
        to_seconds(service.end - service.begin), to_seconds(longest));
  }
};

// Returns the times in which clients kept writing in vain, up to the first node that ended itself.
// Followers may refuse writes by design, so they must have failed through every node.
std::vector<Standstill> times_without_writes(const History& history, int nodes) {
  constexpr Duration kMaxGap = 5 * kSecond;
  std::vector<Standstill> times;
  std::map<Process, Time> failed;  // by node: its latest failure since `from`
  Time from = 0;
  Time latest = 0;
  bool has_written = false;
  for (const Op& op : history) {
    if (op.f == f::kHealed || op.f == f::kDied) break;
    if (op.type == OpType::invoke || !is_plain_write(op)) continue;
    has_written = has_written || op.type == OpType::ok;
    const bool fails =
        has_written && !is_answer(op) && kind_of(op.error) != ErrorKind::misunderstood;
    if (op.time - std::exchange(latest, op.time) > kMaxGap || !fails) failed.clear();
    if (!fails) continue;
    if (failed.empty()) from = op.time;
    failed[op.process % std::max(nodes, 1)] = op.time;
    if (std::ssize(failed) < nodes) continue;
    if (times.empty() || times.back().from != from) times.push_back({from, from});
    times.back().to = op.time;
    for (const auto& [node, time] : failed) times.back().to = std::min(times.back().to, time);
  }
  return times;
}

// In real time a busy machine can make writes time out, so only virtual time is judged.
std::optional<Report> check_writes(const CheckedRun& run, const Excuses& excuses) {
  if (!run.has_programs() || !run.plan.is_in_virtual_time()) return std::nullopt;
  const Duration bound = run.plan.recovery_bound;
  const auto explained = explanations(excuses, faults_against_writes(run, excuses), 0, bound);
  for (const Standstill& still : times_without_writes(run.history, run.plan.nodes)) {
    const Duration open = unexplained(still, explained);
    if (open < std::max(bound, 10 * kSecond)) continue;
    const std::string reason =
        fmt::format("no write succeeded for {:.1f} s; no fault explains {:.1f} s of that",
                    to_seconds(still.to - still.from), to_seconds(open));
    return conclude("service", {{.kind = run_kind::kOutage, .reason = reason, .time = still.from}},
                    {});
  }
  return std::nullopt;
}

std::optional<Report> check_answers(const CheckedRun& run, const Excuses& excuses) {
  // The clients of a scenario rest between its steps, and ask nodes that are meant to refuse.
  if (run.plan.has_steps()) return {};
  const Service service = service_in(run.history);
  if (service.succeeded == 0 || service.standstills.empty()) return {};  // "stats" says that
  const Starvation starvation(run.history);
  const Silence silence(starvation, service);
  const auto explained =
      explanations(excuses, excuses.faults(), service.begin, run.plan.recovery_bound);
  Duration without_fault = 0;
  Duration without_reason = 0;  // nor does a busy machine explain it
  std::optional<Time> first;
  for (const Standstill& still : service.standstills) {
    const Duration open = unexplained(still, explained);
    without_fault += open;
    without_reason += std::max<Duration>(0, open - starvation.between(still.from, still.to));
    if (!first && open > 0) first = still.from;
  }
  const Duration lasted = service.end - service.begin;
  const bool says_little =
      kLeastPart * service.succeeded < service.invoked && 10 * silence.all > 8 * lasted;
  const std::string what = silence.text(service);
  std::vector<Finding> findings;
  std::vector<Doubt> doubts;
  if (10 * without_reason >= lasted) {
    findings.push_back({.kind = run_kind::kOutage,
                        .reason = fmt::format("{}; no fault explains {:.1f} s of that", what,
                                              to_seconds(without_reason)),
                        .time = first});
  } else if (10 * without_fault >= lasted || (says_little && silence.is_mostly_starved())) {
    doubts.push_back({DoubtKind::busy_machine, what + Starvation::told(silence.starved)});
  } else if (says_little) {
    doubts.push_back({DoubtKind::too_little_tested,
                      what + ": that is too little to show that the system works"});
  } else {
    return std::nullopt;
  }
  Report report = conclude("service", std::move(findings), std::move(doubts));
  report.facts.emplace_back("silent_ms", silence.all / kMillisecond);
  return report;
}

}  // namespace

std::optional<Report> check_service(const CheckedRun& run, const Excuses& excuses) {
  std::optional<Report> report = check_answers(run, excuses);
  if (report && report->verdict == Verdict::invalid) return report;
  std::optional<Report> writes = check_writes(run, excuses);
  return writes ? writes : report;
}

std::string note_on_busy_machine(const CheckedRun& run) {
  const Service service = service_in(run.history);
  if (service.succeeded == 0 || service.standstills.empty()) return "";
  const Silence silence(Starvation(run.history), service);
  if (!silence.is_mostly_starved() || 3 * silence.all <= service.end - service.begin) return "";
  return fmt::format(
      "{}; the machine was too busy: for {:.1f} s of that time programs of this run waited for a "
      "processor",
      silence.text(service), to_seconds(silence.starved));
}

bool is_answer(const Op& completion) {
  return completion.type == OpType::ok ||
         (completion.type == OpType::fail && is_refusal_by_rule(completion.error));
}

}  // namespace faultline
