// FaultTotals: sums up the faults and the operations of a campaign's runs, for its page.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/json/json_value.hpp"
#include "harness/search/records/campaign.hpp"

namespace faultline {

class FaultTotals {
 public:
  explicit FaultTotals(const std::vector<RunRecord>& records) {
    for (const RunRecord& record : records) {
      if (record.coverage.nodes > 0) add(record);
    }
  }

  Json json() const {
    Json faults = Json::array();
    for (const auto& [name, fault] : faults_) {
      faults.push_back({{"name", name},
                        {"times", fault.times},
                        {"runs", fault.runs},
                        {"invalid", fault.invalid}});
    }
    return {{"runs", runs_},
            {"faults", faults},
            {"without_faults", without_},
            {"nodes", clusters_},
            {"unjudged", rules_.lines()}};
  }
  Json outcomes() const {
    Json all = Json::array();
    for (const auto& [f, sum] : operations_) {
      all.push_back({{"f", f}, {"ok", sum.ok}, {"fail", sum.fail}, {"info", sum.info}});
    }
    return all;
  }

 private:
  struct FaultCounts {
    std::int64_t times = 0;
    std::size_t runs = 0;
    std::size_t invalid = 0;
  };

  void add(const RunRecord& record) {
    ++runs_;
    rules_.add(record.coverage.rules);
    ++clusters_[record.coverage.nodes];
    bool has_faults = false;
    for (const auto& [name, times] : record.coverage.faults) {
      if (times == 0) continue;  // it was asked for in vain
      has_faults = true;
      FaultCounts& fault = faults_[name];
      fault.times += times;
      ++fault.runs;
      if (record.verdict == Verdict::invalid) ++fault.invalid;
    }
    if (!has_faults) ++without_;
    for (const auto& [f, outcomes] : record.coverage.operations) {
      RunCoverage::Outcomes& sum = operations_[f];
      sum.ok += outcomes.ok;
      sum.fail += outcomes.fail;
      sum.info += outcomes.info;
    }
  }

  std::size_t runs_ = 0;
  std::size_t without_ = 0;
  std::map<int, std::size_t> clusters_;  // by their number of nodes
  std::map<std::string, FaultCounts> faults_;
  std::map<std::string, RunCoverage::Outcomes> operations_;
  RuleCoverage rules_;
};

}  // namespace faultline
