// Verifies a commit order: every read returns a state that its key had in this order, and none of
// the writes since then is by a transaction that the read must see.
#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "checkers/transactions/visibility_claims.hpp"

namespace faultline::transactions {
namespace {

class CommitReplay {
 public:
  CommitReplay(const RecordedTransactions& history, const MustSee& must_see)
      : history_(history), must_see_(must_see) {}

  std::string run(const std::vector<std::size_t>& order) {
    std::set<std::size_t> events;
    for (const std::size_t event : order) {
      const RecordedTransaction* next = history_.find(event);
      if (next == nullptr) return "no transaction was invoked at event " + std::to_string(event);
      std::string fault = next->outcome == OpType::fail  ? " failed"
                          : !events.insert(event).second ? " is in the order too often"
                                                         : commit(*next);
      if (!fault.empty()) return "the transaction of event " + std::to_string(event) + fault;
    }
    for (const auto& [event, transaction] : history_.all()) {
      if (transaction.outcome == OpType::ok && !events.contains(event)) {
        return "the transaction of event " + std::to_string(event) + " is missing";
      }
    }
    return "";
  }

 private:
  // Transactions are named by their places in the order.
  struct Key {
    Value::List values;                   // all that were written, in their order
    std::vector<std::size_t> writers;     // of each value
    std::map<Value, std::size_t> counts;  // by value: its place, from 1
    Value newest;                         // the last value that has a revision
  };
  struct Read {
    const Key* key;
    std::size_t count;  // of the key's writes that had happened in the state that was read
  };
  // A line is a sequence of transactions of which each follows the one before it in its process.
  struct Committed {
    const RecordedTransaction* transaction;
    std::size_t line = 0;
    std::vector<std::uint32_t> past = {};  // by line: the last place in its past, from 1
  };
  struct Client {
    std::size_t last_turn = 0;
    std::vector<std::size_t> lines;
  };

  std::string commit(const RecordedTransaction& next) {
    Client& client = clients_[next.process];
    if (must_see_.process && next.completed < client.last_turn) {
      return " had ended before an earlier one in the order began";
    }
    client.last_turn = std::max(client.last_turn, next.turn);
    committed_.push_back({&next});
    std::vector<Read> reads;
    if (std::string fault = carry_out(next, reads); !fault.empty()) return fault;
    std::set<std::size_t> seen;
    if (must_see_.later_reads) {
      for (const Read& read : reads) add_writers(read, seen);
    }
    if (must_see_.transitive) find_past(client, seen);
    for (const Read& read : reads) {
      for (std::size_t i = read.count; i < read.key->writers.size(); ++i) {
        if (must_be_seen(read.key->writers[i], seen)) return " missed a write that it had to see";
      }
      if (!must_see_.later_reads) add_writers(read, seen);
    }
    return "";
  }

  std::string carry_out(const RecordedTransaction& next, std::vector<Read>& reads) {
    std::map<Value, std::size_t> expected;  // by key: the count, by its own reads and writes
    for (const RecordedTransaction::Step& step : next.steps) {
      Key& key = keys_[step.key];
      if (step.writes) {
        const auto own = expected.try_emplace(step.key, key.values.size()).first;
        const bool has_gap = history_.lists() && own->second != key.values.size();
        if (std::string fault = write(next, step, key); !fault.empty()) return fault;
        own->second = has_gap ? SIZE_MAX : key.values.size();
      } else if (step.is_known) {
        const std::optional<std::size_t> count = count_of(step, key);
        if (!count) return " read something else";
        const bool fits = expected.try_emplace(step.key, *count).first->second == *count;
        if (must_see_.later_reads && !fits) return " did not see what it had read or written";
        reads.push_back({&key, *count});
      }
    }
    return "";
  }

  std::string write(const RecordedTransaction& next, const RecordedTransaction::Step& step,
                    Key& key) {
    key.values.push_back(step.value);
    key.writers.push_back(committed_.size() - 1);
    key.counts[step.value] = key.values.size();
    if (RecordedTransactions::left_by(next, step.key) != &step.value) return "";
    if (history_.is_older(step.key, step.value, key.newest)) {
      return " comes too late for its revision";
    }
    if (history_.has_revision(step.key, step.value)) key.newest = step.value;
    return "";
  }

  // Returns nullopt if the key never had this state, or only within another transaction.
  std::optional<std::size_t> count_of(const RecordedTransaction::Step& read, const Key& key) const {
    std::size_t count = 0;
    if (history_.lists()) {
      const Value::List elements = read.value.items();
      count = elements.size();
      if (count > key.values.size()) return std::nullopt;
      if (!std::equal(elements.begin(), elements.end(), key.values.begin())) return std::nullopt;
    } else if (const auto found = key.counts.find(read.value); found != key.counts.end()) {
      count = found->second;
    } else if (read.value != history_.initial(read.key)) {
      return std::nullopt;
    }
    if (count == 0 || count == key.writers.size()) return count;
    const std::size_t writer = key.writers[count - 1];
    const bool is_unfinished = writer == key.writers[count] && writer != committed_.size() - 1;
    return is_unfinished ? std::nullopt : std::optional(count);
  }

  void add_writers(const Read& read, std::set<std::size_t>& seen) const {
    if (read.count == 0) return;
    for (std::size_t i = history_.lists() ? 0 : read.count - 1; i < read.count; ++i) {
      seen.insert(read.key->writers[i]);
    }
  }

  // Sets the line and the past of the latest transaction, which read from those in `before`.
  void find_past(Client& client, std::set<std::size_t> before) {
    Committed& latest = committed_.back();
    latest.line = lines_.size();
    for (const std::size_t line : client.lines) {
      const auto last = std::find_if(lines_[line].rbegin(), lines_[line].rend(), [&](auto other) {
        return committed_[other].transaction->precedes_in_process(*latest.transaction);
      });
      if (last != lines_[line].rend()) before.insert(*last);
      if (last == lines_[line].rbegin()) latest.line = line;
    }
    if (latest.line == lines_.size()) {
      client.lines.push_back(latest.line);
      lines_.emplace_back();
    }
    lines_[latest.line].push_back(committed_.size() - 1);
    latest.past.resize(lines_.size());
    for (const std::size_t other : before) {
      const std::vector<std::uint32_t>& past = committed_[other].past;
      for (std::size_t i = 0; i < past.size(); ++i) {
        latest.past[i] = std::max(latest.past[i], past[i]);
      }
    }
    latest.past[latest.line] = static_cast<std::uint32_t>(committed_.size());
  }

  bool must_be_seen(std::size_t writer, const std::set<std::size_t>& seen) const {
    const Committed& latest = committed_.back();
    const Committed& other = committed_[writer];
    if (&other == &latest) return false;
    if (must_see_.transitive) return latest.past[other.line] > writer;
    return seen.contains(writer) ||
           (must_see_.process && other.transaction->precedes_in_process(*latest.transaction));
  }

  const RecordedTransactions& history_;
  const MustSee& must_see_;
  std::vector<Committed> committed_;
  std::map<Value, Key> keys_;
  std::map<Process, Client> clients_;
  std::vector<std::vector<std::size_t>> lines_;
};

}  // namespace

std::string fault_of_commit_order(const RecordedTransactions& history, const MustSee& must_see,
                                  const std::vector<std::size_t>& order) {
  return CommitReplay(history, must_see).run(order);
}

}  // namespace faultline::transactions
