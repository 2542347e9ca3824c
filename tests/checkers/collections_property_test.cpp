// The checkers of sets, counters and queues against the slow truth: small random histories of a
// really atomic object, many of them then made wrong.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/counter.hpp"
#include "checkers/models/models.hpp"
#include "checkers/queue.hpp"
#include "checkers/set.hpp"
#include "checkers/verify.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/naive.hpp"
#include "tests/checkers/settings.hpp"

namespace faultline {
namespace {

constexpr std::uint64_t kHistoriesOfACollection = 6'000;

// An object whose state is a list: its elements, or its sum.
struct AtomicObject {
  Symbol change;  // add or enqueue
  Symbol look;    // read or dequeue
  bool counter = false;
  std::vector<std::int64_t> state = {};

  void take_effect(Op& op) {
    op.type = OpType::ok;
    if (op.f == change) {
      if (counter) state = {(state.empty() ? 0 : state.front()) + op.value.integer()};
      if (!counter) state.push_back(op.value.integer());
    } else if (look == f::kDequeue) {
      if (state.empty()) {
        op.type = OpType::fail;
        op.error = kEmpty;
        return;
      }
      op.value = Value(state.front());
      state.erase(state.begin());
    } else if (counter) {
      op.value = Value(state.empty() ? 0 : state.front());
    } else {
      op.value = Value(Value::List(state.begin(), state.end()));
    }
  }
};

// Three clients that invoke, take effect and return in turn. An op in seven crashes, before or
// after its effect; an element in twenty is not added.
History atomic_history(AtomicObject object, int ops, Rng& rng) {
  struct Client {
    Process process;
    int phase = 0;  // idle, invoked, done
    Op op = {};
  };
  std::vector<Client> clients{{0}, {1}, {2}};
  History history;
  std::int64_t element = 0;
  for (int begun = 0; begun < ops || std::ranges::any_of(clients, &Client::phase);) {
    Client& client = clients[rng.below(clients.size())];
    if (client.phase == 0) {
      if (begun++ >= ops) continue;
      const bool changes = rng.chance(1, 2);
      client.op = invocation(changes ? object.change : object.look);
      if (changes) client.op.value = object.counter ? Value(rng.between(-2, 3)) : Value(++element);
      client.op.process = client.process;
      history.push_back(client.op);
      client.phase = 1;
    } else if (client.phase == 1) {
      const std::uint64_t fate = rng.below(20);
      client.phase = 2;
      if (fate == 0) {
        client.op.type = OpType::fail;
        continue;
      }
      const Op invoked = client.op;
      if (fate != 1) object.take_effect(client.op);
      if (fate > 3) continue;
      client.op = completion(invoked, OpType::info, kTimeout);
    } else {
      history.push_back(client.op);
      if (client.op.type == OpType::info) client.process += 3;
      client.phase = 0;
    }
  }
  return history;
}

// What a read or a dequeue returned becomes something else.
void make_wrong(History& history, Rng& rng) {
  std::vector<Op*> looks;
  for (Op& op : history) {
    if (op.type == OpType::ok && (op.f == f::kRead || op.f == f::kDequeue)) looks.push_back(&op);
  }
  if (looks.empty()) return;
  Op& op = *rng.pick(looks);
  if (op.value.is_integer()) {
    op.value = Value(op.value.integer() + rng.between(-2, 2));
    return;
  }
  Value::List all = op.value.items();
  if (!all.empty() && rng.chance(3, 4)) {
    all.erase(all.begin() + static_cast<std::ptrdiff_t>(rng.below(all.size())));
  } else {
    const Value other(rng.between(1, 5));
    if (std::ranges::find(all, other) == all.end()) all.push_back(other);
  }
  op.value = Value(std::move(all));
}

// Whether an acknowledged element was never looked for after that, by the definition.
bool nobody_looked(const History& history) {
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history[i].f != f::kAdd || history[i].type != OpType::ok) continue;
    // It was known from its add's return on, or from that of a read that has it.
    std::size_t known = i;
    for (std::size_t at = 0; at < known; ++at) {
      if (history[at].f != f::kRead || history[at].type != OpType::ok) continue;
      if (std::ranges::count(history[at].value.items(), history[i].value) > 0) known = at;
    }
    bool looked = false;
    for (std::size_t from = known; from < history.size(); ++from) {
      if (history[from].f != f::kRead || history[from].type != OpType::invoke) continue;
      const Op* read = completion_of(history, from);
      looked = looked || (read != nullptr && read->type == OpType::ok);
    }
    if (!looked) return true;
  }
  return false;
}

TEST(CollectionsProperty, SetFullAgreesWithTheSlowTruth) {
  Rng rng(seed());
  std::uint64_t invalid = 0;
  const std::uint64_t count = histories_per_model(kHistoriesOfACollection);
  for (std::uint64_t i = 0; i < count; ++i) {
    const int ops = static_cast<int>(rng.between(2, 9));
    History history = atomic_history({f::kAdd, f::kRead}, ops, rng);
    if (rng.chance(2, 3)) make_wrong(history, rng);
    const Report report = checked(*make_set(), history);
    const bool linearizable = naive::linearizable("set", history, history.size());
    const bool is_tested =
        std::ranges::count(history, f::kAdd, &Op::f) > 0 && !nobody_looked(history);
    ASSERT_EQ(report.verdict, expected_verdict(linearizable, is_tested))
        << "history " << i << " of seed " << seed() << ": " << report.reason << "\n"
        << print(history);
    invalid += linearizable ? 0 : 1;
    if (report.verdict == Verdict::unknown) continue;
    const auto verified = verify(history, *find_model("set"), *report.evidence);
    ASSERT_TRUE(verified && !verified->empty());
    ASSERT_EQ(verified->front().proof, Proof::holds) << verified->front().what << print(history);
  }
  EXPECT_GT(invalid, count / 10);
  EXPECT_LT(invalid, count * 9 / 10);
}

TEST(CollectionsProperty, CounterAgreesWithTheSlowTruth) {
  Rng rng(seed());
  std::uint64_t invalid = 0;
  std::uint64_t out_of_bounds = 0;
  const std::uint64_t count = histories_per_model(kHistoriesOfACollection / 3);
  for (std::uint64_t i = 0; i < count; ++i) {
    History history = atomic_history({f::kAdd, f::kRead, true}, 8, rng);
    if (rng.chance(2, 3)) make_wrong(history, rng);
    const Report report = checked(*make_counter(), history);
    const bool linearizable = naive::linearizable("counter", history, history.size());
    ASSERT_EQ(report.verdict, expected_verdict(linearizable, any_succeeded(history, "read")))
        << "history " << i << " of seed " << seed() << ": " << report.reason << "\n"
        << print(history);
    invalid += linearizable ? 0 : 1;
    out_of_bounds += report.reason.find("was possible") == std::string::npos ? 0 : 1;
  }
  EXPECT_GT(invalid, count / 10);
  EXPECT_GT(out_of_bounds, invalid / 3) << "they find most wrong reads";
}

// The truth: there is an order in which a bag does the same and is empty in the end. What found it
// empty before that does not count.
History with_empties_as_results(History history) {
  for (Op& op : history) {
    if (op.error == kEmpty) op.type = OpType::ok;
  }
  return history;
}

// Some dequeues that had no effect now claim that the queue was empty.
TEST(CollectionsProperty, EmptyQueuesAgreeWithTheSlowTruth) {
  Rng rng(seed());
  std::uint64_t invalid = 0;
  const std::uint64_t count = histories_per_model(kHistoriesOfACollection);
  for (std::uint64_t i = 0; i < count; ++i) {
    History history = atomic_history({f::kEnqueue, f::kDequeue}, 8, rng);
    for (Op& op : history) {
      if (op.f == f::kDequeue && op.type == OpType::fail) op.error = kEmpty;
    }
    const bool is_accused = checked(*make_queue(), history).verdict == Verdict::invalid;
    // After an unknown outcome the checker allows more than a bag does, such as a redelivery.
    if (!is_accused && std::ranges::count(history, OpType::info, &Op::type) > 0) continue;
    ASSERT_NE(is_accused,
              naive::linearizable("bag", with_empties_as_results(history), history.size()))
        << "history " << i << " of seed " << seed() << "\n"
        << print(history);
    invalid += is_accused ? 1 : 0;
  }
  EXPECT_GT(invalid, count / 100);
}

TEST(CollectionsProperty, QueueAgreesWithTheSlowTruth) {
  Rng rng(seed());
  std::uint64_t invalid = 0;
  const std::uint64_t count = histories_per_model(kHistoriesOfACollection);
  for (std::uint64_t i = 0; i < count; ++i) {
    History history = atomic_history({f::kEnqueue, f::kDequeue}, 8, rng);
    Op healed = invocation(f::kHealed);
    healed.process = kNemesis;
    Op drain = invocation(f::kDequeue);
    drain.process = 100;
    // What is left comes out; now and then something is forgotten, or comes again.
    std::vector<Value> left;
    for (const Op& op : history) {
      if (op.f == f::kEnqueue && op.type == OpType::ok) left.push_back(op.value);
      if (op.f == f::kDequeue && op.type == OpType::ok) std::erase(left, op.value);
    }
    if (!left.empty() && rng.chance(1, 2)) left.pop_back();
    if (rng.chance(1, 4)) left.emplace_back(1);
    for (const Value& value : left) {
      history.push_back(drain);
      history.push_back(completion(drain, OpType::ok));
      history.back().value = value;
    }
    History truth = history;
    truth.push_back(drain);
    truth.push_back(completion(drain, OpType::ok));
    history.insert(history.end(), {healed, completion(healed, OpType::info), drain,
                                   completion(drain, OpType::fail, kEmpty)});
    const Report report = checked(*make_queue(), history);
    const bool possible = naive::linearizable("bag", truth, truth.size());
    ASSERT_EQ(report.verdict, expected_verdict(possible, any_succeeded(history, "enqueue")))
        << "history " << i << " of seed " << seed() << ": " << report.reason << "\n"
        << print(history);
    invalid += possible ? 0 : 1;
  }
  EXPECT_GT(invalid, count / 10);
  EXPECT_LT(invalid, count * 9 / 10);
}

}  // namespace
}  // namespace faultline
