// SeriesOptions: the options with which `test` and `run` try several seeds. They have the names and
// meanings of a campaign's options.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/cli/command.hpp"
#include "harness/search/sources/seed_set.hpp"

namespace faultline::cli {

struct SeriesOptions {
  std::optional<std::string> seeds;
  std::optional<std::string> count;
  std::optional<std::string> time;
  bool keep_going = false;

  void add_to(Command& command, const char* about_keep_going);
  bool is_given() const { return seeds || count || time; }
  // `has_seed` says whether --seed was given, too. Throws UsageError.
  SeedsToTry read(bool has_seed, std::uint64_t max_count) const;
};

}  // namespace faultline::cli
