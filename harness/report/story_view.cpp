#include "harness/report/story_view.hpp"

#include <algorithm>

namespace faultline {

CounterexampleView view_of_story(const CounterexampleView& view) {
  CounterexampleView story;
  story.heading = view.heading;
  story.sentence = view.story->sentence;
  story.timed = view.timed;
  story.end = view.end;
  story.cause = view.cause;
  story.around = view.story->operations;
  story.failing = view.misfit();
  // If there is no room for all, the wrong one is drawn, and the last ones that began before its
  // answer.
  std::ranges::sort(story.around, std::ranges::greater(), [&story](const auto& operation) {
    return std::tuple(operation.invoked == story.failing.invoked,
                      operation.invoked < story.failing.returned, operation.invoked);
  });
  return story;
}

FaultsInTime faults_between(const std::vector<std::pair<Time, double>>& times,
                            const std::vector<RunPage::Fault>& faults, std::size_t most) {
  FaultsInTime found;
  for (const RunPage::Fault& fault : faults) {
    if (fault.from > times.back().first || fault.to < times.front().first) continue;
    found.shown.push_back(&fault);
  }
  if (found.shown.size() <= most) return found;
  found.omitted = found.shown.size() - most;
  const auto middle = found.shown.begin() + static_cast<std::ptrdiff_t>(most / 2);
  found.shown.erase(middle, middle + static_cast<std::ptrdiff_t>(found.omitted));
  return found;
}

}  // namespace faultline
