// A Racer runs the searches of this folder for linearizability/decide.hpp: one with the model's
// guide, if there is one, and the plain algorithm. Only one thread may use it.
#pragma once

#include <chrono>

#include "checkers/guided/guided_search.hpp"
#include "checkers/linearizability/decide.hpp"

namespace faultline::guided {

// Decision::search has these names for them.
inline constexpr std::string_view kGuided = "guided";
inline constexpr std::string_view kPlain = "plain";

class Racer {
 public:
  // The first three arguments must outlive it.
  Racer(const ObjectHistory& object, const Model& model, const Limits& limits,
        const Reductions& reductions);

  // If there is a guide, this runs it alone and then beside the plain search, for as long as nearly
  // all histories need. This function and the next return nullopt if the history is not decided.
  std::optional<Decision> take_head_start();
  // Runs each search for about the time that the other searches need for `slice` steps.
  std::optional<Decision> take_turn(std::uint64_t slice);

  std::chrono::steady_clock::time_point start() const { return start_; }
  std::size_t longest() const { return longest_; }  // No order so far had more operations.
  std::uint64_t visited() const { return visited_; }
  std::size_t memory_bytes() const;

 private:
  std::optional<Decision> run(std::optional<GuidedSearch>& search, std::uint64_t steps);
  bool is_within_limits() const;
  Decision decision_of(const GuidedSearch& search, Progress progress) const;

  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  const ObjectHistory& object_;
  const Model& model_;
  const Limits& limits_;
  const bool refutes_;
  std::optional<GuidedSearch> guided_;
  std::optional<GuidedSearch> plain_;
  bool has_begun_plain_ = false;
  std::uint64_t spent_ = 0;
  std::uint64_t visited_ = 0;
  std::size_t longest_ = 0;
};

}  // namespace faultline::guided
