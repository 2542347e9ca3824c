#include "checkers/stats.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/outcome.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

constexpr std::size_t kMostErrors = 100;  // that are told apart
const Symbol kTransaction = Symbol::of("txn");

bool is_one_of(std::span<const Symbol> all, Symbol one) {
  return std::ranges::find(all, one) != all.end();
}

// Whether it is meant to change something, whatever its value: not so of a transaction.
bool is_update(Symbol f) {
  static const std::array kLooks{kTransaction,           f::kRead,
                                 Symbol::of("get"),      Symbol::of("peek"),
                                 Symbol::of("contains"), Symbol::of("observe"),
                                 Symbol::of("watch"),    Symbol::of("discover")};
  return !is_one_of(kLooks, f);
}

// What an object may hold before anything was done to it: nothing, 0, accounts that have the same.
bool is_untouched(const Value& value) {
  if (value.is_nothing() || value == Value(0)) return true;
  if (!value.is_list() && !value.is_pair()) return false;
  const Value::List items = value.items();
  if (items.empty()) return true;
  return items.size() > 1 && std::ranges::count(items, items.front()) == std::ssize(items);
}

bool sets_zero(const Op& op) {
  if (op.f == f::kCas) return op.value.is_pair() && op.value.items().back() == Value(0);
  return (op.f == f::kWrite || op.f.name() == "put") && op.value == Value(0);
}

// Whether it takes out what others put in.
bool takes(Symbol f) {
  static const std::array kTakes{f::kDequeue, Symbol::of("drain"), Symbol::of("pop")};
  return is_one_of(kTakes, f);
}

// Whether an op that is ok shows that something was changed, by itself or before.
bool shows_change(const Op& op) {
  if (takes(op.f)) return !op.value.items().empty();
  if (is_meant_to_change(op)) return true;
  if (op.f != kTransaction) return !is_untouched(op.value);
  return std::ranges::any_of(op.value.items(), [](const Value& step) {
    const Value::List parts = step.items();
    return parts.size() > 2 && !is_untouched(parts[2]);
  });
}

// Whether the object itself said no, as it should: that shows as much as a success.
bool is_refusal(const Op& op) {
  static const std::array kNeverRefused{f::kRead, f::kWrite, f::kAdd, f::kEnqueue,
                                        Symbol::of("put")};
  if (op.type != OpType::fail) return false;
  return op.error.empty() ? !is_one_of(kNeverRefused, op.f) : is_refusal_by_rule(op.error);
}

struct Counts {
  std::array<std::int64_t, 4> events = {};  // by OpType
  std::int64_t refusals = 0;
  std::vector<std::pair<Symbol, std::int64_t>> errors;  // of the others that are not ok

  std::int64_t of(OpType type) const { return events[static_cast<std::size_t>(type)]; }
  // What was invoked and never completed is unknown, too.
  std::int64_t unknown() const { return of(OpType::invoke) - of(OpType::ok) - of(OpType::fail); }

  bool was_answered() const { return of(OpType::ok) + refusals > 0; }
  std::int64_t failures() const { return of(OpType::invoke) - of(OpType::ok) - refusals; }

  void add(const Op& op) {
    ++events[static_cast<std::size_t>(op.type)];
    if (op.type == OpType::invoke || op.type == OpType::ok) return;
    if (is_refusal(op)) {
      ++refusals;
    } else if (!op.error.empty()) {
      const auto known =
          std::ranges::find(errors, op.error, &std::pair<Symbol, std::int64_t>::first);
      if (known != errors.end()) {
        ++known->second;
      } else if (errors.size() < kMostErrors) {
        errors.emplace_back(op.error, 1);
      }
    }
  }

  // " (http-501)": the commonest. That a node did not answer or serve, as happens under faults,
  // says least.
  std::string why() const {
    static const std::array kOfFaults{Symbol::of("refused"), kTimeout,
                                      Symbol::of("connection-lost"), Symbol::of("http-503")};
    const auto weight = [](const std::pair<Symbol, std::int64_t>& error) {
      return std::pair(!is_one_of(kOfFaults, error.first), error.second);
    };
    const auto most = std::ranges::max_element(errors, {}, weight);
    constexpr std::size_t kMostOfIt = 200;  // what a client says may be long
    return most == errors.end()
               ? ""
               : fmt::format(" ({})", printable(most->first.name().substr(0, kMostOfIt)));
  }

  // [["refused", 312], ["timeout", 40]]: the commonest first.
  Value::List errors_by_count() const {
    std::vector<std::pair<Symbol, std::int64_t>> sorted = errors;
    std::ranges::stable_sort(sorted, std::ranges::greater(),
                             &std::pair<Symbol, std::int64_t>::second);
    Value::List all;
    for (const auto& [error, count] : sorted) all.push_back(Value::List{error.name(), count});
    return all;
  }

  void add_facts(const std::string& prefix, Report& report) const {
    report.facts.emplace_back(prefix + "ok", of(OpType::ok));
    report.facts.emplace_back(prefix + "fail", of(OpType::fail));
    report.facts.emplace_back(prefix + "info", unknown());
  }
};

struct Marks {
  LeaderCount leaders;
  std::int64_t deaths = 0;  // of nodes that ended by themselves
};

Marks marks_in(const History& history) {
  Marks marks;
  for (const NemesisOp& of : nemesis_ops(history)) {
    if (!of.completion) continue;
    const Op& op = history[*of.completion];
    if (op.f == f::kDied) ++marks.deaths;
    if (op.f == f::kLeader) marks.leaders.see(op.value);
  }
  return marks;
}

using CountsByName = std::map<std::string, Counts>;

// Of what never succeeded a verdict says nothing, though it may stand.
std::string without_success(const CountsByName& kinds) {
  std::string text;
  for (const auto& [kind, counts] : kinds) {
    if (counts.was_answered()) continue;
    text +=
        fmt::format("{}no {} succeeded{}", text.empty() ? "" : ", ", printable(kind), counts.why());
  }
  return text;
}

// The ops that look at what others did.
struct Looks {
  Counts counts;
  Symbol f;                    // of the last one
  bool found = false;          // something, any of them
  bool may_hold_zero = false;  // A client has written 0, so that is a value like any other.

  void add(const Op& op) {
    may_hold_zero |= (op.type == OpType::ok || op.type == OpType::info) && sets_zero(op);
    if (op.f == kTransaction || (is_update(op.f) && !takes(op.f))) return;
    counts.add(op);
    f = op.f;
    found = found || (op.type == OpType::ok &&
                      (shows_change(op) || (may_hold_zero && op.value == Value(0))));
  }
  // Whether it may be for their own failures that they found nothing.
  bool are_blind() const { return !found && counts.failures() > counts.of(OpType::ok); }
};

class Stats final : public Checker {
 public:
  explicit Stats(StatsOptions options) : options_(options) {}

  std::string name() const override { return "stats"; }

  Report check(const History& history, const Watch&) const override {
    Counts all;
    CountsByName by_f;
    std::vector<Counts*> by_id;  // the same, by the id of the name
    Counts writing;              // transactions: others only read
    Looks looks;
    bool changed = false;  // something, as far as is known
    for (const Op& op : history) {
      if (op.is_nemesis()) continue;
      all.add(op);
      if (op.f.id() >= by_id.size()) by_id.resize(op.f.id() + 1U);
      Counts*& of_f = by_id[op.f.id()];
      if (of_f == nullptr) of_f = &by_f[op.f.name()];
      of_f->add(op);
      looks.add(op);
      if (op.f == kTransaction && is_meant_to_change(op)) writing.add(op);
      if (!changed && op.type == OpType::ok) changed = shows_change(op);
    }
    Report report;
    report.checker = name();
    const Marks marks = marks_in(history);
    report.facts.emplace_back("ops", all.of(OpType::invoke));
    all.add_facts("", report);
    for (const auto& [f, counts] : by_f) counts.add_facts(f + ".", report);
    report.facts.emplace_back("errors", all.errors_by_count());
    if (marks.deaths > 0) report.facts.emplace_back("deaths", marks.deaths);
    const std::int64_t leaders = marks.leaders.count();
    if (leaders > 0) report.facts.emplace_back("leader_changes", leaders - 1);
    if (all.of(OpType::ok) == 0) {
      set_unknown(report, DoubtKind::too_little_tested,
                  fmt::format("nothing succeeded: none of {} ops is ok{}", all.of(OpType::invoke),
                              all.why()));
      return report;
    }
    if (writing.of(OpType::invoke) > 0) {
      by_f.erase(kTransaction.name());
      by_f["txn that writes"] = std::move(writing);
    }
    const bool in_vain =
        options_.requires_change && !changed && std::ranges::any_of(by_f, [](const auto& kind) {
          return is_update(Symbol::of(kind.first)) && !kind.second.was_answered();
        });
    // The reads that count in the workload `api` are those of its comparisons.
    const bool unseen = options_.requires_change && changed && looks.are_blind() &&
                        std::ranges::count(history, Symbol::of("compare-answers"), &Op::f) == 0;
    report.verdict = Verdict::valid;
    report.reason = without_success(by_f);
    if (in_vain) {
      set_unknown(report, DoubtKind::too_little_tested,
                  "nothing was tested, as nothing was changed: " + report.reason);
    } else if (unseen) {
      set_unknown(report, DoubtKind::too_little_tested,
                  fmt::format("something was changed, but no {} returned anything{}",
                              printable(looks.f.name()), looks.counts.why()));
    }
    return report;
  }

 private:
  StatsOptions options_;
};

}  // namespace

bool is_refusal_by_rule(Symbol error) {
  static const std::array kRules{kMismatch,
                                 kEmpty,
                                 Symbol::of("taken"),
                                 Symbol::of("not-held"),
                                 Symbol::of("insufficient"),
                                 Symbol::of("not-leading"),
                                 Symbol::of("gone"),
                                 Symbol::of("compacted"),
                                 Symbol::of("refused-call")};
  return is_one_of(kRules, error);
}

bool is_meant_to_change(const Op& op) {
  if (op.f != kTransaction) return is_update(op.f);
  return std::ranges::any_of(op.value.items(), [](const Value& step) {
    const Value::List parts = step.items();
    return !parts.empty() && parts.front() != Value("r");
  });
}

std::unique_ptr<Checker> make_stats(StatsOptions options) {
  return std::make_unique<Stats>(options);
}

}  // namespace faultline
