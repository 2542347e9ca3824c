#include "harness/environments/sim/witness.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <utility>

namespace faultline::sim {
namespace {

std::string names_of(const std::vector<NodeId>& nodes) {
  std::string names;
  for (const NodeId node : nodes) names += (names.empty() ? "" : " ") + node_name(node);
  return names.empty() ? "none" : names;
}

}  // namespace

void Witness::hear(NodeId node, Claim claim) {
  using Kind = Promise::Kind;
  Record& record = record_of(*claim.promise);
  if (record.broken && clock_ == nullptr) return;
  const Kind kind = claim.promise->kind;
  if (kind == Kind::on_quorum) return count(record, node, claim);
  if (kind == Kind::up_to_date) return look_back(record, node, claim);
  if (kind == Kind::current) return look_round(record, node, claim);
  if (kind == Kind::decided) decided_ = std::max(decided_, claim.subject);
  const bool is_shared = kind == Kind::agreed || kind == Kind::decided;
  const auto owner = static_cast<std::size_t>(is_shared ? 0 : node);
  Said now{node, std::move(claim.what), claim.number};
  const auto [at, is_first] = record.said[owner].try_emplace(claim.subject, std::move(now));
  if (is_first) return;  // else `now` was not moved from
  if (kind != Kind::kept) compare(record, at->second, now, claim.subject);
  if (kind == Kind::kept || kind == Kind::rising) at->second = std::move(now);
}

Witness::Record& Witness::record_of(const Promise& promise) {
  const auto found = std::ranges::find(records_, &promise, &Record::promise);
  if (found != records_.end()) return *found;
  return records_.emplace_back(Record{&promise, std::vector<BySubject>(nodes_)});
}

void Witness::compare(Record& record, const Said& before, const Said& now, std::uint64_t subject) {
  const bool rises = record.promise->kind == Promise::Kind::rising;
  if (rises ? before.number <= now.number : before.what == now.what) return;
  const auto told = [&](const Said& said) {
    return fmt::format("{} {}", node_name(said.by),
                       record.promise->told({record.promise, subject, said.what, said.number}));
  };
  note(record,
       fmt::format("{}; {}{}", told(before), before.by == now.by ? "later " : "", told(now)));
}

void Witness::count(Record& record, NodeId node, const Claim& claim) {
  const Record& kept = record_of(*claim.promise->kept);
  std::vector<NodeId> holders;
  for (const NodeId each : claim.among) {
    const BySubject& its = kept.said[static_cast<std::size_t>(each)];
    const auto found = its.find(claim.subject);
    if (found != its.end() && found->second.what == claim.what) holders.push_back(each);
  }
  if (holders.size() >= claim.number) return;
  note(record, fmt::format("{} {}; on disk: {}, of {}", node_name(node), claim.promise->told(claim),
                           names_of(holders), names_of(claim.among)));
}

void Witness::look_back(Record& record, NodeId node, const Claim& claim) {
  const auto asked = asked_.find(claim.subject);
  if (asked == asked_.end() || claim.number >= asked->second) return;
  note(record, fmt::format("{} {}; {} was decided when it was asked", node_name(node),
                           claim.promise->told(claim), asked->second));
}

void Witness::look_round(Record& record, NodeId node, const Claim& claim) {
  if (claim.number >= claim.decided) return;
  note(record, fmt::format("{} {}; {} was decided", node_name(node), claim.promise->told(claim),
                           claim.decided));
}

void Witness::note(Record& record, std::string how) {
  if (clock_ != nullptr) fmt::print(stderr, "breach {} {}\n", clock_->now(), record.promise->text);
  if (std::exchange(record.broken, true)) return;
  broken_.push_back({std::string(record.promise->text), std::move(how)});
}

}  // namespace faultline::sim
