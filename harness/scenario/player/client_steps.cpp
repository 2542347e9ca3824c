// The part of the Player that lets clients work.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/stats.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/player/player.hpp"

namespace faultline::scenario {
namespace {

// A generator that has nothing for a node is asked again after this time.
constexpr Duration kDrawPatience = 50 * kMillisecond;
// So many of its operations in a row may be of another kind than the step needs.
constexpr int kMaxOtherOps = 20;

std::string text_of_answer(const Op& done) {
  constexpr std::size_t kMaxValue = 30;
  if (done.type != OpType::ok)
    return fmt::format("{} ({})", to_string(done.type), done.error.name());
  // A call of an API has its answer as the last of five texts.
  const bool has_answer = done.f == kApiCall && done.value.items().size() == 5 &&
                          std::ranges::all_of(done.value.list(), &Value::is_text);
  const std::string value =
      has_answer ? plain_text(done.value.list().back()) : done.value.to_string();
  return "ok " + (value.size() > kMaxValue ? value.substr(0, kMaxValue) + "..." : value);
}

std::string text_of_refusal(const std::optional<Stage::Performed>& last, Duration patience) {
  return fmt::format("it did not succeed in {} s{}", seconds_text(patience),
                     last ? "; the last answer was " + text_of_answer(last->completion) : "");
}

template <typename T>
Task<T> after_delay(Stage& stage, Duration delay, Task<T> task) {
  if (delay > 0) co_await stage.sleep(delay);
  T result = co_await std::move(task);
  co_return result;
}

}  // namespace

bool is_answered(const Op& done) {
  return done.type == OpType::ok || (done.type == OpType::fail && is_refusal_by_rule(done.error));
}

Symbol function_of(const Step& step, const Load& load) {
  static const Symbol kAdd = Symbol::of("add");
  const bool adds = step.verb == Verb::write && !load.has(f::kWrite) && load.has_keys();
  return adds ? kAdd : Symbol::of(step.verb.word());
}

Op api_call_of(const Step& step) {
  return invocation(kApiCall, Value::List{plain_text(step.get("value")), step.get("with", "{}"),
                                          plain_text(step.get("as"))});
}

bool is_literal(const Step& step, const Load& load) {
  if (verb_of(step).kind != VerbForm::Kind::operation ||
      step.verb.is_among({Verb::writes, Verb::load}))
    return false;
  return load.has(function_of(step, load)) && (step.verb != Verb::write || step.has("value"));
}

bool is_drawn(const Step& step, const Load& load) {
  return step.verb == Verb::await
             ? step.has("snapshot")
             : verb_of(step).kind == VerbForm::Kind::operation && !is_literal(step, load);
}

// If none of the nodes has clients, as behind a proxy, it returns all nodes that have some.
NodeSet Player::with_clients(NodeSet nodes) const {
  const int count = load_->layout().nodes_with_clients;
  std::erase_if(nodes, [count](NodeId node) { return node >= count; });
  if (!nodes.empty()) return nodes;
  for (NodeId node = 0; node < count; ++node) nodes.insert(node);
  return nodes;
}

NodeId Player::usual_node() const {
  const NodeSet nodes = with_clients(candidates());
  const bool has_leader = cast_.leader() && nodes.contains(cast_.leader()->node);
  return has_leader ? cast_.leader()->node : *nodes.begin();
}

// A twin can judge any read. Without one, a read of the workload `api` only asks a node to serve.
bool Player::reads_latest_writes(const Step& step) const {
  return setup_.parts.api && needs_.has_twin && step.verb == Verb::read;
}

// Returns the operations that the step has for each node. The workload draws those that are
// nullopt.
std::vector<std::optional<Op>> Player::calls_of(const Step& step) {
  if (!is_literal(step, *load_)) {
    const Value count = step.get("count", step.verb == Verb::writes ? 3 : 1);
    std::int64_t ops = count_in(count)->draw(rng_);
    // Two random calls of an API hardly ever meet, so a plain `writes: 2` stands for eight.
    if (setup_.parts.api && step.verb == Verb::writes && step.fields.size() <= 1)
      ops = std::max(ops, std::min<std::int64_t>(4 * ops, 10));
    return std::vector<std::optional<Op>>(static_cast<std::size_t>(ops));
  }
  if (setup_.parts.api && step.verb == Verb::call) return {api_call_of(step)};
  if (reads_latest_writes(step)) {
    const std::vector<Op> reads = setup_.parts.api->reads_of_latest_writes(rng_);
    if (!reads.empty()) return {reads.begin(), reads.end()};
  }
  std::vector<Value> keys{load_->has_keys() ? needs_.first_key + step.get("key", 0).integer()
                                            : Value()};
  if (!needs_.has_literals && !step.has("key") && !load_->recent_keys().empty())
    keys = load_->recent_keys();
  std::vector<std::optional<Op>> calls;
  for (const Value& key : keys)
    calls.emplace_back(invocation(function_of(step, *load_), step.get("value"), key));
  return calls;
}

Task<> Player::read_at_start(int clients_of_node) {
  const Step step{Verb::read};
  const std::optional<Op> read = calls_of(step).front();
  std::vector<Task<Outcome>> reads;
  for (const NodeId node : with_clients({})) {
    for (int i = 0; i < clients_of_node; ++i) reads.push_back(call_once(step, read, node, true));
  }
  co_await all_of(std::move(reads));
}

Task<Player::Outcome> Player::operate(const Step& step, const Roles& roles, Time begin) {
  Outcome outcome;
  if (load_ == nullptr) {
    co_await search_.await_writes(count_in(step.get("count"))->draw(rng_));
    knows_leader_ = false;
    co_return outcome;
  }
  co_await stage_.sleep(kMoment);
  if (step.verb == Verb::load) {
    load_->set_background(!is_among(plain_text(step.get("state")), "off false"));
    co_return outcome;
  }
  NodeSet via = roles.empty() ? NodeSet() : with_clients(roles.at("via").front());
  const bool is_judged = step.has("returns") || step.get("expect", "any") != Value("any");
  if (!via.empty() && !roles.at("via").front().contains(*via.begin())) {
    outcome = {!is_judged, "no client belongs to " + names_of(roles.at("via").front())};
    if (is_judged) co_return outcome;
  }
  if (!waits_for_outcome(step)) {
    outcome = co_await send(step, via);
    co_return outcome;
  }
  const std::vector<std::optional<Op>> calls = calls_of(step);
  const bool must_succeed = !step.has("expect") && !reads_latest_writes(step) &&
                            (via.empty() || step.verb == Verb::writes);
  // A write finds out by itself when the cluster serves, and shows an outage meanwhile.
  const Duration patience = patience_of(step, begin + kMoment);
  const Duration for_leader = must_succeed && !calls.front() ? 0 : patience;
  const Time deadline = step.has("within") ? stage_.now() + patience : kNever;
  // A strike beside this step keeps the nemesis busy, and may wait for these very operations.
  if (via.empty() && !stage_.is_nemesis_busy()) co_await await_leader(for_leader);
  std::vector<Task<Outcome>> tasks;
  if (must_succeed && !calls.front()) {
    tasks.push_back(is_lenient_ ? write_leniently(std::ssize(calls), via, patience)
                                : write(std::ssize(calls), via, patience, deadline));
  } else {
    if (via.empty()) via.insert(usual_node());
    // A twin could not repeat the order of many reads that time out in one instant.
    const Duration gap = reads_latest_writes(step) ? kMoment : 0;
    for (const NodeId node : via) {
      for (const std::optional<Op>& op : calls) {
        Task<Outcome> task =
            must_succeed ? call_served(step, *op) : call_once(step, op, node, &op == calls.data());
        tasks.push_back(gap == 0 ? std::move(task)
                                 : after_delay(stage_, gap * std::ssize(tasks), std::move(task)));
      }
    }
  }
  const std::vector<Outcome> outcomes = co_await all_of(std::move(tasks));
  knows_leader_ = false;
  if (stage_.now() > deadline && !must_succeed && step.get("expect") != Value("any")) {
    outcome = {false, fmt::format("it took more than {} s", seconds_text(patience))};
    co_return outcome;
  }
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    if (!outcomes[i].has_happened) co_return outcomes[i];
    // The line of the step has only the first answer of each node.
    if (i % calls.size() == 0)
      outcome.text += (outcome.text.empty() ? "" : ", ") + outcomes[i].text;
  }
  if (reads_latest_writes(step)) outcome.text = counted(outcomes.size(), "read");
  if (step.has("value") && !calls.front()) outcome.text += " (the workload chose the value)";
  co_return outcome;
}

// A read asks only for the key that was written last, since each one keeps a client busy.
Task<Player::Outcome> Player::send(const Step& step, NodeSet via) {
  std::vector<std::optional<Op>> calls = calls_of(step);
  if (calls.front() && !reads_latest_writes(step)) calls.resize(1);
  if (via.empty()) via.insert(usual_node());
  int sent = 0;
  for (const NodeId node : via) {
    for (const std::optional<Op>& op : calls) {
      const Stage::Maker make = [&](const Context& context) {
        return op ? load_->place(*op, context, {node})
                  : load_->draw(context, {node}, step.verb != Verb::read);
      };
      const bool has_begun = co_await stage_.send(make);
      if (!has_begun) break;
      ++sent;
      if (reads_latest_writes(step)) co_await stage_.sleep(kMoment);
    }
  }
  const auto wanted = std::ssize(via) * std::ssize(calls);
  const Outcome outcome{true, fmt::format("{} sent", sent)};
  if (sent < wanted && !is_lenient_ && is_judged_) {
    note(
        fmt::format("WARNING: {} has sent only {} of {} operations, since no other client was "
                    "free for them; see --concurrency",
                    label_of(step), sent, wanted));
  }
  co_return outcome;
}

// The next fault might cure a cluster that is stuck. So the step insists for long if no fault is an
// excuse, and is not skipped if that is in vain.
Task<Player::Outcome> Player::write_leniently(std::int64_t count, NodeSet via, Duration patience) {
  Outcome outcome{false, "no node reaches a majority"};
  if (!cast_.has_majority()) co_return outcome;
  const bool insists = must_serve() && via.empty();
  outcome = co_await write(count, via, insists ? 3 * setup_.plan.recovery_bound : patience);
  has_missed_ |= insists && !outcome.has_happened;
  co_return outcome;
}

Task<Player::Outcome> Player::write(std::int64_t count, NodeSet via, Duration patience,
                                    Time deadline) {
  Outcome outcome{true, fmt::format("{} acknowledged", count)};
  const std::optional<Op> drawn;
  for (; count > 0 && outcome.has_happened; --count) {
    const Called last = co_await insist(drawn, via, patience);
    if (!last || last->completion.type != OpType::ok || !load_->is_change(last->invocation))
      outcome = {false, text_of_refusal(last, patience)};
    if (outcome.has_happened && stage_.now() > deadline)
      outcome = {false, fmt::format("it took more than {} s", seconds_text(patience))};
  }
  co_return outcome;
}

// Calls `op`, or else draws changes, until one succeeds. Returns the last call. Without `via` it
// tries the leader and the other nodes in turn. It tries even those that are cut off if only their
// clients may write, or if the cluster is stuck: an outage counts only if it hits every node.
Task<Player::Called> Player::insist(std::optional<Op> op, NodeSet via, Duration patience) {
  const Time begin = stage_.now();
  Called last;
  for (int tries = 0, other_ops = 0; tries == 0 || stage_.now() < begin + patience; ++tries) {
    const Duration waited = stage_.now() - begin;
    const bool is_stuck = (!op || op->f != f::kRead) && waited > setup_.plan.recovery_bound;
    const bool asks_all = is_stuck || (!op && other_ops > kMaxOtherOps);
    NodeSet nodes = via.empty() ? with_clients(asks_all ? NodeSet() : candidates()) : via;
    if (op && !is_stuck) nodes = {rng_.pick(std::vector(nodes.begin(), nodes.end()))};
    if (is_stuck) {
      nodes = {*std::next(nodes.begin(), tries % std::ssize(nodes))};
    } else if (via.empty() && tries % 2 == 0) {
      nodes = {usual_node()};
    }
    const Stage::Maker make = [&](const Context& context) {
      return op ? load_->place(*op, context, nodes) : load_->draw(context, nodes, true);
    };
    const Called called = co_await stage_.call(make, kDrawPatience);
    if (called) last = called;
    // This attempt may take effect after any later write, and so spoil an expected result.
    if (called && called->completion.type == OpType::info && op && op->f != f::kRead &&
        needs_.expects_results)
      break;
    if (called && !is_answered(called->completion)) {
      co_await stage_.sleep(std::clamp(waited / 4, 10 * kMillisecond, kSecond / 2));
      knows_leader_ = false;
      if (via.empty() && tries % 2 == 1 && !stage_.is_nemesis_busy()) co_await await_leader(0);
    } else if (called && called->completion.type == OpType::ok &&
               (op || load_->is_change(called->invocation))) {
      break;
    } else if (++other_ops > kMaxOtherOps) {
      co_await stage_.sleep(waited / 50);
    }
  }
  co_return last;
}

// Most checkers take a value for one operation. So only reads and the writes of a linearizable
// register are repeated.
bool Player::may_repeat(Symbol function) const {
  const TestPlan& plan = setup_.plan;
  return function == f::kRead ||
         (function == f::kWrite && plan.consistency == TestPlan().consistency &&
          is_among(plan.workload, "register rw-register"));
}

// Before an operation that cannot be repeated, reads find a node that serves.
Task<Player::Outcome> Player::call_served(const Step& step, Op op) {
  const bool is_repeated = may_repeat(op.f);
  NodeSet via;
  Called last;
  if (is_repeated || (!is_served_ && load_->has(f::kRead))) {
    const std::optional<Op> first = is_repeated ? op : invocation(f::kRead, {}, op.key);
    last = co_await insist(first, via, patience_);
  }
  Outcome outcome{false, text_of_refusal(last, patience_)};
  if (last && last->completion.type == OpType::info)
    outcome.text = "the last answer was " + text_of_answer(last->completion);
  if (!is_repeated) {
    via.insert(usual_node());
    const Stage::Maker make = [&](const Context& context) {
      return load_->place(op, context, via);
    };
    last = co_await stage_.call(make, patience_);
    if (last) outcome.text = "the answer was " + text_of_answer(last->completion);
  }
  if (last && is_answered(last->completion)) outcome = co_await conclude(step, *last);
  co_return outcome;
}

// In place of a read, any operation of the workload will do.
Task<Player::Outcome> Player::call_once(const Step& step, std::optional<Op> op, NodeId via,
                                        bool is_first) {
  const NodeSet nodes{via};
  const bool wants_change = !op && step.verb != Verb::read;
  // A node has had its chance once it has kept the first reads waiting in vain. The others would
  // only idle through one time-out after another.
  const bool may_leave_out = setup_.plan.lean && op && !is_first && step.verb == Verb::read &&
                             !step.has("returns") && !step.has("expect");
  const auto is_in_vain = [&, begin = stage_.now()] {
    return may_leave_out && stage_.now() - begin >= kSecond && unanswering_.contains(via);
  };
  const Stage::Maker make = [&](const Context& context) -> std::optional<Op> {
    if (is_in_vain()) return std::nullopt;
    return op ? load_->place(*op, context, nodes) : load_->draw(context, nodes, wants_change);
  };
  Outcome outcome{false, "no client of " + node_name(via) + " was free for such an operation"};
  const Time deadline = stage_.now() + patience_of(step, stage_.now());
  for (int other_ops = 0; other_ops < kMaxOtherOps && stage_.now() <= deadline;) {
    const Called called = co_await stage_.call(make, kDrawPatience);
    if (!called && is_in_vain()) co_return Outcome();
    if (!called) continue;
    // Some workloads let only certain clients write. Their other operations are attempts, too.
    const bool is_last = ++other_ops == kMaxOtherOps || !is_answered(called->completion);
    if (wants_change && !load_->is_change(called->invocation) &&
        !(is_last && step.get("expect", "any") == Value("any")))
      continue;
    outcome = co_await conclude(step, *called);
    break;
  }
  co_return outcome;
}

Task<Player::Outcome> Player::conclude(const Step& step, Stage::Performed done) {
  const Op& asked = done.invocation;
  if (step.has("returns") || step.get("expect", "any") != Value("any")) {
    Value::List parts{label_of(step), asked.process, asked.time, step.get("expect", "ok")};
    if (step.has("returns")) parts.push_back(step.get("returns"));
    const Op op = invocation(kExpectOutcome, parts);
    co_await record_expectation(step, op);
  }
  Outcome outcome;
  outcome.text =
      node_name(load_->layout().node_of(asked.process)) + " " + text_of_answer(done.completion);
  co_return outcome;
}

}  // namespace faultline::scenario
