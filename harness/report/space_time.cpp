#include "harness/report/space_time.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <utility>

namespace faultline {
namespace {

using Rows = std::vector<SpaceTime::Row>;

// A message that took time comes first among the events of its instant, since it causes them.
void sort_by_time(Rows& rows) {
  std::ranges::stable_sort(rows, {}, [](const SpaceTime::Row& row) {
    return std::pair(row.at, row.sender == SpaceTime::kNoLane || row.sent == row.at);
  });
}

// Returns for each row how many rows it is away from the nearest marked row or moment. The way
// back to one counts threefold, since causes come before their effects.
std::vector<std::size_t> distances(const Rows& rows, const std::vector<Time>& moments) {
  constexpr std::size_t kAfterwards = 3;
  std::vector<std::size_t> distance(rows.size(), kAfterwards * rows.size());
  for (const Time moment : moments) {
    const auto next = std::ranges::lower_bound(rows, moment, {}, &SpaceTime::Row::at);
    distance[std::min(static_cast<std::size_t>(next - rows.begin()), rows.size() - 1)] = 1;
  }
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].marked) distance[i] = 0;
    if (i > 0) distance[i] = std::min(distance[i], distance[i - 1] + kAfterwards);
  }
  for (std::size_t i = rows.size() - 1; i > 0; --i) {
    distance[i - 1] = std::min(distance[i - 1], distance[i] + 1);
  }
  // A message is also as near as its sending: the replication of a marked write may end much later.
  std::vector<std::size_t> nearest = distance;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].sender == SpaceTime::kNoLane || rows[i].sent >= rows[i].at) continue;
    const auto sent = std::ranges::lower_bound(rows, rows[i].sent, {}, &SpaceTime::Row::at);
    nearest[i] = std::min(nearest[i], distance[static_cast<std::size_t>(sent - rows.begin())] + 1);
  }
  return nearest;
}

// A row with half the weight is kept from twice as far away.
std::size_t weight_of(SpaceTime::Kind kind) {
  switch (kind) {
    case SpaceTime::Kind::finding:
    case SpaceTime::Kind::fault:
    case SpaceTime::Kind::state: return 1;
    case SpaceTime::Kind::log: return 8;
    case SpaceTime::Kind::lost: return 20;
    case SpaceTime::Kind::message: return 30;
    case SpaceTime::Kind::operation:
    case SpaceTime::Kind::commit: break;
  }
  return 50;
}

void rank_rows(Rows& rows, const std::vector<Time>& moments) {
  constexpr std::size_t kRepeated = 4;  // such as a heartbeat
  constexpr std::size_t kBystander = 4;
  std::vector<std::size_t> cost = distances(rows, moments);
  std::map<std::pair<int, int>, std::string_view> last_text;  // by sender and lane
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const SpaceTime::Row& row = rows[i];
    const bool is_repeated = row.lane != SpaceTime::kNoLane &&
                             std::exchange(last_text[{row.sender, row.lane}], row.text) == row.text;
    cost[i] *= weight_of(row.kind);
    if (is_repeated) cost[i] *= kRepeated;
    if (row.is_bystander) cost[i] *= kBystander;
    if (row.is_in_story) cost[i] = std::min<std::size_t>(cost[i], 1);
  }
  std::vector<std::size_t> order(rows.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return cost[i]; });
  for (std::size_t rank = 0; rank < order.size(); ++rank) rows[order[rank]].rank = rank;
}

}  // namespace

std::size_t SpaceTime::left_out() const {
  std::size_t sum = left_out_at_end;
  for (const Row& row : rows) sum += row.left_out;
  return sum;
}

std::string SpaceTime::extent() const {
  const std::size_t all = rows.size() + left_out();
  return fmt::format(
      "{:.3f} s to {:.3f} s: {}{} event{}", to_seconds(window.from), to_seconds(window.to),
      all > rows.size() ? fmt::format("{} of ", rows.size()) : "", all, all == 1 ? "" : "s");
}

std::string_view to_string(SpaceTime::Kind kind) {
  constexpr std::array<std::string_view, 8> kNames{"message", "lost",  "operation", "log",
                                                   "commit",  "state", "fault",     "finding"};
  return kNames.at(static_cast<std::size_t>(kind));
}

void arrange(SpaceTime& diagram, const std::vector<Time>& moments, std::size_t max_rows) {
  if (diagram.rows.empty()) return;
  sort_by_time(diagram.rows);
  rank_rows(diagram.rows, moments);
  Rows kept;
  std::size_t left_out = 0;
  for (SpaceTime::Row& row : diagram.rows) {
    if (row.rank >= max_rows) {
      ++left_out;
      continue;
    }
    row.left_out = std::exchange(left_out, 0);
    kept.push_back(std::move(row));
  }
  diagram.rows = std::move(kept);
  diagram.left_out_at_end = left_out;
}

}  // namespace faultline
