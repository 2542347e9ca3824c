#include "harness/report/cluster_view.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

namespace faultline {

void add_states(const NodeStates& states, Time focus, ClusterView& view) {
  constexpr std::ptrdiff_t kMaxProgress = 10'000;
  for (const NodeStates::Stretch& stretch : states.stretches) {
    if (stretch.phase == NodeStates::Phase::down) view.down.push_back(stretch);
  }
  const auto& all = states.progress;
  const std::ptrdiff_t at_focus =
      std::ranges::upper_bound(all, focus, {}, &NodeStates::Progress::at) - all.begin();
  const auto end =
      all.begin() + std::min(std::ssize(all), std::max(at_focus + kMaxProgress / 10, kMaxProgress));
  view.progress.assign(end - std::min(end - all.begin(), kMaxProgress), end);
  if (end != all.end()) view.progress_until = end->at;
}

Json to_json(const ClusterView& view) {
  const auto time_or_null = [](Time time) { return time == kNever ? Json() : Json(time); };
  Json changes = Json::array();
  for (const ClusterView::Change& change : view.changes) {
    Json conditions = Json::array();
    for (const FailureStory::Condition one : change.conditions)
      conditions.push_back(to_string(one));
    changes.push_back({{"at", change.at}, {"conditions", conditions}, {"cut", change.cut}});
  }
  Json down = Json::array();
  for (const NodeStates::Stretch& one : view.down)
    down.push_back(Json::array({one.node, one.begin, time_or_null(one.end)}));
  // A list of so many would need memory even to be destroyed, so this is a text with a line for
  // each.
  std::string progress;
  for (const auto& [node, at, term, log, commit] : view.progress)
    progress += fmt::format("{} {} {} {} {}\n", node, at, term, log, commit);
  return {{"nodes", view.nodes},
          {"changes", std::move(changes)},
          {"traced", view.is_traced},
          {"down", std::move(down)},
          {"progress", std::move(progress)},
          {"progress_until", time_or_null(view.progress_until)},
          {"debug", view.debug}};
}

}  // namespace faultline
