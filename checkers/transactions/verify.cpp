#include "checkers/transactions/verify.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/transactions/claims.hpp"
#include "checkers/transactions/every_order.hpp"
#include "checkers/transactions/recorded.hpp"
#include "checkers/transactions/visibility_claims.hpp"

namespace faultline::transactions {
namespace {

using Part = Evidence::Part;

// The levels that an order, or the lack of one, can show. "no-order-process" is named after what it
// lacks, "strong-session-serializable" after what it has.
std::optional<Promised> promised_by(std::string_view name) {
  using Order = Promised::Order;
  Promised promised;
  const bool is_lack = name.starts_with("no-");
  if (name == "repeatable-read" || name.ends_with("serializable") || name.starts_with("no-order")) {
    promised.order = Order::serial;
  } else if (name.ends_with("snapshot-isolation") || name.starts_with("no-snapshots")) {
    promised.order = Order::snapshots;
  } else if (name.starts_with("no-view")) {
    promised.order = Order::view;
  } else {
    return std::nullopt;
  }
  promised.processes = is_lack ? name.ends_with("-process") : name.starts_with("strong-session-");
  promised.real_time =
      is_lack ? name.ends_with("-realtime")
              : !promised.processes && (name.starts_with("strong-") || name.starts_with("strict-"));
  return promised;
}

// Carries out the transactions of an order, one after the other; or each when it begins, and what
// it wrote when it ends.
class Replay {
 public:
  Replay(const RecordedTransactions& history, const Promised& promised)
      : history_(history), promised_(promised) {}

  // Returns what is wrong with the order, or an empty text.
  std::string run(const std::vector<std::size_t>& order) {
    for (const std::size_t invoked : order) {
      const RecordedTransaction* next = history_.find(invoked);
      const std::string name = "the transaction of event " + std::to_string(invoked);
      if (next == nullptr) return "no transaction was invoked at event " + std::to_string(invoked);
      if (next->outcome == OpType::fail) return name + " failed";
      std::string fault;
      if (const auto open = open_.find(invoked); open != open_.end()) {
        fault = end(*next, open->second);
        open_.erase(open);
      } else if (!placed_.insert(invoked).second) {
        fault = " is in the order too often";
      } else {
        Open begun;
        fault = begin(*next, begun);
        if (promised_.order == Promised::Order::snapshots) {
          open_.emplace(invoked, std::move(begun));
        } else if (fault.empty()) {
          fault = end(*next, begun);
        }
      }
      if (!fault.empty()) return name + fault;
      ++now_;
    }
    return what_is_missing();
  }

 private:
  struct Open {
    std::size_t since = 0;
    std::map<Value, Value> state;  // as it sees the keys that it uses
  };
  struct Key {
    Value value;
    std::size_t written_at = 0;
    Value newest;  // what was written last and has a revision
  };

  std::string begin(const RecordedTransaction& next, Open& begun) {
    begun.since = now_;
    for (const RecordedTransaction::Step& step : next.steps) {
      const auto committed = keys_.find(step.key);
      const Value& before =
          committed == keys_.end() ? history_.initial(step.key) : committed->second.value;
      Value& now = begun.state.try_emplace(step.key, before).first->second;
      if (!step.writes) {
        const bool is_empty = now.items().empty() && step.value.items().empty();
        if (step.is_known && now != step.value && !is_empty) return " read something else";
      } else if (history_.lists()) {
        Value::List elements = now.items();
        elements.push_back(step.value);
        now = Value(std::move(elements));
      } else {
        now = step.value;
      }
    }
    last_begun_ = std::max(last_begun_, next.invoked);
    last_begun_of_[next.process] = std::max(last_begun_of_[next.process], next.turn);
    return "";
  }

  std::string end(const RecordedTransaction& next, const Open& begun) {
    const bool counts = promised_.real_time || promised_.processes;
    const std::size_t last =
        std::max(promised_.real_time ? last_begun_ : 0, last_begun_of_[next.process]);
    if (counts && next.completed < last)
      return " had ended before an earlier one in the order began";
    for (const RecordedTransaction::Step& step : next.steps) {
      if (!step.writes) continue;
      Key& key = keys_[step.key];
      if (key.written_at > begun.since) return " wrote what had been written since it began";
    }
    for (const RecordedTransaction::Step& step : next.steps) {
      if (!step.writes) continue;
      const Value& left = *RecordedTransactions::left_by(next, step.key);
      Key& key = keys_[step.key];
      if (history_.is_older(step.key, left, key.newest)) return " comes too late for its revision";
      key.value = begun.state.at(step.key);
      key.written_at = now_;
      if (history_.has_revision(step.key, left)) key.newest = left;
    }
    return "";
  }

  std::string what_is_missing() const {
    if (!open_.empty()) return "a transaction begins in the order, but does not end";
    for (const auto& [invoked, transaction] : history_.all()) {
      if (transaction.outcome == OpType::ok && !placed_.contains(invoked)) {
        return "the transaction of event " + std::to_string(invoked) + " is missing";
      }
    }
    return "";
  }

  const RecordedTransactions& history_;
  const Promised promised_;
  std::map<Value, Key> keys_;
  std::map<std::size_t, Open> open_;  // transactions that have begun and not ended
  std::set<std::size_t> placed_;
  std::size_t last_begun_ = 0;
  std::map<Process, std::size_t> last_begun_of_;
  std::size_t now_ = 1;
};

std::string fault_of_order(const RecordedTransactions& history, const Part& part) {
  if (const auto seen = must_see_by(part.level)) {
    return fault_of_commit_order(history, *seen, part.linearization);
  }
  const auto promised = promised_by(part.level.empty() ? "strict-serializable" : part.level);
  if (!promised) return "no order shows the level " + part.level;
  return Replay(history, *promised).run(part.linearization);
}

// Tries every order of the transactions: the proof holds if none explains what they read.
void verify_lack(const RecordedTransactions& history, const TransactionAnomaly& anomaly,
                 const Promised& promised, Verification& verification) {
  std::set<const RecordedTransaction*> transactions;
  for (const TransactionAnomaly::Transaction& named : anomaly.transactions) {
    const RecordedTransaction* found = history.find(named.invoked);
    if (found == nullptr || !history.is_committed(*found)) {
      verification.what = "it names an event that begins no committed transaction";
      return;
    }
    transactions.insert(found);
  }
  const Explained explained =
      explain_by_any_order(history, {transactions.begin(), transactions.end()}, promised);
  if (explained == Explained::yes) verification.what = "an order explains these transactions";
  if (explained == Explained::too_many) verification.what = "it is too large to try every order";
  verification.proof = explained == Explained::no         ? Proof::holds
                       : explained == Explained::too_many ? Proof::missing
                                                          : Proof::fails;
}

Verification verify_part(const RecordedTransactions& history, const Part& part) {
  Verification verification{part.key, part.verdict, Proof::missing, 0, part.reason};
  if (part.verdict == Verdict::valid) {
    verification.ops = part.linearization.size();
    verification.what = fault_of_order(history, part);
  } else if (part.verdict == Verdict::invalid && part.anomaly) {
    verification.ops = part.anomaly->transactions.size();
    verification.proof = Proof::fails;
    const auto promised = promised_by(part.anomaly->name);
    if (promised) {
      verify_lack(history, *part.anomaly, *promised, verification);
      return verification;
    }
    const auto seen = must_see_by(part.anomaly->name);
    verification.what = seen ? fault_of_oversights(history, *seen, *part.anomaly)
                             : fault_of_anomaly(history, *part.anomaly);
  } else {
    return verification;
  }
  verification.proof = verification.what.empty() ? Proof::holds : Proof::fails;
  return verification;
}

}  // namespace

std::vector<Verification> verify_transactions(const History& history, const Evidence& evidence,
                                              const std::map<Process, Process>& clients) {
  const RecordedTransactions recorded(history, evidence.model == "list-append", evidence.initial,
                                      clients);
  std::vector<Verification> all;
  for (const Part& part : evidence.parts) all.push_back(verify_part(recorded, part));
  return all;
}

}  // namespace faultline::transactions
