#include "tests/checkers/transactions/random_transactions.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace faultline {
namespace {

using KeyValues = std::map<int, Value>;

// Clients take turns at random; each is idle, or asked and nothing has happened yet, or done but
// not told.
class RoughStore {
 public:
  RoughStore(const RandomTransactionShape& shape, Rng& rng)
      : shape_(shape), rng_(rng), clients_(static_cast<std::size_t>(shape.processes)) {
    for (std::size_t i = 0; i < clients_.size(); ++i) clients_[i].process = static_cast<int>(i);
  }

  History run() {
    int busy = 0;
    while (begun_ < shape_.transactions || busy > 0) {
      Client& client = clients_[rng_.below(clients_.size())];
      if (client.phase == Client::Phase::idle) {
        if (begun_ == shape_.transactions) continue;
        ++begun_;
        ++busy;
        invoke(client, random_transaction());
      } else if (client.phase == Client::Phase::asked) {
        take_effect(client);
      } else {
        complete(client);
        --busy;
      }
    }
    if (shape_.reads_all) read_all();
    return std::move(history_);
  }

 private:
  struct Client {
    enum class Phase { idle, asked, done };
    int process = 0;
    Phase phase = Phase::idle;
    std::size_t began = 0;  // as many states had there been
    Value::List asked;
    Value::List seen;
    std::size_t next = 0;  // of its steps, the first that has not taken effect
    OpType outcome = OpType::ok;
    bool happens = true;
    bool is_split = false;
  };

  static Value micro_op(const char* name, int key, Value value) {
    return Value::List{Value(name), Value(key), std::move(value)};
  }

  Value::List random_transaction() {
    Value::List asked;
    const auto length = rng_.between(1, shape_.longest);
    for (int i = 0; i < length; ++i) {
      const int key = static_cast<int>(rng_.between(1, shape_.keys));
      const bool writes = rng_.chance(1, 2);
      const char* write = shape_.lists ? "append" : "w";
      asked.push_back(writes ? micro_op(write, key, value_to_write()) : micro_op("r", key, {}));
    }
    return asked;
  }

  Value value_to_write() {
    if (last_value_ > 0 && has(shape_.repeated_percent)) return rng_.between(1, last_value_);
    return ++last_value_;
  }

  void record(const Client& client, OpType type, const Value::List& value) {
    Op op = invocation(Symbol::of("txn"), Value(value));
    op.process = client.process;
    op.type = type;
    history_.push_back(std::move(op));
  }

  void invoke(Client& client, Value::List asked) {
    record(client, OpType::invoke, asked);
    client.phase = Client::Phase::asked;
    client.began = states_.size();
    client.asked = client.seen = std::move(asked);
    client.next = 0;
  }

  bool has(int percent) { return rng_.below(100) < static_cast<std::uint64_t>(percent); }

  void take_effect(Client& client) {
    if (client.next == 0) decide(client);
    const std::size_t end = client.is_split ? client.next + 1 : client.seen.size();
    if (client.happens) carry_out(client, end);
    client.next = end;
    if (end == client.seen.size()) client.phase = Client::Phase::done;
  }

  void decide(Client& client) {
    client.outcome = OpType::ok;
    if (has(shape_.crashes_percent)) client.outcome = OpType::info;
    if (has(shape_.fails_percent)) client.outcome = OpType::fail;
    client.happens = client.outcome == OpType::ok ||
                     (client.outcome == OpType::info && rng_.chance(1, 2)) ||
                     has(shape_.wrong_percent);
    client.is_split = has(shape_.split_percent);
  }

  // Its steps up to this one.
  void carry_out(Client& client, std::size_t end) {
    KeyValues seen = states_.back();
    if (has(shape_.stale_percent)) {
      seen = states_[rng_.chance(1, 2) ? client.began - 1 : rng_.below(states_.size())];
    }
    KeyValues now = states_.back();
    for (std::size_t i = client.next; i < end; ++i) {
      Value& step = client.seen[i];
      const int key = static_cast<int>(step.list()[1].integer());
      if (step.list()[0].text() == "r") {
        step = micro_op("r", key, has(shape_.wrong_percent) ? wrong(seen[key]) : seen[key]);
        continue;
      }
      for (KeyValues* state : {&seen, &now}) {
        Value::List elements = (*state)[key].items();
        elements.push_back(step.list()[2]);
        (*state)[key] = shape_.lists ? Value(elements) : step.list()[2];
      }
    }
    states_.push_back(now);
  }

  Value wrong(const Value& right) {
    if (!shape_.lists) return last_value_ == 0 ? Value() : Value(rng_.between(1, last_value_));
    Value::List elements = right.items();
    if (elements.empty()) return right;
    if (rng_.chance(1, 3)) {
      rng_.shuffle(elements);
    } else {
      elements.erase(elements.begin() + static_cast<std::ptrdiff_t>(rng_.below(elements.size())));
    }
    return Value(std::move(elements));
  }

  void complete(Client& client) {
    record(client, client.outcome, client.outcome == OpType::ok ? client.seen : client.asked);
    client.phase = Client::Phase::idle;
    if (client.outcome == OpType::info) client.process += shape_.processes;
  }

  void read_all() {
    Client reader;
    reader.process = 100;
    Value::List asked;
    Value::List seen;
    for (int key = 1; key <= shape_.keys; ++key) {
      asked.push_back(micro_op("r", key, {}));
      seen.push_back(micro_op("r", key, states_.back()[key]));
    }
    record(reader, OpType::invoke, asked);
    record(reader, OpType::ok, seen);
  }

  const RandomTransactionShape& shape_;
  Rng& rng_;
  std::vector<Client> clients_;
  std::vector<KeyValues> states_ = std::vector<KeyValues>(1);
  History history_;
  int begun_ = 0;
  int last_value_ = 0;
};

// Returns the key's value after the last of its writes whose transaction is seen.
Value seen_value(const std::vector<std::pair<int, int>>& writes, const std::set<int>& seen,
                 bool lists) {
  Value::List elements;
  Value value;
  for (const auto& [transaction, written] : writes) {
    elements.emplace_back(written);
    if (seen.contains(transaction)) value = lists ? Value(elements) : Value(written);
  }
  return value;
}

}  // namespace

History random_views(const RandomTransactionShape& shape, Rng& rng) {
  History history;
  std::vector<Process> processes;
  std::map<int, std::vector<std::pair<int, int>>> writes;  // by key: transaction, value
  int last_value = 0;
  for (int t = 0; t < shape.transactions; ++t) {
    processes.push_back(static_cast<Process>(rng.between(0, shape.processes - 1)));
    std::set<int> seen{t};
    for (int other = 0; other < t; ++other) {
      const bool is_own = processes[static_cast<std::size_t>(other)] == processes.back();
      if (rng.chance(is_own ? 19 : 10, 20)) seen.insert(other);
    }
    Value::List steps;
    for (auto left = rng.between(1, shape.longest); left > 0; --left) {
      const int key = static_cast<int>(rng.between(1, shape.keys));
      if (rng.chance(1, 2)) {
        steps.emplace_back(Value::List{"r", key, seen_value(writes[key], seen, shape.lists)});
        continue;
      }
      writes[key].emplace_back(t, ++last_value);
      steps.emplace_back(Value::List{shape.lists ? "append" : "w", key, last_value});
    }
    Op op = invocation(Symbol::of("txn"), Value(std::move(steps)));
    op.process = processes.back();
    history.push_back(op);
    op.type = OpType::ok;
    history.push_back(op);
  }
  return history;
}

RandomTransactionShape random_shape(Rng& rng) {
  RandomTransactionShape shape;
  shape.lists = rng.chance(2, 3);
  shape.transactions = static_cast<int>(rng.between(1, 5));
  shape.processes = static_cast<int>(rng.between(1, 4));
  shape.keys = static_cast<int>(rng.between(1, 3));
  shape.longest = static_cast<int>(rng.between(1, 4));
  shape.crashes_percent = rng.pick(std::vector<int>{0, 0, 15, 40});
  shape.fails_percent = rng.pick(std::vector<int>{0, 0, 15});
  shape.stale_percent = rng.pick(std::vector<int>{0, 20, 50, 100});
  shape.wrong_percent = rng.pick(std::vector<int>{0, 0, 0, 0, 10});
  shape.split_percent = rng.pick(std::vector<int>{0, 0, 0, 50});
  shape.repeated_percent = rng.pick(std::vector<int>{0, 0, 30, 70});
  shape.reads_all = rng.chance(1, 2);
  return shape;
}

History random_transactions(const RandomTransactionShape& shape, Rng& rng) {
  return RoughStore(shape, rng).run();
}

void add_revisions(History& history, Rng& rng) {
  const std::int64_t disorder = rng.pick(std::vector<int>{1, 1, 4, 10});
  const std::uint64_t missing_percent = rng.pick(std::vector<int>{0, 0, 30});
  std::map<Value, std::int64_t> revisions;  // by value
  for (Op& op : history) {
    if (op.type != OpType::ok) continue;
    Value::List steps;
    std::set<Value> written;
    for (const Value& step : op.value.items()) {
      Value::List parts = step.list();
      const Value::List elements = parts[2].items();
      if (parts[0].text() != "r") written.insert(parts[1]);
      const bool is_own = parts[0].text() == "r" && written.contains(parts[1]);
      if (!elements.empty() && rng.below(100) >= missing_percent) {
        const std::int64_t revision = elements.back().integer() + rng.between(0, disorder - 1);
        const auto known = revisions.try_emplace(elements.back(), revision).first;
        parts.emplace_back(is_own ? -1 : known->second);
      }
      steps.emplace_back(std::move(parts));
    }
    op.value = Value(std::move(steps));
  }
}

}  // namespace faultline
