#include "harness/run/traps.hpp"

#include <sstream>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/tools/all_of.hpp"

namespace faultline {

Result<Strike> parse_first_strike(const std::string& text, int nodes) {
  std::istringstream words(text);
  std::string fault;
  std::string node;
  std::string point;
  std::int64_t count = 0;
  std::getline(words >> fault >> node >> count >> std::ws, point);
  const NodeId id = node_named(node).value_or(-1);
  if (!fault.starts_with("kill-") || id < 0 || id >= nodes || point.empty())
    return Error{"expected a kill, a node, a count and a point, as in 'kill-after n1 1 write log'"};
  return Strike::parse(Value::List{fault, point, node, count});
}

Traps::Traps(const TestPlan& plan, Parts& parts, std::function<void(const Op&)> record,
             std::function<void(std::exception_ptr)> fail)
    : plan_(plan),
      parts_(parts),
      power_(dynamic_cast<PointPower*>(parts.environment->powers().processes)),
      record_(std::move(record)),
      fail_(std::move(fail)) {}

Task<Result<void>> Traps::start_target() {
  executor_ = co_await asio::this_coro::executor;
  NodeId node = 0;
  if (!plan_.first_strike.empty()) {
    const Strike asked = require<UsageError>(parse_first_strike(plan_.first_strike, plan_.nodes));
    node = *node_named(asked.node);
    detail::start(executor_, guard(strike_at_start(asked)));
  }
  Result<void> started = co_await parts_.target->start(*parts_.environment);
  remove();
  if (started || !has_struck_) co_return started;
  std::string trouble = parts_.environment->powers().launching->death(node);
  const std::unique_ptr<ReadinessPower> readiness = parts_.target->readiness(*parts_.environment);
  if (trouble.empty() && readiness) trouble = co_await readiness->why_not_ready(node);
  if (!trouble.empty()) started = {};
  co_return started;
}

void Traps::see(const Op& op) {
  if (op.f == kSetTrap && op.type != OpType::invoke && op.error.empty())
    detail::start(executor_, guard(strike_beside()));
}

void Traps::remove() {
  if (is_waiting_) power_->cancel_trap();
}

Task<> Traps::guard(Task<> wait) {
  is_waiting_ = true;
  try {
    co_await std::move(wait);
  } catch (...) {
    fail_(std::current_exception());
  }
  is_waiting_ = false;
}

Task<> Traps::strike_at_start(Strike asked) {
  const NodeId node = *node_named(asked.node);
  const Trap trap{.nodes = {node}, .snares = {{asked.point, asked.fault}}, .count = asked.count};
  const std::optional<Strike> hit = co_await power_->await_trap(trap, kTrapPatience);
  if (!hit) co_return;
  power_->kill_processes(node);
  write(kStrike, hit->value());
  parts_.environment->powers().processes->start(node);
  write(kRecover, hit->node);
}

// Strikes at neighbouring points come at the same instant. If the same random numbers followed
// them, the restarted nodes would draw the same time-outs, and a sweep would see the same election
// again.
Task<> Traps::strike_beside() {
  const Op op{.process = kNemesis, .f = kStrike, .value = kOfTrap};
  const Op done = co_await parts_.invoke(op);
  if (!done.error.empty()) co_return;
  Rng rng = Rng(plan_.seed).split(Strike::of(done)->point);
  for (const Reseed& reseed : plan_.reseeds) {
    if (reseed.time <= parts_.environment->clock().now()) rng = rng.split(reseed.seed);
  }
  parts_.environment->reseed(rng.next());
  write(kStrike, done.value);
}

void Traps::write(Symbol f, const Value& value) {
  has_struck_ = true;
  Op op{.time = parts_.environment->clock().now(), .process = kNemesis, .f = f, .value = kOfTrap};
  record_(op);
  op.value = value;
  record_(completion(op, OpType::info));
}

}  // namespace faultline
