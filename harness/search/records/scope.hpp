// The parts of a sweep that a campaign stores: what there is to try, and what one run has tried.
// Plain values.
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline::sweep {

// Omissions count what a sweep leaves out: first by the reason, and then by the name of the call. A
// reason is the obstacle of a Site, or one of those below.
using Omissions = std::map<std::string, std::map<std::string, std::size_t>>;
inline constexpr const char* kUntriedVisits = "visits";  // Their point has too many.
inline constexpr const char* kOtherChoices = "choices";  // One seed plays one item of `one-of`.
inline constexpr const char* kUnswept = "unswept";       // See Label::unswept.
inline constexpr const char* kUncounted = "uncounted";   // An older version has stored the sweep.

struct Scope {
  std::size_t scenarios = 0;                   // It is 0 if the combination is not swept.
  std::map<std::string, std::string> skipped;  // This says why the target cannot play the others.
  // The rest is known only when all scenarios have been played.
  std::string hash;  // It is the same for the same cases in the same order, and empty until then.
  std::size_t cases = 0;
  std::size_t points = 0;
  std::size_t places = 0;  // These are not counted among the points.
  std::map<std::string, std::map<std::string, std::size_t>> classes;  // This counts cases by fault.
  Omissions omissions = {};
  std::vector<std::string> faults = {};  // The target survives these. They are known at once.
};

// A Label says which scenario or case a run was.
struct Label {
  std::string scenario;
  bool is_gentle = false;  // The scenario had failed by itself, and this is its gentler form.
  std::size_t number = 0;  // Cases count from 1. A run without a strike has 0, and nothing below.
  std::string point = {};
  std::string role = {};
  std::string fault = {};
  std::string sequel = {};
  bool has_struck = false;
  // The run has changed files in these ways, which no step of any survey has shown.
  std::vector<std::string> unswept = {};
  bool is_retry = false;  // The scenario had missed its situation, and this run has another seed.

  // Returns "case 12 (kill at `sync log` in relay)" or "scenario relay".
  std::string text() const;
};

nlohmann::ordered_json to_json(const Scope& scope);
nlohmann::ordered_json to_json(const Label& label);
Result<Scope> scope_from_json(const nlohmann::ordered_json& json);
Result<Label> label_from_json(const nlohmann::ordered_json& json);

}  // namespace faultline::sweep
