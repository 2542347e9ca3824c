#include "checkers/transactions/judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/other_reasons.hpp"
#include "checkers/outcome.hpp"
#include "checkers/transactions/analysis.hpp"
#include "checkers/transactions/budget.hpp"
#include "checkers/transactions/commit_order.hpp"
#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/few_transactions.hpp"
#include "checkers/transactions/schedules.hpp"
#include "checkers/transactions/standing.hpp"
#include "checkers/transactions/words.hpp"
#include "harness/core/counterexample_view.hpp"

namespace faultline::transactions {
namespace {

// "lines 7 and 8, process 0"
std::string place_of(const Transactions::Transaction& transaction) {
  const auto [first, last] = transaction.lines;
  std::string place;
  if (first != 0 && last != 0 && first != last)
    place = fmt::format("lines {} and {}, ", first, last);
  if (place.empty() && first + last != 0) place = fmt::format("line {}, ", std::max(first, last));
  return fmt::format("{}process {}", place, transaction.process);
}

std::string text_of(const Transactions& history, const Anomaly& anomaly,
                    const TransactionAnomaly& explained) {
  std::string text = fmt::format("{}: {}\n", explained.name, meaning_of(anomaly.fault));
  for (std::size_t i = 0; i < explained.transactions.size(); ++i) {
    const Transactions::Transaction& told = history.all[anomaly.transactions[i]];
    text += fmt::format("  T{} ({}): {}\n", i + 1, place_of(told), explained.transactions[i].text);
  }
  for (const TransactionAnomaly::Step& step : explained.steps) {
    text += "  " + step.why;
    if (!anomaly.edges.empty()) {
      text += fmt::format(": so T{} came before T{}", step.from + 1, step.to + 1);
    }
    text += '\n';
  }
  if (!anomaly.edges.empty()) text += "  Each came before itself, which no order allows.\n";
  return text;
}

Value as_value(const std::vector<std::string_view>& names) {
  Value::List list;
  for (const std::string_view name : names) list.emplace_back(name);
  return Value(std::move(list));
}

Fault fault_without(Isolation isolation) {
  if (isolation == Isolation::serial) return Fault::no_order;
  return isolation == Isolation::snapshots ? Fault::no_snapshots : Fault::no_view;
}

// The search for the cycles of stronger levels would take most of the time of a level that a commit
// order decides, so it is left out there if the history is long.
Analysis analyze_for(const Transactions& history, const Level& level, Budget& budget) {
  return visibility_of(level) && !is_short(history) ? analyze_reads(history)
                                                    : analyze(history, budget);
}

class Judge {
 public:
  Judge(const Transactions& history, const Level& level, const Limits& limits, const Watch& watch,
        const History* ops)
      : history_(history),
        ops_(ops),
        level_(level),
        limits_(limits),
        watch_(watch),
        budget_(limits_, watch_),
        analysis_(analyze_for(history, level, budget_)) {
    // An anomaly is the worse, the more of Adya's levels forbid it.
    std::ranges::stable_sort(analysis_.anomalies, std::greater(), [](const Anomaly& anomaly) {
      return std::ranges::count_if(levels(), [&](const Level& some) {
        return !visibility_of(some) && some.forbids_anomaly(anomaly.fault, anomaly.extent);
      });
    });
  }

  Report run() {
    report_.checker = "transactions";
    const std::optional<Doubt> doubted = doubt();
    const std::optional<Doubt> open = doubted || worst() != nullptr ? doubted : decide_level();
    for (const Anomaly& anomaly : analysis_.anomalies) standing_.rule_out(anomaly);
    if (!open && worst() == nullptr) standing_.keep(level_);
    if (!doubted) decide_other_levels(history_, analysis_, budget_, standing_);
    if (const Anomaly* const anomaly = worst()) {
      condemn(*anomaly);
    } else if (open) {
      set_unknown(report_, open->kind, open->reason);
    } else {
      report_.verdict = Verdict::valid;
      approve();
    }
    add_facts();
    return std::move(report_);
  }

 private:
  // Returns the worst anomaly that the level forbids, or null.
  const Anomaly* worst() const {
    const auto found = std::ranges::find_if(analysis_.anomalies, [&](const Anomaly& anomaly) {
      return level_.forbids_anomaly(anomaly.fault, anomaly.extent);
    });
    return found == analysis_.anomalies.end() ? nullptr : &*found;
  }

  // Decides what the anomalies leave open, and adds one if the level is broken. Returns a doubt if
  // a limit was reached.
  std::optional<Doubt> decide_level() {
    const std::optional<Visibility> visibility = visibility_of(level_);
    try {
      if (visibility) decide_visibility(*visibility);
      if (const auto isolation = isolation_of(level_)) decide_open_orders(*isolation);
    } catch (const BudgetSpent& spent) {
      if (visibility) return Doubt{DoubtKind::limit_reached, spent.what()};
      return Doubt{DoubtKind::limit_reached,
                   fmt::format("no anomaly was found, but the reads do not determine the order of "
                               "all writes, and not all possible orders could be tried: {}",
                               spent.what())};
    }
    return std::nullopt;
  }

  void decide_visibility(Visibility visibility) {
    if (analysis_.order && analysis_.anomalies.empty()) return;
    CommitOrder found = find_commit_order(history_, analysis_, visibility, budget_);
    if (found.anomaly) analysis_.anomalies.push_back(*std::move(found.anomaly));
    schedule_.order = std::move(found.order);
    shown_ = &level_;
  }

  // Searches the orders of writes that the reads leave open. If none keeps the level, it is broken.
  void decide_open_orders(Isolation isolation) {
    // Where the anomalies decide the level, a schedule is only evidence.
    constexpr std::size_t kMany = 100'000;
    if (analysis_.order) return;
    if (history_.all.size() >= kMany && !needs_schedule(analysis_, isolation)) return;
    if (find_schedule_for(isolation)) return;
    Anomaly none;
    none.fault = fault_without(isolation);
    none.extent = level_.extent;
    none.transactions = few_transactions(history_, analysis_.writers, schedule_.suspects, isolation,
                                         level_.extent, limits_left(), watch_);
    analysis_.anomalies.push_back(std::move(none));
  }

  // Snapshots are looked for first, since they are also a consistent view.
  bool find_schedule_for(Isolation isolation) {
    const Level& snapshots = *find_level("snapshot-isolation");
    const bool may_have_snapshots =
        std::ranges::none_of(analysis_.anomalies, [&](const Anomaly& anomaly) {
          return snapshots.forbids_anomaly(anomaly.fault, anomaly.extent);
        });
    shown_ = &level_;
    if (isolation == Isolation::view && may_have_snapshots) {
      shown_ = &snapshots;
      schedule_ = find_schedule(history_, analysis_, Isolation::snapshots, Extent::data, budget_);
      if (schedule_.is_possible) return true;
    }
    schedule_ = find_schedule(history_, analysis_, isolation, level_.extent, budget_);
    return schedule_.is_possible;
  }

  // To find few transactions takes no longer than to find that there is no schedule, or a moment.
  Limits limits_left() const {
    constexpr std::chrono::milliseconds kMoment{2'000};
    Limits left = limits_;
    const std::chrono::milliseconds spent = limits_.time - budget_.time_left();
    left.time = std::min(budget_.time_left(), std::max(spent, kMoment));
    return left;
  }

  void condemn(const Anomaly& worst) {
    const TransactionAnomaly explained = explain(history_, analysis_, worst);
    std::vector<Finding> findings{finding_of(worst, explained)};
    report_.text = text_of(history_, worst, explained);
    if (ops_ != nullptr) report_.text += draw_in_time(*ops_, explained, labels_of(watch_));
    report_.text += "\n" + standing_.text() + "\n";
    std::string others;
    for (const Anomaly& anomaly : analysis_.anomalies) {
      if (&anomaly == &worst) continue;
      const TransactionAnomaly other = explain(history_, analysis_, anomaly);
      others += "\n" + text_of(history_, anomaly, other);
      if (level_.forbids_anomaly(anomaly.fault, anomaly.extent)) {
        findings.push_back(finding_of(anomaly, other));
      }
    }
    if (!others.empty()) report_.text.append(kDetailsFollow).append(others);
    set_invalid(report_, std::move(findings));
    report_.facts.emplace_back("failing_op",
                               static_cast<std::int64_t>(explained.transactions.front().invoked));
    Evidence::Part part;
    part.verdict = Verdict::invalid;
    part.anomaly = explained;
    add_evidence(std::move(part));
  }

  std::string reason_of(const Anomaly& anomaly, const TransactionAnomaly& explained) const {
    return fmt::format("not {}: {}, {}{}", level_.name, explained.name, meaning_of(anomaly.fault),
                       anomaly.count > 1 ? fmt::format(" ({} times)", anomaly.count) : "");
  }

  Finding finding_of(const Anomaly& anomaly, const TransactionAnomaly& explained) const {
    std::vector<std::size_t> events;
    for (const std::uint32_t index : anomaly.transactions) {
      const Transactions::Transaction& transaction = history_.all[index];
      events.push_back(transaction.event);
      if (transaction.completed != Transactions::kNone) events.push_back(transaction.completed);
    }
    // Transactions have no times; add_times() takes them from the history.
    Finding finding =
        finding_in({}, kind_of(anomaly.fault), reason_of(anomaly, explained), std::move(events));
    finding.identity = name_of(anomaly.extent);
    return finding;
  }

  void approve() {
    if (!standing_.weakest_ruled_out().empty()) report_.reason = standing_.text();
    // The anomalies that a weaker level allows may be what no order explains.
    const bool is_strict = analysis_.order && analysis_.anomalies.empty();
    const std::vector<std::uint32_t>& order = is_strict ? *analysis_.order : schedule_.order;
    if (order.empty()) return;
    Evidence::Part part;
    part.verdict = Verdict::valid;
    if (!is_strict) part.level = shown_->name;
    for (const std::uint32_t transaction : order) {
      part.linearization.push_back(history_.all[transaction].event);
    }
    add_evidence(std::move(part));
  }

  void add_evidence(Evidence::Part part) {
    Evidence& evidence = report_.evidence.emplace();
    evidence.model = name_of(history_.object);
    evidence.parts.push_back(std::move(part));
  }

  // What keeps it from being valid though nothing is wrong; or nothing.
  std::optional<Doubt> doubt() const {
    const auto is_ok = [](const auto& some) { return some.outcome == OpType::ok; };
    if (std::ranges::none_of(history_.all, is_ok)) {
      return Doubt{DoubtKind::too_little_tested, "no transaction was ok"};
    }
    const auto is_read = [](const Transactions::MicroOp& op) {
      return op.kind == Transactions::MicroOp::Kind::read ||
             op.kind == Transactions::MicroOp::Kind::list;
    };
    if (std::ranges::none_of(history_.micro_ops, is_read)) {
      return Doubt{DoubtKind::too_little_tested,
                   "no transaction read anything, so their effects cannot be checked"};
    }
    for (const Transactions::Version& version : history_.versions) {
      if (analysis_.writers.is_written[version.key] != 0) continue;
      const auto has_seen = [&](const Transactions::MicroOp& op) {
        return is_read(op) && op.key == version.key && op.what != Transactions::kNone;
      };
      if (std::ranges::none_of(history_.micro_ops, has_seen)) {
        return Doubt{
            DoubtKind::broken_client,
            fmt::format("a transaction was to write {} to {}, but its answer lacks that step",
                        version.value.to_string(), history_.keys[version.key].to_string())};
      }
      return Doubt{
          DoubtKind::undecided,
          fmt::format("{} was read in {}, to which no transaction writes: are some missing?",
                      version.value.to_string(), history_.keys[version.key].to_string())};
    }
    if (history_.contradiction) {
      return Doubt{DoubtKind::broken_client, doubt_about_revisions(*history_.contradiction)};
    }
    if (!analysis_.writers.repeated.empty()) {
      const Transactions::Version& twice = history_.versions[analysis_.writers.repeated.front()];
      return Doubt{DoubtKind::broken_client,
                   fmt::format("{} was written to {} more than once, so it is ambiguous which "
                               "write was read; give every write of a key a unique value",
                               twice.value.to_string(), history_.keys[twice.key].to_string())};
    }
    if (analysis_.unfinished.empty()) return std::nullopt;
    return Doubt{DoubtKind::limit_reached, analysis_.unfinished};
  }

  std::string doubt_about_revisions(const Transactions::TwoRevisions& two) const {
    const Transactions::Version& version = history_.versions[two.version];
    return fmt::format(
        "{} in {} was recorded with revision {} and{} with revision {}, so revisions do not "
        "determine the order of writes; record with each value the revision of its write, or none",
        version.value.to_string(), history_.keys[version.key].to_string(),
        two.revisions[0].to_string(), two.line == 0 ? "" : fmt::format(", at line {},", two.line),
        two.revisions[1].to_string());
  }

  void add_facts() {
    const auto add = [&](const char* name, Value value) {
      report_.facts.emplace_back(name, std::move(value));
    };
    add("object", name_of(history_.object));
    add("transactions", static_cast<std::int64_t>(history_.all.size()));
    add("level", level_.name);
    add("holds", as_value(standing_.strongest_kept()));
    for (const auto& [name, names] : {std::pair("ruled_out", standing_.weakest_ruled_out()),
                                      std::pair("undecided", standing_.undecided())}) {
      if (!names.empty()) add(name, as_value(names));
    }
    if (analysis_.anomalies.empty()) return;
    Value::List anomalies;
    for (const Anomaly& anomaly : analysis_.anomalies) {
      anomalies.emplace_back(
          Value::List{Value(transactions::name_of(anomaly.fault, anomaly.extent)),
                      Value(static_cast<std::int64_t>(anomaly.count))});
    }
    add("anomalies", Value(std::move(anomalies)));
    tell_other_reasons(report_);
  }

  const Transactions& history_;
  const History* const ops_;  // may be null
  const Level& level_;
  const Limits& limits_;
  const Watch& watch_;
  Budget budget_;
  Analysis analysis_;
  Standing standing_;
  Schedule schedule_;             // if the anomalies do not tell everything
  const Level* shown_ = nullptr;  // that it has
  Report report_;
};

class TransactionsChecker final : public Checker {
 public:
  explicit TransactionsChecker(const Level& level) : level_(level) {}
  std::string name() const override { return "transactions"; }
  Report check(const History& history, const Watch& watch) const override {
    const auto encoded = encode(history);
    Report report{.checker = name()};
    if (encoded) {
      report = judge(*encoded, level_, Limits(), watch, &history);
      add_times(history, report);
    } else {
      set_unknown(report, DoubtKind::broken_client,
                  "the history cannot be checked: " + encoded.error().what);
    }
    return report;
  }

 private:
  const Level& level_;
};

}  // namespace

std::string_view name_of(Transactions::Object object) {
  return object == Transactions::Object::lists ? "list-append" : "rw-register";
}

Report judge(const Transactions& history, const Level& level, const Limits& limits,
             const Watch& watch, const History* ops) {
  return Judge(history, level, limits, watch, ops).run();
}

std::unique_ptr<Checker> make_transactions(const Level& level) {
  return std::make_unique<TransactionsChecker>(level);
}

}  // namespace faultline::transactions
