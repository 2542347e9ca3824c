#include "harness/environments/sim/hosted_node.hpp"

#include <fmt/format.h>

#include <utility>

namespace faultline::sim {
namespace {

constexpr Duration kTick = 10 * kMillisecond;
constexpr std::size_t kMaxQueued = 10'000;  // as a full socket buffer: what comes after is lost

bool leaves_node(const Effects::Effect& effect) {
  return std::holds_alternative<Effects::Send>(effect) ||
         std::holds_alternative<Effects::Reply>(effect);
}

}  // namespace

std::string kind_of_message(const Node& program, std::string_view message) {
  const std::string description = program.describe(message);
  return description.substr(0, description.find_first_of(" ,"));
}

HostedNode::HostedNode(NodeId id, Clock& clock, Outlet& outlet, const Rng& rng)
    : id_(id), clock_(clock), outlet_(outlet), disk_(rng.split("disk")), rng_(rng.split("ticks")) {}

void HostedNode::draw_from(const Rng& rng) {
  disk_.draw_from(rng.split("disk"));
  rng_ = rng.split("ticks");
  if (is_up()) program_->draw_from(rng.split("program"));
}

Time HostedNode::local_now() const {
  return local_at_change_ + (clock_.now() - rate_since_) * clock_rate_ / 1000;
}

void HostedNode::set_clock_rate(int permille) {
  if (permille == clock_rate_) return;
  note(fmt::format("its clock goes at {} permille", permille));
  local_at_change_ = local_now();
  rate_since_ = clock_.now();
  clock_rate_ = permille;
}

void HostedNode::note(std::string line) {
  log_.push_back(fmt::format("{:.6f} {}", to_seconds(clock_.now()), line));
}

void HostedNode::take_log() {
  for (auto& line : effects_.log) note(std::move(line));
  effects_.log.clear();
}

void HostedNode::tell_claims() {
  std::size_t later = 0;
  for (Claim& claim : effects_.claims) {
    // A disk that was not synced keeps nothing for sure, whatever the node says of it.
    const bool holds = claim.promise->kind != Promise::Kind::kept || !disk_.is_dirty();
    if (claim.after < next_effect_ && holds) {
      witness_->hear(id_, std::move(claim));
    } else {
      std::swap(effects_.claims[later++], claim);
    }
  }
  effects_.claims.resize(later);
}

void HostedNode::trace(std::string_view state) {
  if (trace_ != nullptr) trace_->node_is(id_, state);
}

void HostedNode::trace_status() {
  if (trace_ != nullptr) trace_->status(id_, program_->status());
}

void HostedNode::start(std::unique_ptr<Node> program) {
  if (is_up()) return;
  program_ = std::move(program);
  paused_ = blocked_ = tick_waiting_ = has_sent_ = has_reached_next_ = false;
  cause_ = "start";
  handled_ = nullptr;
  ++life_;
  effects_ = {};
  effects_.witnessed = witness_ != nullptr;
  next_effect_ = 0;
  trace("up");
  program_->start(disk_.records(), local_now(), effects_);
  take_log();
  trace_status();
  schedule_tick();
  advance();
}

void HostedNode::kill() {
  if (!is_up()) return;
  kill_program();
  disk_.crash();
}

void HostedNode::kill_program() {
  if (!is_up()) return;
  note("killed");
  trace("down");
  program_.reset();
  paused_ = blocked_ = false;
  ++life_;
  inputs_.clear();
  effects_ = {};
}

bool HostedNode::pause() {
  if (!is_running()) return false;
  note("paused");
  trace("paused");
  paused_ = true;
  return true;
}

bool HostedNode::resume() {
  if (!is_up() || !paused_) return false;
  note("resumed");
  trace("resumed");
  paused_ = false;
  advance();
  return true;
}

void HostedNode::receive(NodeId from, Bytes message, MessagePtr seen) {
  enqueue({Input::Kind::message, from, 0, std::move(message), std::move(seen)});
}

void HostedNode::request(RequestId id, Bytes request) {
  enqueue({Input::Kind::request, -1, id, std::move(request)});
}

void HostedNode::schedule_tick() {
  // A little uneven, so that the nodes' timers do not run in step.
  const Time when = clock_.now() + kTick + rng_.between(0, kTick / 10);
  clock_.call_at(when, [this, life = life_] {
    if (life != life_) return;
    schedule_tick();
    if (paused_ || tick_waiting_) return;
    tick_waiting_ = true;
    enqueue({Input::Kind::tick, -1, 0, {}});
  });
}

void HostedNode::enqueue(Input input) {
  if (!is_up() || inputs_.size() >= kMaxQueued) return;
  inputs_.push_back(std::move(input));
  advance();
}

void HostedNode::advance() {
  while (is_running() && !blocked_) {
    if (!carry_out()) return;
    if (inputs_.empty()) return;
    Input input = std::move(inputs_.front());
    inputs_.pop_front();
    handled_ = std::move(input.seen);
    handle(input);
  }
}

void HostedNode::handle(const Input& input) {
  effects_.list.clear();
  for (Claim& claim : effects_.claims) claim.after = 0;  // nothing has left the node since
  next_effect_ = 0;
  const std::size_t earlier = effects_.claims.size();
  const Time now = local_now();
  switch (input.kind) {
    case Input::Kind::message: program_->receive(input.from, input.bytes, now, effects_); break;
    case Input::Kind::request:
      if (witness_ != nullptr) witness_->ask(input.request);
      program_->request(input.request, input.bytes, now, effects_);
      break;
    case Input::Kind::tick:
      tick_waiting_ = false;
      program_->tick(now, effects_);
      break;
  }
  for (std::size_t i = earlier; i < effects_.claims.size(); ++i) {
    effects_.claims[i].decided = witness_->decided();
  }
  if (points_ != nullptr && !effects_.list.empty()) {
    cause_ = input.kind == Input::Kind::message   ? kind_of_message(*program_, input.bytes)
             : input.kind == Input::Kind::request ? "request"
                                                  : "timer";
  }
  take_log();
  trace_status();
}

void HostedNode::block(Duration time, std::function<void()> then) {
  blocked_ = true;
  clock_.call_at(clock_.now() + time, [this, life = life_, then = std::move(then)] {
    if (life != life_) return;
    blocked_ = false;
    then();
    advance();
  });
}

bool HostedNode::carry_out() {
  while (!blocked_ && next_effect_ < effects_.list.size()) {
    if (std::holds_alternative<Effects::Sync>(effects_.list[next_effect_]) && !disk_.is_dirty()) {
      ++next_effect_;
    } else if (const std::optional<Strike> strike = reach_next_point()) {
      carry_out_struck(*strike);
    } else {
      carry_out_next(0);
    }
  }
  return !blocked_;
}

void HostedNode::carry_out_next(Duration delay) {
  Effects::Effect& effect = effects_.list[next_effect_++];
  if (leaves_node(effect) && !effects_.claims.empty()) tell_claims();
  if (auto* send = std::get_if<Effects::Send>(&effect)) {
    return outlet_.send(id_, send->to, std::move(send->message));
  }
  if (auto* reply = std::get_if<Effects::Reply>(&effect)) {
    return outlet_.reply(id_, reply->request, std::move(reply->answer));
  }
  if (!std::holds_alternative<Effects::Write>(effect)) delay += disk_.sync_latency();
  if (delay == 0) return use_disk(effect);
  block(delay, [this] { use_disk(effects_.list[next_effect_ - 1]); });
}

void HostedNode::use_disk(Effects::Effect& effect) {
  if (auto* write = std::get_if<Effects::Write>(&effect)) {
    disk_.write(std::move(write->record));
  } else if (auto* rewrite = std::get_if<Effects::Rewrite>(&effect)) {
    disk_.rewrite(std::move(rewrite->records));
  } else {
    disk_.sync();
  }
}

void HostedNode::carry_out_struck(const Strike& strike) {
  Effects::Effect& effect = effects_.list[next_effect_];
  if (!strikes_node(strike.fault.effect)) {
    if (!leaves_node(effect)) return carry_out_next(strike.delay);
    ++next_effect_;
    tell_claims();
    return outlet_.mistreat(id_, std::move(effect), strike);
  }
  if (!strike.fault.is_after) {
    has_reached_next_ = true;
  } else if (leaves_node(effect)) {
    carry_out_next(0);
  } else {  // This call takes no time, since the nemesis acts at this instant.
    ++next_effect_;
    use_disk(effect);
  }
  if (strike.fault.effect == Effect::isolate) outlet_.let_arrive(id_);
  block(0, [] {});
}

std::optional<Strike> HostedNode::reach_next_point() {
  if (points_ == nullptr || std::exchange(has_reached_next_, false)) return std::nullopt;
  const Effects::Effect& effect = effects_.list[next_effect_];
  has_sent_ = has_sent_ || leaves_node(effect);
  return points_->reach(id_, point_of(effect));
}

std::string HostedNode::point_of(const Effects::Effect& effect) const {
  std::string point;
  if (const auto* send = std::get_if<Effects::Send>(&effect)) {
    point = "send node " + kind_of_message(*program_, send->message);
  } else if (std::holds_alternative<Effects::Reply>(effect)) {
    point = "send client";
  } else if (std::holds_alternative<Effects::Write>(effect)) {
    point = "write log";
  } else {
    point = std::holds_alternative<Effects::Sync>(effect) ? "sync log" : "rename log";
  }
  point.append(" on ").append(cause_);
  if (!has_sent_) point.append(" ").append(kStarting);
  return point;
}

}  // namespace faultline::sim
