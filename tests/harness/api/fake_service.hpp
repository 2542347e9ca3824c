// FakeService: three replicas of a small store in memory, with a clock of their own. Its quirks are
// allowed, and its bugs are not.
#pragma once

#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <map>

#include "harness/api/transport.hpp"
#include "harness/core/rng.hpp"
#include "harness/core/target.hpp"

namespace faultline::api {

struct Quirks {
  bool redirects = false;
  bool followers_refuse = false;
  bool has_late_writes = false;  // Some time out, and take effect seconds later.
  bool is_stale = false;         // Followers lag for seconds.
  bool is_noisy = false;
  bool expires = false;   // Everything does, at a time that the answers show.
  bool forwards = false;  // Any node may shape the answer.
};

enum class ServiceBug : std::uint8_t {
  none,
  local_clock,
  lost_field,
  lost_order,
  hangs,
  dead_read,
  dead_follower,  // One read fails at a follower after a restart.
  deposed_forgets,
  refuses_reads
};

class FakeService final : public Environment, public Target, Clock, ProcessPower, LaunchingPower {
 public:
  FakeService(Quirks quirks, ServiceBug bug, Rng rng) : quirks_(quirks), bug_(bug), rng_(rng) {}

  Task<Reply> serve(NodeId node, const Call& call, const Json& arguments, Duration timeout) {
    co_await sleep_until(*this, now_ + kMillisecond);
    Reply reply = answer(node, call, arguments);
    if (reply.kind == Reply::Kind::silent) co_await sleep_until(*this, now_ + timeout);
    co_return reply;
  }

  // The answers of an upgraded node pass through `change`.
  void upgrade(NodeId node, std::function<void(Json&)> change) {
    upgraded_[node] = std::move(change);
  }

  void run(Task<> main) override {
    asio::io_context loop;
    asio::co_spawn(loop, std::move(main), [](const std::exception_ptr& thrown) {
      if (thrown) std::rethrow_exception(thrown);
    });
    for (loop.poll(); !timers_.empty(); loop.poll()) {
      const auto timer = timers_.extract(timers_.begin());
      now_ = std::max(now_, timer.key());
      timer.mapped()();
    }
  }
  int size() const override { return 3; }
  Clock& clock() override { return *this; }
  Powers powers() override { return {.processes = this, .launching = this}; }

 private:
  Reply answer(NodeId node, const Call& call, const Json& arguments) {
    using enum Reply::Kind;
    Reply reply{done, "200", Json::object()};
    if (quirks_.redirects && node != leader_) reply.redirected_to = node = leader_;
    if (quirks_.followers_refuse && node != leader_) return {unknown, "503"};
    if (bug_ == ServiceBug::hangs && call.name == "touch") return {silent, "timeout"};
    if (bug_ == ServiceBug::dead_read && call.name == "list" && was_killed_)
      return {unknown, "500"};
    if (bug_ == ServiceBug::dead_follower && call.name == "list" && was_killed_ && node != leader_)
      return {unserved, "503"};
    if (bug_ == ServiceBug::refuses_reads && call.is_read) return {refused, "403"};
    const std::string key = arguments.value("key", "");
    if (!call.is_read && quirks_.has_late_writes && rng_.chance(1, 4) &&
        !std::exchange(was_late_, true)) {
      call_at(now_ + rng_.between(0, 6 * kSecond), [this, key] { put(key); });
      return {silent, "timeout"};
    }
    if (!call.is_read) put(key);
    was_late_ &= call.is_read;
    show(node, call.name == "list" ? "" : key, reply);
    const NodeId owner = quirks_.forwards ? static_cast<NodeId>(rng_.below(3)) : node;
    if (upgraded_.contains(owner)) upgraded_[owner](reply.body);
    return reply;
  }

  void show(NodeId node, const std::string& key, Reply& reply) {
    const Duration lag = quirks_.is_stale && node != leader_ ? 4 * kSecond : 0;
    std::vector<Json> items;
    for (Json item : log_) {
      const Time written = item["at"];
      if (written > now_ - lag || (!key.empty() && item["key"] != key)) continue;
      if (quirks_.expires && now_ > expiry_) continue;
      if (quirks_.expires) item["expires_at"] = expiry_;
      if (bug_ == ServiceBug::local_clock) item["at"] = written + node;
      if (bug_ == ServiceBug::lost_field && was_killed_) item.erase("at");
      if (bug_ == ServiceBug::deposed_forgets && node < leader_ && !was_killed_) item.erase("n");
      if (quirks_.is_noisy) item["age"] = (now_ - written) / kSecond;
      items.push_back(item);
    }
    if (bug_ == ServiceBug::lost_order && was_killed_) std::ranges::reverse(items);
    if (quirks_.is_noisy && !key.empty() && rng_.chance(1, 2)) rng_.shuffle(items);
    reply.body["items"] = items;
    if (quirks_.is_noisy)
      reply.body["meta"] = {{"node", node}, {"term", term_}, {"request", rng_.next()}};
  }

  void put(const std::string& key) {
    log_.push_back({{"key", key}, {"at", now_}, {"n", log_.size()}});
  }

  Time now() const override { return now_; }
  void call_at(Time when, std::function<void()> callback) override {
    timers_.emplace(when, std::move(callback));
  }
  bool pause(NodeId node) override {
    leader_ = (node + 1) % size();
    return ++term_ > 0;
  }
  bool kill(NodeId node) override { return was_killed_ = pause(node); }
  bool start(NodeId /*node*/) override { return true; }
  bool resume(NodeId /*node*/) override { return true; }
  Task<std::optional<Leader>> leader(Environment& /*environment*/) override {
    co_return Leader(leader_);
  }
  std::string death(NodeId /*node*/) override { return ""; }
  std::string address(NodeId node) const override { return "10.0.0." + std::to_string(node); }

  // The driver has no use for these.
  Task<Result<void>> start(Environment& /*environment*/) override { std::abort(); }
  std::unique_ptr<Client> connect(Environment& /*environment*/, NodeId /*node*/,
                                  Process /*process*/) override {
    std::abort();
  }
  Result<void> launch(NodeId /*node*/, std::vector<std::string> /*argv*/) override { std::abort(); }
  std::string directory(NodeId /*node*/) const override { std::abort(); }
  Result<int> open_socket() override { std::abort(); }
  std::vector<std::string> node_log(NodeId /*node*/) override { std::abort(); }

  const Quirks quirks_;
  const ServiceBug bug_;
  Rng rng_;
  const Time expiry_ = rng_.between(0, 20 * kSecond);
  std::multimap<Time, std::function<void()>> timers_;
  Time now_ = 0;
  std::vector<Json> log_;
  std::map<NodeId, std::function<void(Json&)>> upgraded_;
  NodeId leader_ = 0;
  int term_ = 1;
  bool was_killed_ = false;
  bool was_late_ = false;
};

}  // namespace faultline::api
