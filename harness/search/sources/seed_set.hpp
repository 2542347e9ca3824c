// SeedSet: many seeds as a person writes them: "1-1000", "7", "1-10,20". A plain value; sorted,
// none twice.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/core/time.hpp"

namespace faultline {

class SeedSet {
 public:
  static constexpr std::uint64_t kMost = 1'000'000;  // seeds in a set

  SeedSet() = default;
  explicit SeedSet(std::vector<std::uint64_t> seeds);  // in any order; twice counts once
  // Error: says what was expected; the caller names the place.
  static Result<SeedSet> parse(std::string_view text);

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  std::uint64_t at(std::size_t index) const;  // index < size()
  std::string text() const;                   // "1-10,20"; parse() reads it back
  // The first `most` ranges, and "..." if there are more.
  std::string text(std::size_t most) const;

  friend bool operator==(const SeedSet&, const SeedSet&) = default;

 private:
  struct Range {
    std::uint64_t first;
    std::uint64_t last;
    std::size_t before;  // seeds in the ranges before it
    friend bool operator==(const Range&, const Range&) = default;
  };
  std::vector<Range> ranges_;  // in order, with gaps between them
  std::size_t size_ = 0;
};

// Says which seeds `test` and `run` try, and for how long. A plain value.
struct SeedsToTry {
  std::optional<SeedSet> listed = {};
  std::size_t count = 1;
  std::optional<Duration> time = {};  // No run begins after so long.

  // Unless the seeds are listed, they begin with `first`, and each test takes `runs` of them.
  std::uint64_t at(std::size_t position, std::uint64_t first, int runs = 1) const {
    return listed ? listed->at(position) : first + position * static_cast<std::uint64_t>(runs);
  }
  // Returns whether a series that began at `begin` may begin another run.
  bool leaves_time(std::chrono::steady_clock::time_point begin) const {
    return !time || std::chrono::steady_clock::now() - begin < std::chrono::nanoseconds(*time);
  }
};

}  // namespace faultline
