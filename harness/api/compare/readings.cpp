#include "harness/api/compare/readings.hpp"

#include <algorithm>

#include "harness/api/draw/lifetimes.hpp"
#include "harness/api/draw/unused_arguments.hpp"
#include "harness/api/names.hpp"
#include "harness/core/node_numbering.hpp"

namespace faultline::api {
namespace {

// Followers may refuse to serve by design, so they are left out after this time.
constexpr Duration kPatienceWithFollowers = kSecond;
// An error, or a node that is still catching up, gets so many times the usual patience.
constexpr int kPatienceWithErrors = 3;

// The first repeats come at once. Several later ones are a second apart, for clocks that count
// seconds.
Duration pause_after(int round, Duration waited) {
  if (round < 3) return 10 * kMillisecond;
  return round < 5 ? 300 * kMillisecond : std::max(1'050 * kMillisecond, waited / 4);
}

std::string cut_short(const std::string& text) {
  constexpr std::size_t kMaxBytes = 2'000;
  return text.size() > kMaxBytes ? text.substr(0, kMaxBytes) + "..." : text;
}

Anomaly anomaly_of(const char* kind, const Request& read) {
  return {kind, read.call->name, json_text(read.arguments), json_text(read.drawn_arguments)};
}

Sighting sighting_of(const auto& seen, const std::string& value) {
  return {node_name(seen.node), seen.time, cut_short(value),
          cut_short(seen.reply.status + " " + json_text(seen.reply.body))};
}

Anomaly unanswered(const Request& read, const auto& last, Duration waited) {
  Anomaly anomaly = anomaly_of(kUnansweredCall, read);
  anomaly.first.time = last.time - waited;
  anomaly.second = sighting_of(last, last.reply.status);
  return anomaly;
}

}  // namespace

Readings::Readings(const TestedApi& api, Connections& connections, Clock& clock, Noise& noise,
                   Versions& versions, Effects& effects)
    : api_(api),
      connections_(connections),
      clock_(clock),
      noise_(noise),
      versions_(versions),
      effects_(effects),
      knows_lifetimes_(api.knows_lifetimes) {
  constexpr std::size_t kMaxUnused = 4;
  for (const Call& call : api.calls) {
    if (!call.is_read || call.may_wait || unused_.size() == kMaxUnused) continue;
    if (const auto arguments = unused_arguments(api, call)) unused_.push_back({&call, *arguments});
  }
}

void Readings::begin(const std::vector<Request>& reads) {
  readings_.clear();
  for (const Request& read : reads) readings_.push_back({read});
}

Task<> Readings::compare(const Setup& setup, Outcome& outcome) {
  serving_.clear();
  for (Reading& reading : readings_)
    reading = {reading.read, reading.earlier, reading.works_everywhere, true};
  Time begin = kNever;
  for (int round = 0; std::ranges::any_of(readings_, &Reading::is_open); ++round) {
    // Only the time before a round counts, since one read that hangs can make a round long.
    const Duration waited = round == 0 ? 0 : clock_.now() - begin;
    for (const NodeId node : setup.nodes) co_await ask_node(setup, node);
    begin = std::min(begin, clock_.now());
    for (Reading& reading : readings_) {
      if (reading.is_open && (round == 1 || waited >= setup.patience))
        co_await probe_order(setup, reading);
      if (setup.is_spoiled()) co_return;
      if (reading.is_open) decide(setup, reading, waited, outcome);
    }
    if (std::ranges::any_of(readings_, &Reading::is_open))
      co_await sleep_until(clock_, clock_.now() + pause_after(round, waited));
  }
}

// Something else may change once at this moment, so only a second change counts.
Task<bool> Readings::read_after_login(const Setup& setup) {
  bool has_changed = false;
  for (Reading& reading : readings_) {
    if (!reading.earlier || reading.differs || setup.is_spoiled()) continue;
    const std::string& call = reading.read.call->name;
    const Seen seen = co_await send(setup, reading.read, reading.earlier->node);
    if (seen.reply.kind != Reply::Kind::done || setup.is_spoiled()) continue;
    if (const std::optional<Reply> between = std::exchange(reading.after_login, seen.reply))
      noise_.learn_from_logins(call, reading.earlier->reply, *between, seen.reply);
    has_changed |= !noise_.differences(call, reading.earlier->reply, seen.reply).empty();
  }
  co_return has_changed;
}

bool Readings::is_asked(const Setup& setup, const Call& call, NodeId node) const {
  return node == setup.nodes.front() || !redirecting_.contains(call.name);
}

Task<Readings::Seen> Readings::send(const Setup& setup, const Request& read, NodeId node) {
  Seen seen;
  seen.reply = co_await connections_.read_to_end(node, *read.call, read.arguments, setup.timeout);
  seen.node = seen.reply.redirected_to.value_or(node);
  seen.time = clock_.now();
  seen.origin = versions_.origin();
  if (seen.reply.kind == Reply::Kind::done && !setup.is_spoiled())
    versions_.learn(read.call->name, seen.reply.body);
  if (seen.reply.is_answer()) serving_.insert(seen.node);
  if (seen.reply.is_answer() && seen.node != node) redirecting_.insert(read.call->name);
  co_return seen;
}

Task<> Readings::ask(const Setup& setup, Reading& reading, NodeId node) {
  const Seen seen = co_await send(setup, reading.read, node);
  const auto place = static_cast<std::size_t>(seen.node);
  reading.repeats.resize(std::max(reading.repeats.size(), place + 1));
  reading.repeats[place].push_back(seen.reply);
  reading.latest[node] = seen;
}

// The unused names come first. So if a counter of the cluster grows during the round, they show it
// in the next one.
Task<> Readings::ask_node(const Setup& setup, NodeId node) {
  for (const Request& read : unused_) {
    if (!is_asked(setup, *read.call, node)) continue;
    const Seen seen = co_await send(setup, read, node);
    noise_.learn_from_unused(read.call->name, seen.reply);
    effects_.see_unused(read.call->name, seen.reply);
    if (seen.reply.kind == Reply::Kind::silent) break;
  }
  std::set<std::string> hanging;
  for (Reading& reading : readings_) {
    const Call& call = *reading.read.call;
    const auto known = reading.latest.find(node);
    const bool has_answer = known != reading.latest.end() && known->second.reply.is_answer();
    if (!reading.is_open || (has_answer && !reading.differs) || setup.is_spoiled()) continue;
    reading.latest.erase(node);
    if (!is_asked(setup, call, node) || hanging.contains(call.name)) continue;
    co_await ask(setup, reading, node);
    if (reading.latest[node].reply.kind == Reply::Kind::silent) hanging.insert(call.name);
  }
}

// Go returns a map of two entries in the same order seven times in eight, so this takes many tries.
Task<> Readings::probe_order(const Setup& setup, Reading& reading) {
  constexpr int kMaxTries = 80;
  for (int tries = 0; tries < kMaxTries && !setup.is_spoiled(); ++tries) {
    const Mismatch mismatch = mismatch_of(reading, true);
    if (std::ranges::none_of(mismatch.fields, &FieldDifference::is_of_order)) break;
    const NodeId node =
        std::next(reading.latest.begin(), tries % std::ssize(reading.latest))->first;
    co_await ask(setup, reading, node);
    noise_.learn_from_repeats(reading.read.call->name, reading.repeats);
  }
}

// An error counts as an answer only from a node that answers other reads, or is known to answer
// this one.
std::vector<const Readings::Seen*> Readings::witnesses(const Reading& reading) const {
  std::vector<const Seen*> all;
  for (const auto& [node, seen] : reading.latest) {
    if (seen.reply.kind != Reply::Kind::unserved &&
        (serving_.contains(seen.node) || served_by_all_.contains(reading.read.call->name)))
      all.push_back(&seen);
  }
  return all;
}

std::vector<FieldDifference> Readings::differences(const std::string& call, const Seen& first,
                                                   const Seen& second) {
  if (!versions_.has_upgrade_begun()) return noise_.differences(call, first.reply, second.reply);
  Reply one = first.reply;
  Reply other = second.reply;
  if (one.kind == Reply::Kind::done && other.kind == Reply::Kind::done)
    versions_.keep_common(call, first.origin, one.body, second.origin, other.body);
  return noise_.differences(call, one, other);
}

Readings::Mismatch Readings::mismatch_of(const Reading& reading, bool with_earlier) {
  const Seen* first = with_earlier && reading.earlier ? &*reading.earlier : nullptr;
  for (const Seen* const seen : witnesses(reading)) {
    if (first == nullptr) first = seen;
    auto fields = differences(reading.read.call->name, *first, *seen);
    if (!fields.empty()) return {first, seen, std::move(fields)};
  }
  return {};
}

bool Readings::is_changing(const Reading& reading) {
  return std::ranges::any_of(reading.repeats, [&](const std::vector<Reply>& replies) {
    return replies.size() > 1 &&
           !noise_.differences(reading.read.call->name, replies.end()[-2], replies.back()).empty();
  });
}

void Readings::decide(const Setup& setup, Reading& reading, Duration waited, Outcome& outcome) {
  const Call& call = *reading.read.call;
  const std::vector<const Seen*> all = witnesses(reading);
  const auto answers = std::ranges::count_if(all, [](auto* one) { return one->reply.is_answer(); });
  if (answers == 0) return decide_unanswered(setup, reading, waited, outcome);
  noise_.learn_from_repeats(call.name, reading.repeats);
  const Mismatch mismatch = mismatch_of(reading, !expiring_.contains(call.name));
  const bool did_differ = std::exchange(reading.differs, !mismatch.fields.empty());
  if (!reading.differs) return decide_agreed(setup, reading, did_differ, waited, outcome);
  const bool is_clear = did_differ && answers == std::ssize(all) && !is_changing(reading);
  if (!did_differ || waited < (is_clear ? 1 : kPatienceWithErrors) * setup.patience) return;
  reading.is_open = false;
  const bool has_same_node = reading.earlier && std::ranges::any_of(all, [&](const Seen* seen) {
                               return seen->node == reading.earlier->node;
                             });
  const bool is_data = std::ranges::any_of(mismatch.fields, [&](const FieldDifference& field) {
    return covers_field(api_.noise.data, call.name + " " + field.path);
  });
  if (!setup.follows_fault && !is_data && has_same_node &&
      mismatch_of(reading, false).fields.empty()) {
    outcome.expired.push_back(call.name);
    expiring_.insert(call.name);
    return;
  }
  for (const FieldDifference& field : mismatch.fields) {
    Anomaly& anomaly = outcome.anomalies.emplace_back(anomaly_of(kDifferentAnswers, reading.read));
    anomaly.path = field.path;
    anomaly.pointer = field.pointer;
    anomaly.is_of_order = field.is_of_order;
    anomaly.first = sighting_of(*mismatch.first, field.first);
    anomaly.second = sighting_of(*mismatch.second, field.second);
  }
  if (all.front()->reply.is_answer()) reading.earlier = *all.front();
}

// The nodes that have answered agree, but others may still fail.
void Readings::decide_agreed(const Setup& setup, Reading& reading, bool did_differ, Duration waited,
                             Outcome& outcome) {
  const Call& call = *reading.read.call;
  const auto is_answered = [](const auto& one) { return one.second.reply.is_answer(); };
  const auto answers = std::ranges::count_if(reading.latest, is_answered);
  const auto asked =
      std::ranges::count_if(setup.nodes, [&](NodeId node) { return is_asked(setup, call, node); });
  // A node does not get away with a wrong answer by failing once.
  reading.differs = did_differ && answers < asked;
  if (answers >= asked) {
    if (asked > 1) served_by_all_.insert(call.name);
    // Two nodes could be a leader and its predecessor, which has not noticed that yet.
    reading.works_everywhere |= asked > 2 && !reading.earlier &&
                                reading.latest.begin()->second.reply.kind == Reply::Kind::done;
    return accept(reading, outcome);
  }
  const bool insists = did_differ || served_by_all_.contains(call.name);
  const Duration patience = reading.works_everywhere ? kPatienceWithErrors * setup.patience
                            : insists                ? setup.patience
                                                     : kPatienceWithFollowers;
  if (waited < patience) return;
  const auto failing = std::ranges::find_if_not(reading.latest, is_answered);
  if (reading.works_everywhere && failing != reading.latest.end())
    outcome.anomalies.push_back(unanswered(reading.read, failing->second, waited));
  accept(reading, outcome);
}

// Many systems answer arguments that they dislike with a server error. So an error matters only if
// the same read was answered before.
void Readings::decide_unanswered(const Setup& setup, Reading& reading, Duration waited,
                                 Outcome& outcome) {
  const auto are_all = [&](Reply::Kind kind) {
    return !serving_.empty() && !reading.latest.empty() &&
           std::ranges::all_of(reading.latest,
                               [kind](const auto& one) { return one.second.reply.kind == kind; });
  };
  const bool was_answered = reading.earlier && !expiring_.contains(reading.read.call->name);
  const bool hangs = are_all(Reply::Kind::silent);
  // A stream may go on for ever by design.
  const bool matters = was_answered || (hangs && !reading.read.call->returns_stream);
  const Duration patience = matters ? kPatienceWithErrors * setup.patience
                            : hangs || are_all(Reply::Kind::unknown) ? 0
                                                                     : setup.patience;
  reading.is_open = waited < patience;
  if (reading.is_open || !matters || reading.latest.empty()) return;
  outcome.anomalies.push_back(unanswered(reading.read, reading.latest.begin()->second, waited));
}

void Readings::accept(Reading& reading, Outcome& outcome) {
  const std::vector<const Seen*> all = witnesses(reading);
  const std::string& call = reading.read.call->name;
  std::set<NodeId> nodes;  // Redirects may have led to the same one.
  for (const Seen* const seen : all) nodes.insert(seen->node);
  const auto compared = std::ssize(nodes) - (reading.earlier && !expiring_.contains(call) ? 0 : 1);
  outcome.answers += compared;
  outcome.has_data |=
      effects_.are_shown_by(reading.read, all.front()->reply, noise_) && compared > 0;
  reading.is_open = false;
  // A mixed cluster may lack fields, so the last version is compared with an answer from before.
  if (!reading.earlier || !all.front()->origin.is_mixed()) reading.earlier = *all.front();
  if (!knows_lifetimes_ && !covers_field(api_.noise.data, call + " ") &&
      shows_lifetime(all.front()->reply.body))
    expiring_.insert(call);
}

}  // namespace faultline::api
