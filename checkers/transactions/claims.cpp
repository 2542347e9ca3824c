#include "checkers/transactions/claims.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace faultline::transactions {
namespace {

using RecordedStep = RecordedTransaction::Step;
using ClaimedStep = TransactionAnomaly::Step;

constexpr std::array<std::string_view, 5> kDependencies{"ww", "wr", "rw", "process", "realtime"};

bool is_dependency(std::string_view kind) {
  return std::ranges::find(kDependencies, kind) != kDependencies.end();
}

// The first comes before the second in a list, or is there alone.
bool is_before(const Value& list, const Value& first, const Value& second) {
  const Value::List elements = list.items();
  const auto at = std::ranges::find(elements, first);
  return at != elements.end() && std::find(elements.begin(), at, second) == at;
}

bool writes_after_reading(const RecordedTransaction& transaction, const Value& key,
                          const Value& read) {
  return transaction.read_first(key, read) &&
         std::ranges::any_of(transaction.steps, [&](const RecordedStep& step) {
           return step.writes && step.key == key;
         });
}

// What one transaction did and another one is blamed for.
class Claim {
 public:
  Claim(const RecordedTransactions& history, const RecordedTransaction& a,
        const RecordedTransaction& b, const ClaimedStep& step)
      : history_(history), a_(a), b_(b), step_(step) {}

  bool holds() const {
    if (is_dependency(step_.kind)) {
      return &a_ != &b_ && history_.is_committed(a_) && history_.is_committed(b_) && orders();
    }
    if (step_.kind == "incompatible-order") return disagree();
    if (step_.kind == "misordered-appends") return is_misordered();
    if (step_.kind == "dirty-update") return rests_on_failed();
    if (a_.outcome != OpType::ok) return false;
    if (step_.kind == "G1a") return a_read_it() && was_aborted();
    if (step_.kind == "unwritten-read") return a_read_it() && was_written_by_nobody();
    if (step_.kind == "G1b") return read_unfinished();
    if (step_.kind == "internal") return contradicts_itself();
    if (step_.kind == "future-read") return reads_ahead();
    if (step_.kind == "duplicate-elements") return is_there_twice();
    return step_.kind == "lost-update" && &a_ != &b_ && b_.outcome == OpType::ok && both_replaced();
  }

 private:
  bool orders() const {
    if (step_.kind == "realtime") return a_.completed < b_.invoked;
    if (step_.kind == "process") return a_.precedes_in_process(b_);
    if (!step_.witnesses.empty()) return orders_in_real_time();
    if (step_.kind == "wr") {
      return is_unique(step_.later) && a_.writes(step_.key, step_.later) &&
             reads(b_, [&](const Value& read) { return history_.shows(read, step_.later); });
    }
    if (!b_.writes(step_.key, step_.later)) return false;
    if (orders_by_revisions()) return true;
    if (step_.kind == "ww") {
      return history_.lists() && is_unique(step_.earlier) && a_.writes(step_.key, step_.earlier) &&
             is_read(
                 [&](const Value& read) { return is_before(read, step_.earlier, step_.later); });
    }
    if (history_.lists()) {
      return reads(a_, [&](const Value& read) { return !history_.shows(read, step_.later); });
    }
    const bool is_first = history_.is_initial(step_.key, step_.earlier);
    return reads(a_, [&](const Value& read) { return read == step_.earlier; }) &&
           (is_first ||
            (!is_repeated(step_.earlier) && writes_after_reading(b_, step_.key, step_.earlier)));
  }

  bool orders_by_revisions() const {
    const auto has_left = [&](const RecordedTransaction& transaction, const Value& value) {
      const Value* left = RecordedTransactions::left_by(transaction, step_.key);
      return left != nullptr && *left == value;
    };
    if (!is_unique(step_.later) || !is_unique(step_.earlier)) return false;
    if (!history_.is_older(step_.key, step_.earlier, step_.later)) return false;
    if (!has_left(b_, step_.later)) return false;
    return step_.kind == "ww" ? has_left(a_, step_.earlier)
                              : reads(a_, [&](const Value& read) { return read == step_.earlier; });
  }

  // The witnesses prove the order of the two versions.
  bool orders_in_real_time() const {
    if (history_.lists() || step_.witnesses.size() != 2 || step_.earlier == step_.later)
      return false;
    if (!is_unique(step_.later) || is_repeated(step_.earlier)) return false;
    const RecordedTransaction* before = history_.find(step_.witnesses[0]);
    const RecordedTransaction* after = history_.find(step_.witnesses[1]);
    if (before == nullptr || after == nullptr || before->completed >= after->invoked) return false;
    const bool wrote = step_.kind == "ww";
    return (wrote ? leaves(a_, step_.earlier) : a_.read_first(step_.key, step_.earlier)) &&
           leaves(b_, step_.later) && before->outcome == OpType::ok &&
           leaves(*before, step_.earlier) && history_.is_committed(*after) &&
           finds(*after, step_.later);
  }
  // What it wrote to the key last, or else read of it first.
  bool leaves(const RecordedTransaction& transaction, const Value& value) const {
    const Value* left = RecordedTransactions::left_by(transaction, step_.key);
    return left != nullptr ? *left == value : transaction.read_first(step_.key, value);
  }
  bool finds(const RecordedTransaction& transaction, const Value& value) const {
    const auto first = std::ranges::find(transaction.steps, step_.key, &RecordedStep::key);
    return first != transaction.steps.end() && (first->writes || first->is_known) &&
           (first->value == value || (first->writes && leaves(transaction, value)));
  }

  bool is_unique(const Value& value) const { return history_.times_written(step_.key, value) == 1; }
  // Nobody knows which of its writes was read.
  bool is_repeated(const Value& value) const {
    return history_.times_written(step_.key, value) > 1;
  }

  template <class Is>
  bool reads(const RecordedTransaction& transaction, Is is) const {
    return std::ranges::any_of(transaction.steps, [&](const RecordedStep& step) {
      return !step.writes && step.is_known && step.key == step_.key && is(step.value);
    });
  }
  template <class Is>
  bool is_read(Is is) const {
    return std::ranges::any_of(history_.reads(step_.key), is);
  }

  bool a_read_it() const {
    return reads(a_, [&](const Value& read) { return history_.shows(read, step_.earlier); });
  }
  bool was_aborted() const {
    return b_.outcome == OpType::fail && b_.writes(step_.key, step_.earlier) &&
           history_.times_written(step_.key, step_.earlier) == 0;
  }
  bool was_written_by_nobody() const {
    if (step_.earlier == history_.initial(step_.key)) return false;
    return std::ranges::none_of(history_.all(), [&](const auto& entry) {
      return entry.second.writes(step_.key, step_.earlier);
    });
  }

  // It is the state that was read, and b wrote the key again.
  bool read_unfinished() const {
    const auto is_state = [&](const Value& read) {
      if (!history_.lists()) return read == step_.earlier;
      const Value::List elements = read.items();
      return !elements.empty() && elements.back() == step_.earlier;
    };
    const auto wrote = std::ranges::find_if(b_.steps, [&](const RecordedStep& step) {
      return step.writes && step.key == step_.key && step.value == step_.earlier;
    });
    return &a_ != &b_ && b_.outcome != OpType::fail && is_unique(step_.earlier) &&
           reads(a_, is_state) && wrote != b_.steps.end() &&
           std::any_of(wrote + 1, b_.steps.end(), [&](const RecordedStep& step) {
             return step.writes && step.key == step_.key;
           });
  }

  // Between two reads of the key, or a write and a read, something changed that it did not do.
  bool contradicts_itself() const {
    std::optional<Value> seen;
    Value::List since;
    for (const RecordedStep& step : a_.steps) {
      if (step.key != step_.key) continue;
      if (step.writes) {
        since.push_back(step.value);
        continue;
      }
      if (!step.is_known) continue;
      if (!fits(seen, since, step.value)) return true;
      seen = step.value;
      since.clear();
    }
    return false;
  }

  bool fits(const std::optional<Value>& seen, const Value::List& since, const Value& now) const {
    if (!history_.lists()) {
      return since.empty() ? !seen || *seen == now : since.back() == now;
    }
    Value::List elements = now.items();
    if (elements.size() < since.size()) return false;
    const auto own = elements.end() - static_cast<std::ptrdiff_t>(since.size());
    if (!std::equal(own, elements.end(), since.begin())) return false;
    elements.erase(own, elements.end());
    return !seen || seen->items() == elements;
  }

  bool reads_ahead() const {
    bool has_read = false;
    for (const RecordedStep& step : a_.steps) {
      if (step.key != step_.key) continue;
      if (step.writes && step.value == step_.earlier) return has_read && is_unique(step_.earlier);
      has_read =
          has_read || (!step.writes && step.is_known && history_.shows(step.value, step_.earlier));
    }
    return false;
  }

  bool is_there_twice() const {
    return !is_repeated(step_.earlier) && reads(a_, [&](const Value& read) {
      return std::ranges::count(read.items(), step_.earlier) > 1;
    });
  }

  bool both_replaced() const {
    const auto first =
        std::ranges::find(a_.steps, step_.key, [](const RecordedStep& step) { return step.key; });
    return first != a_.steps.end() && !is_repeated(step_.earlier) &&
           writes_after_reading(a_, step_.key, first->value) &&
           writes_after_reading(b_, step_.key, first->value);
  }

  bool disagree() const {
    return reads(a_, [&](const Value& one) {
      return reads(b_, [&](const Value& other) {
        const Value::List x = one.items();
        const Value::List y = other.items();
        const std::size_t common = std::min(x.size(), y.size());
        return !std::equal(x.begin(), x.begin() + static_cast<std::ptrdiff_t>(common), y.begin());
      });
    });
  }

  // The next element that a appended is read without this one before it.
  bool is_misordered() const {
    bool is_next = false;
    for (const RecordedStep& step : a_.steps) {
      if (!step.writes || step.key != step_.key) continue;
      if (is_next) {
        return is_unique(step_.earlier) && is_unique(step.value) && is_read([&](const Value& read) {
                 return is_before(read, step.value, step_.earlier);
               });
      }
      is_next = step.value == step_.earlier;
    }
    return false;
  }

  bool rests_on_failed() const {
    return was_aborted() && std::ranges::any_of(a_.steps, [&](const RecordedStep& step) {
             return step.writes && step.key == step_.key && is_unique(step.value) &&
                    is_read([&](const Value& read) {
                      return history_.shows(read, step.value) &&
                             is_before(read, step_.earlier, step.value);
                    });
           });
  }

  const RecordedTransactions& history_;
  const RecordedTransaction& a_;
  const RecordedTransaction& b_;
  const ClaimedStep& step_;
};

// By the kinds of its steps.
std::string name_of_cycle(const std::vector<ClaimedStep>& steps) {
  const auto count = [&](std::string_view kind) {
    return std::ranges::count(steps, kind, &ClaimedStep::kind);
  };
  bool in_a_row = false;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    in_a_row |= steps[i].kind == "rw" && steps[(i + 1) % steps.size()].kind == "rw";
  }
  std::string name = count("wr") > 0 ? "G1c" : "G0";
  if (count("rw") == 1) name = "G-single-item";
  if (count("rw") > 1) name = in_a_row ? "G2-item" : "G-nonadjacent-item";
  const bool by_time =
      std::ranges::any_of(steps, [](const ClaimedStep& step) { return !step.witnesses.empty(); });
  if (count("realtime") > 0 || by_time) return name + "-realtime";
  return count("process") > 0 ? name + "-process" : name;
}

}  // namespace

bool claim_holds(const RecordedTransactions& history, const RecordedTransaction& from,
                 const RecordedTransaction& to, const TransactionAnomaly::Step& step) {
  return Claim(history, from, to, step).holds();
}

std::string fault_of_anomaly(const RecordedTransactions& history,
                             const TransactionAnomaly& anomaly) {
  std::vector<const RecordedTransaction*> transactions;
  for (const TransactionAnomaly::Transaction& named : anomaly.transactions) {
    transactions.push_back(history.find(named.invoked));
    if (transactions.back() == nullptr) return "it names an event that begins no transaction";
  }
  if (anomaly.steps.empty()) return "it has no step";
  const bool is_cycle = is_dependency(anomaly.steps.front().kind);
  for (std::size_t i = 0; i < anomaly.steps.size(); ++i) {
    const ClaimedStep& step = anomaly.steps[i];
    const std::size_t next = (i + 1) % anomaly.steps.size();
    if (is_cycle && (step.from != i || step.to != next || !is_dependency(step.kind))) {
      return "its steps do not form a cycle";
    }
    if (!claim_holds(history, *transactions[step.from], *transactions[step.to], step)) {
      return "this does not hold: " + step.why;
    }
  }
  if (is_cycle && anomaly.steps.size() != transactions.size())
    return "its steps do not form a cycle";
  const std::string name = is_cycle ? name_of_cycle(anomaly.steps) : anomaly.steps.front().kind;
  return name == anomaly.name ? "" : "it is not a " + anomaly.name + ", but a " + name;
}

}  // namespace faultline::transactions
