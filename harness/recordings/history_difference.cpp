#include "harness/recordings/history_difference.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "harness/core/faults/functions.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

// A run of an earlier version has no call stack in the value of a strike.
bool lacks_only_stack(std::string_view recorded, std::string_view replayed) {
  constexpr std::size_t kPartsWithStack = 7;
  Json op = Json::parse(replayed, nullptr, false);
  if (!op.is_array() || op.size() != 6 || op[3] != kStrike.name() || !op[5].is_array() ||
      op[5].size() != kPartsWithStack)
    return false;
  op[5].erase(kPartsWithStack - 1);
  return op == Json::parse(recorded, nullptr, false);
}

std::optional<HistoryDifference> compare(std::string_view recorded, std::string_view replayed) {
  if (recorded == replayed) return std::nullopt;
  Lines before(recorded);
  Lines now(replayed);
  bool has_new_stacks = false;
  for (std::size_t number = 1;; ++number) {
    Line a;
    Line b;
    const bool more_before = before.next(a);
    const bool more_now = now.next(b);
    if (!more_before && !more_now) {
      return has_new_stacks
                 ? std::nullopt
                 : std::optional(HistoryDifference{number, "no line feed", "no line feed"});
    }
    if (more_before && more_now && a.text == b.text && a.terminated == b.terminated) continue;
    if (more_before && more_now && lacks_only_stack(a.text, b.text)) {
      has_new_stacks = true;
      continue;
    }
    return HistoryDifference{number, more_before ? excerpt(a.text) : "nothing",
                             more_now ? excerpt(b.text) : "nothing"};
  }
}

// The part of two histories that must be the same.
struct Comparable {
  std::string_view recorded;
  std::string_view replayed;
  std::string note;
};

std::string_view without_last_line(std::string_view text) {
  if (text.ends_with('\n')) text.remove_suffix(1);
  return text.substr(0, text.rfind('\n') + 1);
}

Comparable comparable(const History& history, std::string_view recorded,
                      std::string_view replayed) {
  if (!is_whole(history)) {
    const std::size_t whole_lines = recorded.rfind('\n') + 1;
    return {recorded.substr(0, whole_lines), replayed.substr(0, whole_lines),
            ", as far as it was recorded"};
  }
  if (stop_reason(history) == kInterrupted && recorded != replayed) {
    // The replay goes on to wait for its nodes before it writes the two events of `finished`.
    const std::string_view run = without_last_line(without_last_line(recorded));
    return {run, replayed.substr(0, run.size()), ", except that it was not interrupted"};
  }
  return {recorded, replayed, ""};
}

// Each line begins with its time, so equal sets of lines differ only within instants.
std::vector<std::string_view> sorted_lines(std::string_view text) {
  std::vector<std::string_view> all;
  Lines lines(text);
  for (Line line; lines.next(line);) all.push_back(line.text);
  std::ranges::sort(all);
  return all;
}

}  // namespace

HistoryComparison compare_histories(const History& history, std::string_view recorded,
                                    std::string_view replayed, bool is_from_schedule) {
  const Comparable texts = comparable(history, recorded, replayed);
  const std::optional<HistoryDifference> difference = compare(texts.recorded, texts.replayed);
  if (difference && is_from_schedule &&
      sorted_lines(texts.recorded) == sorted_lines(texts.replayed))
    return {std::nullopt, texts.note + ", except for the order of events within an instant"};
  return {difference, texts.note};
}

}  // namespace faultline
