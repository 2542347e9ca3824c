#include "harness/scenario/player/message_log.hpp"

#include <algorithm>

#include "harness/core/protocol/message_selector.hpp"

namespace faultline::scenario {
namespace {

// Two waits for one kind mostly ask for it from each of two nodes, in whichever order it comes.
bool have_same_kinds(const std::vector<std::string>& some, const std::vector<std::string>& others) {
  return std::ranges::is_permutation(some, others, {}, kind_in, kind_in);
}

}  // namespace

void MessageLog::add(std::vector<SeenMessage> messages) {
  for (SeenMessage& message : messages) {
    const auto is_trial = [](const std::string& kind) { return kind.starts_with("pre-vote"); };
    if (!message.kinds.empty() && std::ranges::none_of(message.kinds, is_trial))
      term_ = std::max(term_, field_in(message.kinds.back(), "term").value_or(FieldRange()).min);
    entries_.push_back({std::move(message)});
  }
}

void MessageLog::forget() {
  if (open_watches_ == 0) entries_.clear();
  after_fault_ = after_other_kinds_ = after_wait_ = entries_.size();
}

MessageLog::Watch MessageLog::open(Watch watch, Since since) {
  ++open_watches_;
  watch.ended_waits = ended_waits_;
  watch.next = since == Since::now                        ? entries_.size()
               : since == Since::fault                    ? after_fault_
               : have_same_kinds(watch.selectors, kinds_) ? after_other_kinds_
                                                          : after_wait_;
  return watch;
}

void MessageLog::close(const Watch& watch, bool has_ended_wait) {
  --open_watches_;
  if (!has_ended_wait) return;
  ++ended_waits_;
  for (const std::size_t position : watch.taken) entries_[position].wait = ended_waits_;
  if (!have_same_kinds(watch.selectors, kinds_)) after_other_kinds_ = after_wait_;
  after_wait_ = std::max(after_wait_, watch.taken.back() + 1);
  kinds_ = watch.selectors;
}

std::optional<NodeId> MessageLog::take(Watch& watch) const {
  while (watch.next < entries_.size()) {
    const auto& [message, wait] = entries_[watch.next++];
    const auto is_selected = [&kinds = message.kinds](const std::string& selector) {
      return selects(selector, kinds);
    };
    const bool fits =
        (wait == 0 || wait > watch.ended_waits) &&
        (watch.senders.empty() || watch.senders.contains(message.from)) &&
        (watch.receivers.empty() || watch.receivers.contains(message.to)) &&
        (watch.selectors.empty() || std::ranges::any_of(watch.selectors, is_selected));
    if (!fits) continue;
    watch.taken.push_back(watch.next - 1);
    return message.from;
  }
  return std::nullopt;
}

}  // namespace faultline::scenario
