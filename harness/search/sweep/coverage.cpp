#include "harness/search/sweep/coverage.hpp"

#include <nlohmann/json.hpp>
#include <set>

#include "harness/search/sweep/cases.hpp"
#include "harness/search/sweep/shares.hpp"

namespace faultline::sweep {
namespace {

bool is_crash_at_change(const std::string& point, const std::string& fault) {
  return changes_file(point) && (fault == "kill" || fault == "power");
}

// Adds the sweep of one combination to a sum.
class CellCounter {
 public:
  CellCounter(std::string prefix, Coverage& sum) : prefix_(std::move(prefix)), sum_(sum) {}

  void add(const RunRecord& record) {
    const Label& label = *record.swept;
    if (label.number == 0) {
      if (label.is_retry) return;
      sum_.scenarios.done += label.is_gentle ? 0 : 1;
      if (record.passes_as_survey() && label.is_gentle) gentler_.insert(label.scenario);
      if (!record.passes_as_survey()) failed_.insert(label.scenario);
      return;
    }
    const std::string name = class_of(label.point);
    Square& square = sum_.grid[prefix_ + name][label.fault];
    for (const std::string& change : label.unswept) sum_.omissions[kUnswept][prefix_ + change] = 1;
    ++tried_;
    ++sum_.faults[label.fault];
    ++square.cases.done;
    sum_.cpu_seconds += record.cpu_seconds;
    const bool is_worst =
        (record.verdict == Verdict::invalid && ++square.invalid == 1) ||
        (record.verdict == Verdict::unknown && ++square.undecided == 1 && square.invalid == 0);
    if (is_worst || square.example.empty()) square.example = record.kept;
    if (record.verdict == Verdict::unknown) ++sum_.undecided;
    if (record.verdict == Verdict::unknown || !label.has_struck) return;
    (place_of(label.point).empty() ? points_ : places_).insert(label.point);
    classes_.insert(name);
    if (is_crash_at_change(name, label.fault)) crashed_.insert(name);
  }

  void finish(const Scope& scope, Shard shard) {
    for (const std::string& name : failed_)
      (gentler_.contains(name) ? sum_.gentler : sum_.left_out).push_back(prefix_ + name);
    for (const auto& [name, why] : scope.skipped) sum_.skipped[prefix_ + name] = why;
    for (const auto& [reason, calls] : scope.omissions) {
      auto& all = sum_.omissions[reason];
      for (const auto& [name, count] : calls) all[prefix_ + name] = count;
    }
    // Once the cases are known, a fault that fits no point is not missed.
    for (const std::string& fault : scope.hash.empty() ? scope.faults : std::vector<std::string>())
      sum_.faults.try_emplace(fault);
    std::set<std::string> to_crash;
    for (const auto& [name, faults] : scope.classes) {
      for (const auto& [fault, cases] : faults) {
        sum_.grid[prefix_ + name][fault].cases.all = cases;
        sum_.faults.try_emplace(fault);
        if (is_crash_at_change(name, fault)) to_crash.insert(name);
      }
    }
    const auto add = [](Share& share, std::size_t done, std::size_t all) {
      share = {share.done + done, share.all + all};
    };
    add(sum_.scenarios, 0, scope.scenarios);
    add(sum_.cases, tried_, scope.cases);
    add(sum_.points, points_.size(), scope.points);
    add(sum_.places, places_.size(), scope.places);
    add(sum_.classes, classes_.size(), scope.classes.size());
    add(sum_.crashed_classes, crashed_.size(), to_crash.size());
    sum_.knows_cases &= !scope.hash.empty();
    const std::size_t own = size_of_share(scope.cases, shard);
    sum_.left_in_shard += own - std::min(own, tried_);
  }

 private:
  const std::string prefix_;
  Coverage& sum_;
  std::size_t tried_ = 0;
  std::set<std::string> failed_;
  std::set<std::string> gentler_;
  std::set<std::string> points_;
  std::set<std::string> places_;
  std::set<std::string> classes_;
  std::set<std::string> crashed_;
};

}  // namespace

bool Coverage::is_complete() const {
  return knows_cases && cases.all > 0 && cases.done == cases.all && undecided == 0 &&
         left_out.empty() && gentler.empty() && omissions.empty();
}

double Coverage::cpu_seconds_left() const {
  if (cases.done == 0) return 0;
  return cpu_seconds / static_cast<double>(cases.done) * static_cast<double>(left_in_shard);
}

Coverage coverage_of(const Campaign& campaign, const std::vector<RunRecord>& records) {
  Coverage sum;
  for (std::size_t i = 0; i < campaign.scopes.size(); ++i) {
    CellCounter counter(campaign.cells.size() > 1 ? campaign.cells[i].name + ": " : "", sum);
    for (const RunRecord& record : records) {
      if (record.swept && record.cell == i) counter.add(record);
    }
    counter.finish(campaign.scopes[i], campaign.shard);
  }
  return sum;
}

nlohmann::ordered_json to_json(const Coverage& coverage) {
  using Json = nlohmann::ordered_json;
  const auto if_known = [&coverage](const Json& value) {
    return coverage.knows_cases ? value : Json();
  };
  return {
      {"complete", coverage.is_complete()},
      {"cases", if_known(coverage.cases.all)},
      {"tried", coverage.cases.done},
      {"undecided", coverage.undecided},
      {"faults", coverage.faults},
      {"left", if_known(coverage.left_in_shard)},
      {"left-out", if_known(coverage.omissions)},
      {"cpu-seconds-left", coverage.cases.done > 0 ? Json(coverage.cpu_seconds_left()) : Json()},
      {"points", if_known(coverage.points.all)},
      {"points-struck", coverage.points.done},
      {"places", if_known(coverage.places.all)},
      {"places-held", coverage.places.done},
      {"classes", if_known(coverage.classes.all)},
      {"classes-struck", coverage.classes.done},
      {"file-classes", if_known(coverage.crashed_classes.all)},
      {"file-classes-crashed", coverage.crashed_classes.done},
      {"scenarios", coverage.scenarios.all},
      {"scenarios-played", coverage.scenarios.done},
      {"scenarios-made-gentler", coverage.gentler},
      {"scenarios-left-out", coverage.left_out},
      {"scenarios-skipped", coverage.skipped}};
}

}  // namespace faultline::sweep
