#include "checkers/transactions/judge.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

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
#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/few_transactions.hpp"
#include "checkers/transactions/schedules.hpp"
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
    if (is_cycle(anomaly.fault)) {
      text += fmt::format(": so T{} came before T{}", step.from + 1, step.to + 1);
    }
    text += '\n';
  }
  if (is_cycle(anomaly.fault)) text += "  Each came before itself, which no order allows.\n";
  return text;
}

std::vector<std::string_view> names_of(const std::vector<const Level*>& levels) {
  std::vector<std::string_view> names;
  for (const Level* level : levels) names.push_back(level->name);
  return names;
}

Value as_value(const std::vector<std::string_view>& names) {
  Value::List list;
  for (const std::string_view name : names) list.emplace_back(name);
  return Value(std::move(list));
}

// Returns what a schedule must satisfy for the level to hold, or nullopt if anomalies decide it.
std::optional<Isolation> isolation_of(const Level& level) {
  if (level.forbids_anomaly(Fault::no_order, Extent::data)) return Isolation::serial;
  if (level.forbids_anomaly(Fault::no_snapshots, Extent::data)) return Isolation::snapshots;
  if (level.forbids_anomaly(Fault::no_view, Extent::data)) return Isolation::view;
  return std::nullopt;
}

Fault fault_without(Isolation isolation) {
  if (isolation == Isolation::serial) return Fault::no_order;
  return isolation == Isolation::snapshots ? Fault::no_snapshots : Fault::no_view;
}

class Judge {
 public:
  Judge(const Transactions& history, const Level& level, const Limits& limits, const Watch& watch)
      : history_(history),
        level_(level),
        limits_(limits),
        watch_(watch),
        budget_(limits_, watch_),
        analysis_(analyze(history, budget_)) {
    std::ranges::stable_sort(analysis_.anomalies, std::greater(), [](const Anomaly& anomaly) {
      return std::ranges::count_if(levels(), [&](const Level& some) {
        return some.forbids_anomaly(anomaly.fault, anomaly.extent);
      });
    });
    standing_ = standing_of(analysis_.anomalies);
  }

  Report run() {
    report_.checker = "transactions";
    const auto worst = std::ranges::find_if(analysis_.anomalies, [&](const Anomaly& anomaly) {
      return level_.forbids_anomaly(anomaly.fault, anomaly.extent);
    });
    if (worst != analysis_.anomalies.end()) {
      condemn(*worst);
    } else if (const auto found = doubt()) {
      set_unknown(report_, found->kind, found->reason);
    } else {
      decide_open_orders();
      if (report_.findings.empty() && report_.doubts.empty()) {
        report_.verdict = Verdict::valid;
        approve();
      }
    }
    add_facts();
    return std::move(report_);
  }

 private:
  // Searches the orders of writes that the reads leave open. If none keeps the level, it is broken.
  void decide_open_orders() {
    const auto isolation = isolation_of(level_);
    if (!isolation || analysis_.order || !is_worth_a_schedule(*isolation)) return;
    try {
      const bool has_schedule = find_schedule_for(*isolation);
      if (has_schedule) return;
      Anomaly none;
      none.fault = fault_without(*isolation);
      none.extent = level_.extent;
      none.transactions = few_transactions(history_, analysis_.writers, schedule_.suspects,
                                           *isolation, level_.extent, limits_left(), watch_);
      analysis_.anomalies.push_back(std::move(none));
      standing_ = standing_of(analysis_.anomalies);
      condemn(analysis_.anomalies.back());
    } catch (const BudgetSpent& spent) {
      set_unknown(report_, DoubtKind::limit_reached,
                  fmt::format("nothing speaks against it, but reads do not tell the order of all "
                              "writes, and not all "
                              "orders that they may have had could be tried: {}",
                              spent.what()));
    }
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

  // Lists whose appends were all read have one order of writes, so the anomalies decide the level,
  // and a schedule is only evidence. A serial order leaves nothing open even with unread appends:
  // each of them comes after all reads that missed it, and without a cycle any such order will do.
  bool is_worth_a_schedule(Isolation isolation) const {
    constexpr std::size_t kMany = 100'000;
    const bool is_open = analysis_.accesses || analysis_.may_have_single;
    if (is_open || history_.all.size() < kMany) return true;
    const auto& places = analysis_.list_order.places;
    return isolation != Isolation::serial &&
           std::ranges::find(places, ListOrder::kUnread) != places.end();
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
    report_.text = text_of(history_, worst, explained) + "\n" + standing() + "\n";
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
      events.push_back(transaction.invoked);
      if (transaction.completed != Transactions::kNone) events.push_back(transaction.completed);
    }
    // Transactions have no times; add_times() takes them from the history.
    Finding finding =
        finding_in({}, kind_of(anomaly.fault), reason_of(anomaly, explained), std::move(events));
    finding.identity = name_of(anomaly.extent);
    return finding;
  }

  void approve() {
    if (!analysis_.anomalies.empty()) report_.reason = standing();
    // The anomalies that a weaker level allows may be what no order explains.
    if (analysis_.order && !analysis_.anomalies.empty()) return;
    const std::vector<std::uint32_t>& order = analysis_.order ? *analysis_.order : schedule_.order;
    if (order.empty()) return;
    Evidence::Part part;
    part.verdict = Verdict::valid;
    if (!analysis_.order) part.level = shown_->name;
    for (const std::uint32_t transaction : order) {
      part.linearization.push_back(history_.all[transaction].invoked);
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
                   "no transaction read anything, so that nothing tells what they did"};
    }
    for (const Transactions::Version& version : history_.versions) {
      if (analysis_.writers.is_written[version.key] != 0) continue;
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
      return Doubt{
          DoubtKind::broken_client,
          fmt::format("{} was written to {} more than once, so that nobody knows whose write was "
                      "read; let every write of a key have a value of its own",
                      twice.value.to_string(), history_.keys[twice.key].to_string())};
    }
    if (analysis_.unfinished.empty()) return std::nullopt;
    return Doubt{DoubtKind::limit_reached, analysis_.unfinished};
  }

  std::string doubt_about_revisions(const Transactions::TwoRevisions& two) const {
    const Transactions::Version& version = history_.versions[two.version];
    return fmt::format(
        "{} in {} was recorded with revision {} and{} with revision {}, so revisions do not tell "
        "the order of writes; record with each value the revision of its write, or none",
        version.value.to_string(), history_.keys[version.key].to_string(),
        two.revisions[0].to_string(), two.line == 0 ? "" : fmt::format(", at line {},", two.line),
        two.revisions[1].to_string());
  }

  std::string standing() const {
    const std::string holds = standing_.possible.empty()
                                  ? "no level holds"
                                  : fmt::format("nothing speaks against {}",
                                                fmt::join(names_of(standing_.possible), ", "));
    return fmt::format("{}; ruled out: {}, and what is stronger", holds,
                       fmt::join(names_of(standing_.ruled_out), ", "));
  }

  void add_facts() {
    const auto add = [&](const char* name, Value value) {
      report_.facts.emplace_back(name, std::move(value));
    };
    add("object", name_of(history_.object));
    add("transactions", static_cast<std::int64_t>(history_.all.size()));
    add("level", level_.name);
    add("holds", as_value(names_of(standing_.possible)));
    if (analysis_.anomalies.empty()) return;
    add("ruled_out", as_value(names_of(standing_.ruled_out)));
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
      report = judge(*encoded, level_, Limits(), watch);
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
             const Watch& watch) {
  return Judge(history, level, limits, watch).run();
}

std::unique_ptr<Checker> make_transactions(const Level& level) {
  return std::make_unique<TransactionsChecker>(level);
}

}  // namespace faultline::transactions
