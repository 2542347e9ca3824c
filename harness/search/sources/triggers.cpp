#include "harness/search/sources/triggers.hpp"

#include <algorithm>
#include <utility>

namespace faultline {
namespace {

bool has_any_of(const Triggers::Run& run, const std::set<std::string>& signs) {
  return std::ranges::any_of(run.signs, [&](const auto& sign) { return signs.contains(sign.key); });
}

bool avoids(const Triggers::Run& run, const Triggers::Trigger& trigger) {
  return !trigger.names.empty() && std::ranges::count(run.avoided, trigger.names.front()) > 0;
}

}  // namespace

// A run that has avoided a trigger and fails as before shows a second way to that failure.
bool Triggers::is_accounted_for(const Run& run) const {
  return std::ranges::any_of(triggers_, [&run](const Trigger& one) {
    return !one.names.empty() && !avoids(run, one) && has_any_of(run, one.signs);
  });
}

bool Triggers::wants_trigger(const Run& run) const {
  const auto is_hopeless = [this](const FailureSign& sign) { return in_vain_.count(sign.key) > 1; };
  return has_any_of(run, open_) && std::ranges::none_of(run.signs, is_hopeless) &&
         !is_accounted_for(run);
}

void Triggers::see(const Run& run) {
  constexpr std::size_t kMinRunsToJudge = 6;
  constexpr std::size_t kMaxRecentRuns = 256;
  if (!is_accounted_for(run)) {
    for (const FailureSign& sign : run.signs) open_.insert(sign.key);
  }
  if (recent_.size() == kMaxRecentRuns) recent_.pop_front();
  recent_.push_back(run);
  for (Trigger& one : triggers_) {
    if (!avoids(run, one)) continue;
    ++one.runs;
    one.failed += has_any_of(run, one.signs) ? 1 : 0;
    if (one.runs < kMinRunsToJudge || helps(one)) continue;
    one.names.erase(one.names.begin());
    one.runs = one.failed = 0;
  }
}

// A failure may have a second trigger, so it need not vanish. But it must come clearly less often
// than in the runs that were free to trigger it. A few failures may be chance.
bool Triggers::helps(const Trigger& trigger) const {
  constexpr std::size_t kMinFailures = 3;
  std::size_t runs = 0;
  std::size_t failed = 0;
  for (const Run& run : recent_) {
    if (avoids(run, trigger)) continue;
    ++runs;
    failed += has_any_of(run, trigger.signs) ? 1 : 0;
  }
  return trigger.failed < kMinFailures || 4 * trigger.failed * runs <= 3 * failed * trigger.runs;
}

void Triggers::add(const Run& run, std::vector<std::string> names) {
  if (run.signs.empty()) return;
  Trigger found{run.signs.front().failure, {}, std::move(names)};
  for (const FailureSign& sign : run.signs) {
    found.signs.insert(sign.key);
    if (!found.names.empty()) open_.erase(sign.key);
  }
  if (found.names.empty()) return in_vain_.merge(found.signs);
  const auto same = std::ranges::find(triggers_, found.names, &Trigger::names);
  if (same != triggers_.end()) return same->signs.merge(found.signs);
  triggers_.push_back(std::move(found));
}

std::vector<std::string> Triggers::avoided() const {
  std::set<std::string> names;
  for (const Trigger& one : triggers_) {
    if (!one.names.empty()) names.insert(one.names.front());
  }
  return {names.begin(), names.end()};
}

bool Triggers::covers(const std::string& sign) const {
  return std::ranges::any_of(triggers_, [&sign](const Trigger& one) {
    return !one.names.empty() && one.signs.contains(sign);
  });
}

}  // namespace faultline
