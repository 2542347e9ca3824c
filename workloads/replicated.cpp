#include "workloads/replicated.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "checkers/accesses.hpp"
#include "checkers/final_sum.hpp"
#include "checkers/kinds.hpp"
#include "checkers/outcome.hpp"
#include "checkers/set.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/generators/generators.hpp"
#include "workloads/independent_keys.hpp"

namespace faultline {
namespace {

const Symbol kBroadcast = Symbol::of("broadcast");

Gen read_by_all_in_the_end() {
  return all_answered_after(invocation(f::kRead), kReplicasAgree);
}

Gen reads_and(Gen changes, std::uint32_t reads_per_change = 1) {
  return gen::weighted_mix(
      {{1, std::move(changes)}, {reads_per_change, gen::repeat(invocation(f::kRead))}});
}

// Returns the last process of a client that asked in the end and was never answered, or nullopt if
// all clients were.
std::optional<Process> unanswered_in_the_end(const History& history, int clients) {
  const auto quiet = quiet_since(history, f::kAdd);
  if (!quiet) return std::nullopt;
  std::map<Process, std::optional<Process>> unanswered;  // by client: the process that asked last
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    const bool is_last_read = !op.is_nemesis() && op.type == OpType::invoke && op.f == f::kRead &&
                              op.time >= *quiet + kReplicasAgree;
    if (!is_last_read) continue;
    const Op* const answer = completion_of(history, i);
    auto& last = unanswered.try_emplace(op.process % clients, op.process).first->second;
    if (answer != nullptr && answer->type == OpType::ok) {
      last.reset();
    } else if (last) {
      last = op.process;
    }
  }
  for (const auto& [client, process] : unanswered) {
    if (process) return process;
  }
  return std::nullopt;
}

// Has the verdict of another checker, but a run is not valid if a client was not answered in the
// end.
class AllAnswered final : public Checker {
 public:
  AllAnswered(std::unique_ptr<Checker> checker, int clients)
      : checker_(std::move(checker)), clients_(clients) {}
  std::string name() const override { return checker_->name(); }
  Report check(const History& history, const Watch& watch) const override {
    Report report = checker_->check(history, watch);
    if (report.verdict != Verdict::valid) return report;
    if (const auto process = unanswered_in_the_end(history, clients_)) {
      set_unknown(report, DoubtKind::too_little_tested,
                  fmt::format("in the end no read of process {} succeeded", *process));
    }
    return report;
  }

 private:
  const std::unique_ptr<Checker> checker_;
  const int clients_;
};

// Returns a finding for the first read with an element that is not an integer, such as null.
std::optional<Finding> first_foreign_element(const History& history) {
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.is_nemesis() || op.f != f::kRead || op.type != OpType::ok) continue;
    for (const Value& item : op.value.items()) {
      if (item.is_integer()) continue;
      const std::string reason =
          fmt::format("process {} read {}, which nobody added", op.process, item.to_string());
      return finding_in(history, kinds::kUnwrittenValue, printable(reason), {i});
    }
  }
  return std::nullopt;
}

// Makes a set of what a read returned, and returns whether it had an element twice. Only integers
// are added, so a read of "1" or 1.0 lacks the element 1.
bool make_set_of(Value& read) {
  Value::List items = read.items();
  const bool has_others =
      std::erase_if(items, [](const Value& item) { return !item.is_integer(); }) > 0;
  std::sort(items.begin(), items.end());
  const auto end = std::unique(items.begin(), items.end());
  const bool has_twice = end != items.end();
  items.erase(end, items.end());
  if (has_twice || has_others) read = Value(std::move(items));
  return has_twice;
}

// A set is checked by its adds, whatever they are called, and tells how soon all nodes had them. As
// in Maelstrom, a read may list an element twice.
class NamedAdds final : public Checker {
 public:
  NamedAdds(std::unique_ptr<Checker> checker, Symbol add)
      : checker_(std::move(checker)), add_(add) {}
  std::string name() const override { return checker_->name(); }
  Report check(const History& history, const Watch& watch) const override {
    History renamed = history;
    std::int64_t repeating = 0;
    for (Op& op : renamed) {
      if (op.is_nemesis()) continue;
      if (op.f == add_) op.f = f::kAdd;
      if (op.f == f::kRead && op.type == OpType::ok && make_set_of(op.value)) ++repeating;
    }
    Report report = checker_->check(renamed, watch);
    report.facts.emplace_back("reads_with_duplicates", repeating);
    if (report.verdict == Verdict::invalid) return report;
    if (auto finding = first_foreign_element(history)) set_invalid(report, {std::move(*finding)});
    if (report.verdict != Verdict::valid) return report;
    report.reason = told_latencies(report);
    if (repeating > 0) {
      report.reason += fmt::format("{}{} of the reads listed an element twice",
                                   report.reason.empty() ? "" : "; ", repeating);
    }
    return report;
  }

 private:
  // How long it took until all nodes had an element, as far as reads show it.
  static std::string told_latencies(const Report& report) {
    const auto fact = [&](std::string_view name) {
      const auto found =
          std::ranges::find(report.facts, name, &std::pair<std::string, Value>::first);
      return found == report.facts.end() ? std::string() : found->second.to_string();
    };
    if (fact("visible_median_ms").empty()) return "";
    return fmt::format("on all nodes after {} ms (median), {} ms (95%), {} ms (99%), {} ms (all)",
                       fact("visible_median_ms"), fact("visible_95_ms"), fact("visible_99_ms"),
                       fact("visible_worst_ms"));
  }

  const std::unique_ptr<Checker> checker_;
  const Symbol add_;
};

class ReplicatedSet final : public Workload {
 public:
  ReplicatedSet(std::string_view object, Symbol add, int clients)
      : object_(object), add_(add), clients_(clients) {}

  std::string_view object() const override { return object_; }
  std::vector<Symbol> functions() const override { return {add_, f::kRead}; }
  Gen generator() const override {
    const auto add = [f = add_](const Context&, std::int64_t i) { return invocation(f, i); };
    return reads_and(gen::numbered(add));
  }
  Gen final_generator(const std::vector<Value>&) const override { return read_by_all_in_the_end(); }
  std::unique_ptr<Checker> checker() const override {
    auto set = make_set({.linearizable = false, .settle = kReplicasAgree});
    return std::make_unique<NamedAdds>(std::make_unique<AllAnswered>(std::move(set), clients_),
                                       add_);
  }

 private:
  const std::string_view object_;
  const Symbol add_;
  const int clients_;
};

class ReplicatedCounter final : public Workload {
 public:
  ReplicatedCounter(bool grows, int clients) : grows_(grows), clients_(clients) {}

  std::string_view object() const override { return "pn-counter"; }
  std::vector<Symbol> functions() const override { return {f::kAdd, f::kRead}; }
  Gen generator() const override {
    constexpr std::int64_t kMost = 5;
    const auto add = [least = grows_ ? 0 : -kMost](const Context& context) {
      return invocation(f::kAdd, context.rng().between(least, kMost - 1));
    };
    // Maelstrom draws the ops of pn-counter, and leaves out the negative half of the adds.
    return reads_and(gen::each(add), grows_ ? 2 : 1);
  }
  Gen final_generator(const std::vector<Value>&) const override { return read_by_all_in_the_end(); }
  std::unique_ptr<Checker> checker() const override {
    return std::make_unique<AllAnswered>(make_final_sum({.settle = kReplicasAgree}), clients_);
  }

 private:
  const bool grows_;
  const int clients_;
};

}  // namespace

std::unique_ptr<Workload> make_broadcast_workload(int clients) {
  return std::make_unique<ReplicatedSet>("broadcast", kBroadcast, clients);
}

std::unique_ptr<Workload> make_grow_only_set_workload(int clients) {
  return std::make_unique<ReplicatedSet>("g-set", f::kAdd, clients);
}

std::unique_ptr<Workload> make_replicated_counter_workload(bool grows, int clients) {
  return std::make_unique<ReplicatedCounter>(grows, clients);
}

}  // namespace faultline
