#include "harness/messages/group_checks.hpp"

#include <fmt/format.h>

namespace faultline::messages {
namespace {

// Such a message may bring a snapshot to any group.
void tell_of_other(const SentMessage& other, ProtocolCheck& check) {
  const auto copy = std::make_shared<SentMessage>(other);
  check.see_sent(copy);
  check.see_arrived(copy);
}

}  // namespace

ProtocolCheck& GroupChecks::check_of(const std::string& group) {
  std::unique_ptr<ProtocolCheck>& check = checks_[group];
  if (check) return *check;
  check = make_check_();
  for (const auto& [node, other] : others_) tell_of_other(other, *check);
  return *check;
}

void GroupChecks::see_sent(const ReadPtr& message) {
  if (message->kind != MessageKind::other) check_of(message->group).see_sent(message);
}

void GroupChecks::see_arrived(const ReadPtr& message) {
  if (message->kind != MessageKind::other) return check_of(message->group).see_arrived(message);
  if (others_.contains(message->to)) return;
  const SentMessage& other = others_[message->to] = {{}, message->from, message->to, message->sent};
  for (const auto& [group, check] : checks_) tell_of_other(other, *check);
}

void GroupChecks::see_start(NodeId node) {
  for (const auto& [group, check] : checks_) check->see_start(node);
}

ProtocolReport GroupChecks::report() const {
  if (checks_.empty()) return make_check_()->report();
  std::vector<ProtocolReport> reports;
  for (const auto& [group, check] : checks_) {
    reports.push_back(check->report());
    if (group.empty()) continue;
    for (RuleBreach& breach : reports.back().breaches)
      breach.sentence += fmt::format(" (group {})", group);
  }
  return merge_reports(reports);
}

}  // namespace faultline::messages
