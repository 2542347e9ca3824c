#include "harness/api/compare/comparer.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/api/draw/lifetimes.hpp"
#include "harness/api/names.hpp"
#include "harness/core/failing_call.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/op_error.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::api {
namespace {

std::vector<std::string> names_and_addresses(Environment& environment) {
  std::vector<std::string> all;
  for (NodeId node = 0; node < environment.size(); ++node)
    all.insert(all.end(), {node_name(node), environment.powers().launching->address(node)});
  return all;
}

// Replaces names and ids in the path with '*', so that findings are grouped.
std::string without_keys(const std::string& path, const Memory& memory) {
  if (!path.starts_with('/')) return path;
  std::string general;
  for (std::size_t begin = 1; begin <= path.size();) {
    const std::string key = path.substr(begin, path.find('/', begin) - begin);
    general += memory.is_data_key(key) ? "/*" : "/" + key;
    begin += key.size() + 1;
  }
  return general;
}

FailingCall failing_call(const Request& request, Time begin, const Sighting& last) {
  const std::string arguments = json_text(request.arguments);
  return {request.call->name, arguments, json_text(request.drawn_arguments), last.node,
          printable(fmt::format("{} {:.120} worked before a fault, and then failed for {:.0f} s "
                                "although all nodes were ready ({} {:.120})",
                                request.call->name, arguments, to_seconds(last.time - begin),
                                last.value, trimmed(last.answer)))};
}

}  // namespace

Comparer::Comparer(const DriverSetup& setup, Environment& environment, Target& target,
                   Connections& connections, const Memory& memory, const LabelledAnswers& answers)
    : setup_(setup),
      environment_(environment),
      target_(target),
      clock_(environment.clock()),
      connections_(connections),
      memory_(memory),
      answers_(answers),
      quiet_(*setup.api, setup.tcp_backs_off),
      cluster_(environment, target, 2 * setup.recovery_bound, [this] { return is_spoiled(); }),
      choice_(*setup.api),
      versions_(environment.size(), memory) {}

void Comparer::see(const Op& event) {
  const std::int64_t faults = quiet_.faults();
  quiet_.see(event);
  if (quiet_.faults() != faults) {
    effects_.see_fault();
    errors_.see_fault();
  }
  versions_.see(event);
}

void Comparer::see_reply(NodeId node, const Request& request, const Reply& reply, bool was_healed) {
  const Call& call = *request.call;
  effects_.see(request, reply);
  if (call.is_read && reply.kind == Reply::Kind::done && !versions_.has_upgrade_begun())
    versions_.learn(call.name, reply.body);
  if (call.is_read) return choice_.see(request);
  errors_.see(request, reply, was_healed);
  has_unknown_lifetime_ |=
      reply.type() != OpType::fail && may_expire(*setup_.api, call, request.arguments);
  if (reply.kind == Reply::Kind::silent && was_healed && !call.may_wait)
    silent_[call.name] = {node, request};
}

std::string Comparer::objection(const std::string& occasion) const {
  if (occasion == "nodes" || occasion == kErrorsOccasion || occasion == kTwinOccasion) return "";
  if (occasion == "leaders") {
    if (!target_.has_leader()) return "target.json has no 'leader'";
    const std::size_t nodes = target_.layout(environment_.size()).victims.size();
    if (nodes < (cluster_.can_hand_over() ? 2 : 3)) return "there are too few nodes for that";
    return cluster_.can_hand_over() || setup_.may_pause
               ? ""
               : "'survives' of the target lacks 'minority-down', or pauses are avoided";
  }
  if (occasion != "restart" && occasion != "snapshot")
    return fmt::format("expected one of: {}", kOccasions);
  if (!setup_.may_kill) return "'survives' of the target lacks 'kills', or they are avoided";
  return occasion == "restart" || cluster_.can_snapshot() ? ""
                                                          : "the target has no fault 'snapshot'";
}

bool Comparer::is_spoiled() const {
  return now() != begun_ || interrupted();
}

// A difference does not end the operation, or a frequent bug would hide those that need a restart.
bool Comparer::is_over() const {
  return is_spoiled() ||
         std::ranges::count(outcome_.anomalies, kUnansweredCall, &Anomaly::kind) > 0;
}

Task<Op> Comparer::compare(Op op) {
  if (is_twin_mark(op)) {
    const bool is_settled = co_await await_late_writes();
    Op done = completion(op, OpType::info);
    done.value = is_settled ? settled_mark() : Value(kTwinOccasion);
    co_return done;
  }
  if (occasion_of(op) == kErrorsOccasion) {
    const Value::List failing = co_await retry_failing_calls();
    Op done = completion(op, OpType::info);
    done.value = Value::List{kErrorsOccasion, failing};
    co_return done;
  }
  if (!noise_) {
    noise_.emplace(setup_.api->noise, names_and_addresses(environment_));
    readings_.emplace(*setup_.api, connections_, clock_, *noise_, versions_, effects_);
  }
  if (has_unknown_lifetime_) readings_->distrust_lifetimes();
  outcome_ = {};
  occasion_ = "nodes";
  const std::string occasion = occasion_of(op);
  std::string why = co_await carry_out(occasion);
  if (why.empty() && is_spoiled()) why = "a write or a fault came in between";
  note_anomalies();
  note_noise();
  Op done = completion(op, OpType::info, why.empty() ? Symbol() : Symbol::of(left_out(why)));
  done.value = outcome_.value(op);
  co_return done;
}

// Returns whether no write can take effect any more.
Task<bool> Comparer::await_late_writes() {
  if (quiet_.is_writing() || quiet_.needs_barrier() || !setup_.is_healed()) co_return false;
  if (!quiet_.has_late_writes()) co_return true;
  begun_ = now();
  const Cluster::Health health = co_await cluster_.await_health();
  if (!health.is_whole) co_return false;
  co_await await_quiet();
  if (!is_spoiled()) quiet_.see_wait();
  co_return !is_spoiled();
}

Task<> Comparer::await_quiet() {
  const Time quiet = quiet_.begin(clock_.now());
  while (clock_.now() < quiet && !is_spoiled())
    co_await sleep_until(clock_, std::min(quiet, clock_.now() + kSecond));
}

// Returns why something was left out, or an empty text.
Task<std::string> Comparer::carry_out(std::string occasion) {
  if (has_found_) co_return "an earlier comparison has failed";
  if (!setup_.is_healed() || quiet_.holds_threads()) co_return "a fault is in force";
  const Time deadline = clock_.now() + 2 * setup_.timeout;
  while (quiet_.is_writing() && clock_.now() < deadline)
    co_await sleep_until(clock_, clock_.now() + 20 * kMillisecond);
  if (quiet_.is_writing() || !setup_.is_healed()) co_return "clients are writing";
  begun_ = now();
  if (read_ != begun_ || clock_.now() > read_at_ + kSecond / 10) {
    health_ = co_await cluster_.await_health();
    if (health_.nodes.empty()) co_return "no node is ready";
    co_await read_at_rest();
    if (!is_spoiled() && health_.is_whole) co_await retry_silent_calls();
  }
  if (is_over() || occasion == "nodes") co_return "";
  if (!failed_login_.empty())
    co_return "the login gets " + failed_login_ + "; a call may have changed the account";
  if (!health_.is_whole) co_return "a node is not ready";
  if (read_ != begun_) co_return "no write has succeeded since one with an unknown outcome";
  occasion_ = occasion;
  errors_.see_fault();
  Task<std::string> rest =
      occasion == "leaders" ? read_under_each_leader() : read_after_restart(occasion == "snapshot");
  std::string why = co_await std::move(rest);
  co_return why;
}

// A late write cannot make nodes differ for long. But their answers are kept for later comparisons
// only if there can be no such write.
Task<> Comparer::read_at_rest() {
  const bool is_new = read_.changes != begun_.changes;
  if (is_new) {
    co_await await_quiet();
    readings_->begin(choice_.choose(memory_, answers_));
    has_restarted_ = false;
  }
  co_await read(health_.nodes, read_.faults != begun_.faults || has_restarted_);
  if (is_new && connections_.has_logged_in()) co_await read_after_logins();
  const bool is_final =
      health_.is_whole && failed_login_.empty() && !quiet_.needs_barrier() && !is_spoiled();
  if (is_final) quiet_.see_wait();
  if (is_final || read_.changes == begun_.changes) read_ = begun_;
}

// After a fault we may have to log in again, which can change a list of sessions or a last login.
// So this logs in while nothing else happens, and takes what changes for noise.
Task<> Comparer::read_after_logins() {
  const Readings::Setup setup{health_.nodes, setup_.timeout, 0, false,
                              [this] { return is_spoiled(); }};
  for (int round = 0; round < 2 && !is_spoiled(); ++round) {
    co_await log_in();
    co_await sleep_until(clock_, clock_.now() + setup_.api->settle);
    if (!failed_login_.empty()) break;
    const bool has_changed = co_await readings_->read_after_login(setup);
    if (!has_changed) break;
  }
  read_at_ = clock_.now();
}

Task<> Comparer::log_in() {
  const Time deadline = clock_.now() + setup_.recovery_bound;
  for (std::size_t tries = 0; tries == 0 || (!failed_login_.empty() && clock_.now() < deadline);
       ++tries) {
    // The time of the last login may count whole seconds.
    co_await sleep_until(clock_, clock_.now() + kSecond);
    const NodeId node = health_.nodes[tries % health_.nodes.size()];
    const Reply reply = co_await connections_.log_in(node, setup_.timeout);
    failed_login_ = reply.kind == Reply::Kind::done ? "" : reply.status;
  }
}

Task<> Comparer::read(std::vector<NodeId> nodes, bool follows_fault) {
  constexpr Duration kTimeToLearn = 6 * kSecond;
  const Duration back_off = std::max<Duration>(0, quiet_.reconnected(clock_.now()) - clock_.now());
  const Duration patience = std::max({setup_.recovery_bound, setup_.api->settle, kTimeToLearn});
  const Readings::Setup setup{std::move(nodes), std::max(setup_.timeout, setup_.recovery_bound / 2),
                              back_off + patience, follows_fault, [this] { return is_spoiled(); }};
  co_await readings_->compare(setup, outcome_);
  if (!health_.is_whole)
    std::erase_if(outcome_.anomalies, [](const auto& one) { return one.kind == kUnansweredCall; });
  read_at_ = clock_.now();
  note_anomalies();
}

// A call may have timed out because of an election. Now the cluster is known to answer.
Task<> Comparer::retry_silent_calls() {
  if (silent_.empty() || !readings_->is_served()) co_return;
  const auto silent = std::exchange(silent_, {});
  for (const auto& [name, sent] : silent) {
    const auto& [node, request] = sent;
    Anomaly anomaly{kUnansweredCall, name, json_text(request.arguments),
                    json_text(request.drawn_arguments)};
    const bool hangs = co_await is_never_answered(node, request, anomaly);
    if (hangs) outcome_.anomalies.insert(outcome_.anomalies.begin(), anomaly);
    if (is_spoiled() || (hangs && !setup_.goes_on)) co_return;
  }
  if (!is_over()) co_await read_at_rest();
}

// The comparison stays spoiled if anything else has come in between.
Task<Reply> Comparer::send_again(NodeId node, const Request& request) {
  Op op = invocation(kApiCall, request.call->name);
  op.time = clock_.now();
  const Duration timeout = std::max(setup_.timeout, setup_.recovery_bound);
  const Reply reply = co_await connections_.send(node, *request.call, request.arguments, timeout);
  const bool was_spoiled = is_spoiled();
  quiet_.see(op);
  op.time = clock_.now();
  quiet_.see(completion(op, reply.type()));
  if (!was_spoiled) begun_ = now();
  co_return reply;
}

// A node may refuse writes in this way because it does not lead, so all are asked. Returns the
// latest error, unless one of them answers.
Task<std::optional<Sighting>> Comparer::error_at_all_nodes(const Request& request) {
  std::optional<Sighting> error;
  for (const NodeId node : health_.nodes) {
    const Reply reply = co_await send_again(node, request);
    if (reply.is_answer()) co_return std::nullopt;
    if (reply.kind == Reply::Kind::unknown)
      error = Sighting{node_name(node), clock_.now(), reply.status, bare_text(reply.body)};
  }
  co_return error;
}

// The pauses grow, since each attempt with an unknown outcome may be applied.
Task<Value::List> Comparer::retry_failing_calls() {
  Value::List failing;
  std::vector<Request> left = errors_.suspects();
  if (left.empty() || !setup_.is_healed() || quiet_.holds_threads()) co_return failing;
  begun_ = now();
  health_ = co_await cluster_.await_health();
  const Time begin = clock_.now();
  const Time end = std::max(begin, quiet_.reconnected(begin)) + 3 * setup_.recovery_bound;
  for (Duration pause = kSecond / 2; health_.is_whole && !left.empty() && !is_spoiled();
       pause *= 2) {
    const bool is_last = clock_.now() >= end;
    for (const Request& request : std::exchange(left, {})) {
      const std::optional<Sighting> error = co_await error_at_all_nodes(request);
      if (error && !is_last) left.push_back(request);
      if (error && is_last) failing.push_back(failing_call(request, begin, *error).value());
    }
    if (!left.empty()) co_await sleep_until(clock_, std::min(end, clock_.now() + pause));
  }
  if (is_spoiled()) failing.clear();
  co_return failing;
}

Task<bool> Comparer::is_never_answered(NodeId node, const Request& request, Anomaly& anomaly) {
  constexpr int kMinSilences = 3;
  anomaly.first.time = clock_.now();
  const Time end = clock_.now() + 3 * setup_.recovery_bound;
  int silences = 0;
  for (std::size_t tries = 0; (clock_.now() < end || tries < kMinSilences) && !is_spoiled();
       ++tries) {
    const Reply reply = co_await send_again(node, request);
    if (is_spoiled()) co_return false;
    if (reply.is_answer() || reply.kind == Reply::Kind::unknown) co_return false;
    if (reply.kind == Reply::Kind::silent) {
      ++silences;
      anomaly.second = {node_name(node), clock_.now(), reply.status, ""};
    }
    co_await sleep_until(clock_, clock_.now() + kSecond);
  }
  co_return silences >= kMinSilences && !is_spoiled();
}

Task<std::string> Comparer::read_under_each_leader() {
  if (!health_.leader) co_return "no leader is known";
  std::set<NodeId> led{*health_.leader};
  for (int turn = 0; turn < 2 * environment_.size() && health_.leader && !is_over(); ++turn) {
    const NodeId deposed = *health_.leader;
    const std::optional<NodeId> next = co_await cluster_.change_leader(deposed, led);
    if (!next) break;
    health_ = co_await cluster_.await_health();
    if (!health_.is_whole) co_return "a node is not ready after a change of the leader";
    if (!health_.leader || !led.insert(*health_.leader).second) continue;
    // Only these two have changed their roles.
    std::vector<NodeId> nodes = health_.nodes;
    std::erase_if(nodes, [&](NodeId node) { return node != health_.nodes[0] && node != deposed; });
    co_await read(nodes, true);
  }
  co_return led.size() > 1 ? "" : "no other node came to lead";
}

Task<std::string> Comparer::read_after_restart(bool takes_snapshots) {
  if (takes_snapshots) {
    const bool has_worked = co_await cluster_.take_snapshots();
    if (!has_worked) co_return "the fault 'snapshot' has failed";
    if (is_spoiled()) co_return "";
  }
  co_await cluster_.restart();
  has_restarted_ = true;
  health_ = co_await cluster_.await_health();
  if (health_.nodes.empty()) co_return "no node is ready after the restart";
  // A node may show its old data at first, and damage them when it applies its log.
  co_await sleep_until(clock_, clock_.now() + kSecond / 2);
  co_await read(health_.nodes, true);
  co_return "";
}

void Comparer::note_anomalies() {
  std::set<std::string> fields;
  for (Anomaly& anomaly : std::exchange(outcome_.anomalies, {})) {
    anomaly.path = without_keys(anomaly.path, memory_);
    if (!fields.insert(anomaly.field()).second) continue;
    if (anomaly.occasion.empty()) anomaly.occasion = occasion_;
    noise_->ignore(anomaly.field());
    outcome_.anomalies.push_back(std::move(anomaly));
    has_found_ = !setup_.goes_on;
  }
}

void Comparer::note_noise() {
  std::map<std::string, std::string> noise = noise_->learnt();
  for (const std::string& call : readings_->expiring()) noise[call] = kMayExpire;
  for (const auto& one : noise) {
    if (reported_noise_.insert(one).second) outcome_.noise.insert(one);
  }
}

}  // namespace faultline::api
