#include "harness/session/performance.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <unordered_map>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/quantile.hpp"
#include "harness/plan/requirement.hpp"
#include "harness/verdict/service.hpp"

namespace faultline {
namespace {

// Measures how long clients waited for any answer.
class OutageClock {
 public:
  void invoke(Time now) {
    if (!since_) since_ = now;
    ++open_;
  }
  void complete(Time now, bool answered) {
    --open_;
    if (!answered) return;
    end(now);
    since_ = open_ > 0 ? std::optional(now) : std::nullopt;
  }
  void end(Time now) {
    if (since_) longest_ = std::max(longest_, now - *since_);
  }
  Duration longest() const { return longest_; }

 private:
  std::optional<Time> since_;  // clients have been waiting for an answer
  std::size_t open_ = 0;
  Duration longest_ = 0;
};

struct OpenOperation {
  Time invoked = 0;
  ServiceFigures* figures = nullptr;  // of its function
  OutageClock* outage = nullptr;
};

// `parts`: into how many parts one is divided.
double rounded(double number, double parts = 1000) {
  return std::round(number * parts) / parts;
}

double milliseconds(Duration duration) {
  const std::int64_t microseconds = duration / kMicrosecond;
  return static_cast<double>(microseconds) / 1000;
}

Json to_json(const Performance& performance, const ServiceFigures& figures) {
  Json json{{"operations", figures.operations}, {"answered", figures.latencies.size()}};
  if (figures.operations > 0) json["errors"] = rounded(figures.errors(), 1e6);
  if (const auto a_second = performance.throughput(figures)) {
    json["throughput"] = rounded(*a_second);
  }
  if (!figures.latencies.empty()) {
    json["latency_ms"] = {{"p50", milliseconds(quantile(figures.latencies, 50))},
                          {"p95", milliseconds(quantile(figures.latencies, 95))},
                          {"p99", milliseconds(quantile(figures.latencies, 99))},
                          {"max", milliseconds(figures.latencies.back())}};
  }
  json["outage_ms"] = milliseconds(figures.outage);
  return json;
}

// Returns nullopt if there is nothing to measure.
std::optional<double> measure(const Requirement& requirement, const Performance& performance,
                              const ServiceFigures& figures) {
  if (figures.operations == 0) return {};
  switch (requirement.metric) {
    case Requirement::Metric::throughput: return performance.throughput(figures);
    case Requirement::Metric::errors: return figures.errors();
    case Requirement::Metric::outage: return static_cast<double>(figures.outage);
    case Requirement::Metric::latency: break;
  }
  if (figures.latencies.empty()) return {};
  return static_cast<double>(quantile(figures.latencies, requirement.percent));
}

}  // namespace

double ServiceFigures::errors() const {
  return 1 - static_cast<double>(latencies.size()) / static_cast<double>(operations);
}

std::optional<double> Performance::throughput(const ServiceFigures& figures) const {
  if (lasted <= 0) return std::nullopt;
  return static_cast<double>(figures.latencies.size()) / to_seconds(lasted);
}

Performance performance_of(const History& history) {
  Performance performance;
  OutageClock all_outages;
  std::map<std::string, OutageClock> outages;
  std::unordered_map<Process, OpenOperation> open;
  std::optional<Time> begin;
  std::optional<Time> healed;
  Time end = 0;
  for (const Op& op : history) {
    if (op.is_nemesis() && op.f == f::kHealed && !healed) healed = op.time;
    if (op.is_nemesis()) continue;
    if (op.type == OpType::invoke) {
      if (healed) continue;
      begin = begin.value_or(op.time);
      const std::string& name = op.f.name();
      OpenOperation& now = open[op.process];
      now = {op.time, &performance.functions[name], &outages[name]};
      ++now.figures->operations;
      ++performance.all.operations;
      now.outage->invoke(op.time);
      all_outages.invoke(op.time);
      end = op.time;
      continue;
    }
    const auto invoked = open.find(op.process);
    if (invoked == open.end()) continue;
    const OpenOperation was = invoked->second;
    open.erase(invoked);
    const bool answered = is_answer(op);
    if (answered) {
      was.figures->latencies.push_back(op.time - was.invoked);
      performance.all.latencies.push_back(op.time - was.invoked);
    }
    if (healed) continue;
    was.outage->complete(op.time, answered);
    all_outages.complete(op.time, answered);
    end = op.time;
  }
  end = healed.value_or(end);
  const auto conclude = [end](ServiceFigures& figures, OutageClock& outages_of) {
    outages_of.end(end);
    figures.outage = outages_of.longest();
    std::ranges::sort(figures.latencies);
  };
  conclude(performance.all, all_outages);
  for (auto& [name, figures] : performance.functions) conclude(figures, outages[name]);
  performance.lasted = end - begin.value_or(end);
  return performance;
}

std::vector<RequirementResult> check_requirements(const TestPlan& plan,
                                                  const Performance& performance) {
  std::vector<RequirementResult> results;
  for (const std::string& text : plan.requirements) {
    const Requirement requirement = require(parse_requirement(text));
    const std::string& function = requirement.function;
    const auto found = performance.functions.find(function);
    const ServiceFigures figures = function.empty()                       ? performance.all
                                   : found == performance.functions.end() ? ServiceFigures()
                                                                          : found->second;
    RequirementResult& result = results.emplace_back();
    result.requirement = text;
    if (const auto measured = measure(requirement, performance, figures)) {
      result.measured = requirement.show(*measured);
      result.is_met = requirement.holds(*measured);
    } else {
      result.measured = fmt::format("nothing was measured, as no {} was {}",
                                    function.empty() ? "operation" : function,
                                    figures.operations == 0 ? "invoked" : "answered");
    }
  }
  return results;
}

Json to_json(const Performance& performance) {
  Json functions = Json::object();
  for (const auto& [name, figures] : performance.functions) {
    functions[name] = to_json(performance, figures);
  }
  return {{"seconds", rounded(to_seconds(performance.lasted))},
          {"all", to_json(performance, performance.all)},
          {"functions", std::move(functions)}};
}

}  // namespace faultline
