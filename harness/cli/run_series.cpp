#include "harness/cli/run_series.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "harness/core/tools/counted.hpp"
#include "harness/report/results.hpp"

namespace faultline::cli {
namespace {

std::string first_of(std::span<const std::uint64_t> seeds) {
  constexpr std::size_t kMost = 5;
  return fmt::format("{}{}", fmt::join(seeds.first(std::min(seeds.size(), kMost)), ", "),
                     seeds.size() > kMost ? ", ..." : "");
}

}  // namespace

void RunSeries::add(std::uint64_t seed, const Judgement& judgement, bool is_known_failure) {
  seeds_[is_known_failure ? Verdict::valid : judgement.report.verdict].push_back(seed);
  last_ = seed;
  tally_.add(judgement.report.verdict, judgement.meets_requirements(), is_known_failure);
}

std::string RunSeries::reason() const {
  if (tally_.verdict() != Verdict::valid) return summary();
  if (tally_.runs() == 1 && tally_.known == 1) return "all failures of this run are known";
  const std::string known =
      tally_.known == 0 ? "" : fmt::format(", {} of them with known failures", tally_.known);
  const bool has_gaps = tally_.runs() > 0 && last_ - first_ + 1 != tally_.runs();
  const std::string seeds =
      has_gaps ? first_of(seeds_.at(Verdict::valid)) : fmt::format("{} to {}", first_, last_);
  return fmt::format("all {} runs (seeds {}){}", tally_.runs(), seeds, known);
}

void RunSeries::print_verdict() const {
  const std::string of_all = planned_ > 0 ? fmt::format(" of {}", planned_) : "";
  if (tally_.missing > 0) fmt::print("\nInterrupted after {}{} runs\n", tally_.runs(), of_all);
  fmt::print("\n{}\n", verdict_line(tally_.verdict(), reason()));
  if (tally_.broken > 0) {
    fmt::print("REQUIREMENT NOT MET: in {} of {}\n", tally_.broken, counted(tally_.runs(), "run"));
  }
}

void RunSeries::print_places(const RunDirectory& last, const std::string& repeat) const {
  fmt::print("  results  {}\n", last.path().parent_path().string());
  fmt::print("  repeat   {}\n", repeat);
}

std::string RunSeries::summary() const {
  const auto found = seeds_.find(tally_.verdict());
  if (found == seeds_.end()) return "the other runs did not take place";
  const std::vector<std::uint64_t>& seeds = found->second;
  return fmt::format("{} of {} runs (seed{} {})", seeds.size(), tally_.runs(),
                     seeds.size() == 1 ? "" : "s", first_of(seeds));
}

}  // namespace faultline::cli
