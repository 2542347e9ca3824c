#include "harness/environments/virtual/holds/place_points.hpp"

#include <algorithm>

#include "harness/core/hold.hpp"
#include "harness/environments/virtual/holds/breakpoints.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {

void PlacePoints::begin_survey() {
  is_surveying_ = true;
  prepared_files_.clear();
}

void PlacePoints::await(std::string pattern) {
  awaited_ = std::move(pattern);
  prepared_files_.clear();
}

bool PlacePoints::is_unlisted(NodeId node, const Place& place) {
  const std::set<const Place*>& listed = listed_[node];
  return place.kind == Place::Kind::synchronization && !listed.contains(&place) &&
         listed.size() < PointTable::kMaxPoints;
}

void PlacePoints::prepare(const Thread& thread) {
  if (!is_surveying_ && awaited_.empty()) return;
  const Process& process = *thread.process;
  for (std::size_t& next = prepared_files_[process.memory]; next < process.image.code.size();) {
    const LoadedFile file = supervisor_.code.of(thread, process.image.code[next++]);
    std::vector<const Place*> places;
    if (is_surveying_) {
      for (const Place& place : file.code->places().all()) {
        if (is_unlisted(process.host->node, place)) places.push_back(&place);
      }
    }
    set_breakpoints(thread.tracee, file, places);
    if (!awaited_.empty()) set_breakpoints(thread.tracee, file, file.code->places_named(awaited_));
  }
}

// A node that is starting passes many places, but no client or other node can race with it yet.
Duration PlacePoints::visit(const Thread& thread, const Place& place) {
  const NodeId node = thread.process->host->node;
  if (is_surveying_ && is_unlisted(node, place) && !supervisor_.points->is_starting(node)) {
    PointVisit visit{node, point_at_place(place.name), supervisor_.run_time(), 1};
    for (const auto& [other, places] : listed_) {
      if (places.contains(&place)) visit.ahead.push_back(other);
    }
    visits_.push_back(std::move(visit));
    listed_[node].insert(&place);
  }
  if (awaited_.empty() || !matches_place(awaited_, place.name)) return 0;
  return supervisor_.points->reach_place(thread, place);
}

}  // namespace faultline::virtual_time
