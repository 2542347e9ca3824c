#include "harness/doctor/stated_trial.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/test_commands.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::doctor {
namespace {

struct StatedSamples {
  Symbol f;
  std::vector<Value> values = {};  // as the generator gives them; none if `f` comes only in the end
  std::optional<Op> end = {};      // of the last attempt

  // Each attempt has another value, as they may have to be unique.
  Op attempt(std::size_t i) const {
    return invocation(f, values.empty() ? Value() : values[i % values.size()]);
  }
  // A test command has patience of its own, so it is run only once.
  bool is_open() const {
    return !end || (end->type != OpType::ok && !test_commands::role_of(f.name()));
  }
};

// Test commands are in the order in which a run has them, with one first and one last command.
std::vector<StatedSamples> samples_of(const Workload& workload, bool has_first) {
  constexpr int kMostAsked = 1'000;
  std::vector<StatedSamples> all;
  for (const Symbol f : workload.functions()) all.push_back({f});
  const std::vector<Process> processes{0, kNemesis};
  Rng rng(1);
  const Context context(processes, rng);
  Gen gen = workload.generator();
  for (int i = 0; i < kMostAsked && gen != nullptr; ++i) {
    Next upcoming = next(gen, context);
    const auto samples = std::ranges::find(all, upcoming.op.f, &StatedSamples::f);
    if (samples != all.end()) samples->values.push_back(upcoming.op.value);
    gen = std::move(upcoming.rest);
  }
  const auto role = [](const StatedSamples& one) { return test_commands::role_of(one.f.name()); };
  std::ranges::stable_sort(all, {}, role);
  bool has_last = false;
  std::erase_if(all, [&](const StatedSamples& one) {
    if (one.f == test_commands::kNodesReady) return true;
    if (test_commands::is_last(role(one))) return std::exchange(has_last, true);
    return role(one) == test_commands::Role::first && std::exchange(has_first, true);
  });
  return all;
}

// A `fail` may be right, as when the shop has nothing to sell yet.
local::Finding finding_of(std::string_view workload, const Op& done) {
  local::Finding finding{fmt::format("{} {}", workload, done.f.name()), done.type == OpType::ok};
  finding.detail = to_string(done.type);
  if (!finding.works) {
    finding.detail += ": " + printable(done.error.name());
  } else if (!done.value.is_nothing()) {
    finding.detail += ": " + done.value.to_string();
  }
  finding.remedy =
      "check the logs of the client and the nodes; an op that succeeds must have the type ok";
  finding.needed = done.type != OpType::fail;
  return finding;
}

local::Finding try_check(const Workload& workload, const History& history) {
  const Report report = workload.checker()->check(history, {});
  return {fmt::format("{} check", workload.object()), report.verdict == Verdict::valid,
          fmt::format("{}{}{}", to_string(report.verdict), report.reason.empty() ? "" : ": ",
                      report.reason),
          "it must accept a few operations that ran one after the other, without faults", true};
}

// Carries out operations one after the other, and records them.
struct StatedTrial {
  Client& client;
  Clock& clock;
  History history = {};
  bool is_useless = false;  // the client

  Task<Op> carry_out(Op op) {
    op.time = clock.now();
    op.process = 0;
    Op done;
    try {
      done = co_await client.invoke(op);
    } catch (const UntrustedClient& useless) {
      done = completion(op, OpType::info, Symbol::of(useless.what()));
      is_useless = true;
    }
    done.time = clock.now();
    history.push_back(op);
    history.push_back(done);
    co_return done;
  }
};

}  // namespace

// Operations that did not succeed are tried again in rounds: a leader may have to be elected first,
// or they may need one that comes after them.
Task<std::vector<local::Finding>> try_stated_workload(const Workload& workload, Client& client,
                                                      Clock& clock, bool has_begun,
                                                      Duration patience) {
  constexpr Duration kBetweenRounds = 200 * kMillisecond;
  std::vector<StatedSamples> all = samples_of(workload, has_begun);
  StatedTrial trial{client, clock};
  const Time deadline = clock.now() + patience;
  for (std::size_t round = 0;; ++round) {
    for (StatedSamples& one : all) {
      if (one.is_open() && !trial.is_useless)
        one.end = co_await trial.carry_out(one.attempt(round));
    }
    const bool is_done = std::ranges::none_of(all, &StatedSamples::is_open);
    if (is_done || trial.is_useless || clock.now() >= deadline) break;
    co_await sleep_until(clock, clock.now() + kBetweenRounds);
  }
  std::vector<local::Finding> findings;
  for (const StatedSamples& one : all) {
    if (one.end) findings.push_back(finding_of(workload.object(), *one.end));
  }
  // If nothing at all succeeds, then the client does not reach the system.
  if (std::ranges::none_of(findings, &local::Finding::works)) {
    for (local::Finding& finding : findings) finding.needed = true;
  }
  const bool has_check = std::ranges::count(workload.functions(), test_commands::kNodesReady) == 0;
  if (has_check) findings.push_back(try_check(workload, trial.history));
  co_return findings;
}

}  // namespace faultline::doctor
