// Lagging: holds what the latest runs of a search have shown, until it is due. A run does not learn
// from the few runs right before it, which may still be going on. So what it learns depends only on
// the seeds, and not on the order in which runs end. One thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace faultline {

template <class Lesson>
class Lagging {
 public:
  // The lag is one in `part` of the runs so far, and at most 32. So a short search learns early,
  // and a long one seldom waits for a slow run.
  explicit Lagging(std::uint64_t part) : part_(part) {}

  // Returns whether all runs have ended from which the next one should learn. If the next one
  // begins sooner, it learns from those of them that have ended.
  bool is_ready() const {
    return std::ranges::none_of(
        recent_, [this](const auto& each) { return is_due(each.second) && !each.second.lesson; });
  }

  // Notes that a run begins, and returns what is due by now. Later runs have greater numbers.
  std::vector<Lesson> begin(std::uint64_t run) {
    std::vector<Lesson> due;
    for (auto each = recent_.begin(); each != recent_.end();) {
      const bool is_taken = each->second.lesson && is_due(each->second);
      if (is_taken) due.push_back(std::move(*each->second.lesson));
      each = is_taken ? recent_.erase(each) : std::next(each);
    }
    recent_[run] = {begun_++};
    return due;
  }

  // Does nothing if begin() was not called for the run.
  void end(std::uint64_t run, Lesson lesson) {
    const auto recent = recent_.find(run);
    if (recent != recent_.end()) recent->second.lesson = std::move(lesson);
  }

 private:
  struct RecentRun {
    std::uint64_t position = 0;  // So many runs began before it.
    std::optional<Lesson> lesson = {};
  };

  bool is_due(const RecentRun& run) const {
    constexpr std::uint64_t kMaxLag = 32;
    return run.position + std::min(begun_ / part_ + 1, kMaxLag) < begun_;
  }

  std::uint64_t part_;
  std::uint64_t begun_ = 0;
  std::map<std::uint64_t, RecentRun> recent_;
};

}  // namespace faultline
