// CommandSeeds: the source of the runs of `faultline run`: one command under one seed after the
// other. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "harness/core/tested_command.hpp"
#include "harness/search/engine/search.hpp"
#include "harness/search/sources/seed_set.hpp"

namespace faultline {

class CommandSeeds final : public RunSource {
 public:
  struct Options {
    TestedCommand command;
    SeedsToTry seeds;
    std::uint64_t first_seed = 1;
    std::optional<Duration> time_limit;  // Without one, it follows the runs that have passed.
    bool may_hold = true;
    std::string results;  // The runs that fail are stored there.
  };
  // Gets each run that has a result, and returns whether the search goes on.
  using Read = std::function<bool(FinishedTrial)>;

  CommandSeeds(Options options, Read read) : options_(std::move(options)), read_(std::move(read)) {}

  std::optional<Trial> propose() override;
  // Removes a run that was cut short or could not be done, and throws the error of the latter.
  bool see(FinishedTrial finished) override;

 private:
  Duration time_limit() const;

  const Options options_;
  const Read read_;
  std::size_t begun_ = 0;
  std::optional<Duration> longest_pass_;
};

}  // namespace faultline
