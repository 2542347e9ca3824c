// Drains against brute force: each is a chain of dequeues, of which every order is tried.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/drained_queue.hpp"
#include "checkers/models/models.hpp"
#include "checkers/restate.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/naive.hpp"

namespace faultline::drains_property_test {
namespace {

struct DrainStep {
  Op invoked;
  Op returned;
};

// An op and what it consists of. Of a crashed one the step may be left out.
struct DrainChain {
  std::size_t from = 0;
  std::size_t to = SIZE_MAX;
  std::vector<DrainStep> steps;
};

std::vector<DrainChain> chains_of(const std::string& model, const History& history) {
  const Symbol rest = model == "at-least-once-queue" ? kDrain : f::kDequeue;
  std::vector<DrainChain> chains;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history[i].type != OpType::invoke) continue;
    std::size_t end = i + 1;
    while (end < history.size() && history[end].process != history[i].process) ++end;
    const bool crashed = end == history.size() || history[end].type == OpType::info;
    DrainChain& chain = chains.emplace_back(DrainChain{i, crashed ? SIZE_MAX : end, {}});
    const Op& op = history[i];
    if (op.f != kDrain) {
      chain.steps.push_back({op, crashed ? completion(op, OpType::info) : history[end]});
      continue;
    }
    for (const Value& item : history[end].value.items()) {
      Op taken = completion(invocation(f::kDequeue), OpType::ok);
      taken.value = item;
      chain.steps.push_back({invocation(f::kDequeue), taken});
    }
    chain.steps.push_back({invocation(rest), completion(invocation(rest), OpType::ok)});
  }
  return chains;
}

class DrainOrders {
 public:
  DrainOrders(const std::string& model, const History& history)
      : model_(model), chains_(chains_of(model, history)) {}

  bool any_fits() { return fits(std::vector<std::size_t>(chains_.size()), first()); }

 private:
  naive::State first() const { return naive::initial_state(model_); }

  bool fits(const std::vector<std::size_t>& done, const naive::State& state) {
    if (!seen_.insert({done, state}).second) return false;
    std::size_t ends = SIZE_MAX;  // the next return that must be met
    for (std::size_t i = 0; i < chains_.size(); ++i) {
      if (done[i] < chains_[i].steps.size()) ends = std::min(ends, chains_[i].to);
    }
    if (ends == SIZE_MAX) return true;
    for (std::size_t i = 0; i < chains_.size(); ++i) {
      const DrainChain& chain = chains_[i];
      if (done[i] == chain.steps.size() || chain.from > ends) continue;
      const DrainStep& step = chain.steps[done[i]];
      std::vector<std::size_t> next = done;
      ++next[i];
      const naive::Attempt attempt{chain.from, &step.invoked, &step.returned, chain.to};
      for (const naive::State& after : naive::successors(model_, attempt, state)) {
        if (fits(next, after)) return true;
      }
    }
    return false;
  }

  const std::string model_;
  const std::vector<DrainChain> chains_;
  std::set<std::pair<std::vector<std::size_t>, naive::State>> seen_;
};

struct DrainingClient {
  Process process = 0;
  Op op;
  int left = 0;  // 0: idle; steps until it returns
  Value::List taken;
};

enum class Takers : std::uint8_t { one, any, all_in_the_end };

// A queue that works, but for what its clients get wrong now and then.
class DrainingClients {
 public:
  DrainingClients(std::string model, Takers takers, Rng& rng)
      : model_(std::move(model)), takers_(takers), rng_(rng) {}

  History run() {
    for (int ops = takers_ == Takers::all_in_the_end ? 5 : 7; ops > 0 || any_busy();) {
      DrainingClient& client = clients_[rng_.below(clients_.size())];
      if (client.left > 0) {
        go_on(client);
      } else if (ops-- > 0) {
        begin(client, next_op(client));
      }
    }
    if (takers_ != Takers::all_in_the_end) return history_;
    for (DrainingClient& client : clients_) begin(client, invocation(kDrain));
    while (any_busy()) {
      DrainingClient& client = clients_[rng_.below(clients_.size())];
      if (client.left > 0) go_on(client);
    }
    return history_;
  }

 private:
  bool any_busy() const {
    return std::any_of(clients_.begin(), clients_.end(), [](const auto& c) { return c.left > 0; });
  }

  Op next_op(const DrainingClient& client) {
    const bool takes = takers_ == Takers::one   ? client.process == 0
                       : takers_ == Takers::any ? rng_.chance(1, 2)
                                                : false;
    if (takes) return invocation(rng_.chance(2, 3) ? kDrain : f::kDequeue);
    // The smallest is not always the oldest; and some are there twice.
    return invocation(f::kEnqueue, item_++ * 5 % (takers_ == Takers::any ? 3 : 8));
  }

  void begin(DrainingClient& client, Op op) {
    op.process = client.process;
    client.op = op;
    client.taken.clear();
    client.left = 3;
    history_.push_back(std::move(op));
  }

  void go_on(DrainingClient& client) {
    if (--client.left == 0) return end(client);
    if (client.left == 1) return;
    if (client.op.f == f::kEnqueue) {
      queue_.push_back(client.op.value);
    } else if (!queue_.empty()) {
      client.taken.push_back(take());
      if (client.op.f == kDrain) client.left = 3;
    }
  }

  Value take() {
    std::size_t at = 0;
    if (model_ == "bag") at = rng_.below(queue_.size());
    if (model_ == "priority-queue") {
      const auto least = std::min_element(queue_.begin(), queue_.end());
      at = static_cast<std::size_t>(least - queue_.begin());
    }
    const Value taken = queue_[at];
    queue_.erase(queue_.begin() + static_cast<std::ptrdiff_t>(at));
    return taken;
  }

  void end(DrainingClient& client) {
    Op done = completion(client.op, OpType::ok);
    Value::List& taken = client.taken;
    if (takers_ == Takers::any && client.op.f != kDrain && rng_.chance(1, 8)) {
      done.type = OpType::info;
      client.process += 3;
    } else if (client.op.f == kDrain) {
      if (taken.size() > 1 && rng_.chance(1, 4)) std::swap(taken.front(), taken.back());
      if (!taken.empty() && rng_.chance(1, 6)) taken.pop_back();
      done.value = Value(taken);
    } else if (client.op.f == f::kDequeue) {
      done.value = taken.empty() ? Value() : taken.front();
    }
    history_.push_back(std::move(done));
  }

  const std::string model_;
  const Takers takers_;
  Rng& rng_;
  std::vector<DrainingClient> clients_{{0}, {1}, {2}};
  Value::List queue_;
  History history_;
  std::int64_t item_ = 0;
};

Verdict judge_restated(const std::string& name, History history) {
  const Model& model = *find_model(name);
  std::vector<std::uint32_t> lines;
  restate(history, lines, model);
  return checked(*make_drained_queue(model, *model.parse_initial(model.default_initial)), history)
      .verdict;
}

std::string drains_as_text(const History& history) {
  std::string text;
  for (const Op& op : history) text += to_string(op) + "\n";
  return text;
}

class DrainsProperty : public testing::TestWithParam<const char*> {};

TEST_P(DrainsProperty, OfOneClientOrAllInTheEndAreJudgedAsAllTheirOrdersAre) {
  const std::string model = GetParam();
  Rng rng(51);
  int valid = 0;
  int invalid = 0;
  for (int i = 0; i < 4000; ++i) {
    const Takers takers = i % 2 == 0 ? Takers::one : Takers::all_in_the_end;
    const History history = DrainingClients(model, takers, rng).run();
    const bool fits = DrainOrders(model, history).any_fits();
    (fits ? valid : invalid) += 1;
    ASSERT_EQ(judge_restated(model, history), fits ? Verdict::valid : Verdict::invalid)
        << i << "\n"
        << drains_as_text(history);
  }
  EXPECT_GT(valid, 300);
  EXPECT_GT(invalid, 200);
}

TEST_P(DrainsProperty, AmongOtherTakersAreJudgedAsAllTheirOrdersAre) {
  const std::string model = GetParam();
  Rng rng(52);
  int invalid = 0;
  for (int i = 0; i < 3000; ++i) {
    const History history = DrainingClients(model, Takers::any, rng).run();
    const bool fits = DrainOrders(model, history).any_fits();
    invalid += fits ? 0 : 1;
    ASSERT_EQ(judge_restated(model, history), fits ? Verdict::valid : Verdict::invalid)
        << i << "\n"
        << drains_as_text(history);
  }
  EXPECT_GT(invalid, 200);
}

INSTANTIATE_TEST_SUITE_P(Models, DrainsProperty,
                         testing::Values("bag", "fifo-queue", "priority-queue",
                                         "at-least-once-queue"),
                         [](const auto& info) {
                           std::string name = info.param;
                           std::erase(name, '-');
                           return name;
                         });

}  // namespace
}  // namespace faultline::drains_property_test
