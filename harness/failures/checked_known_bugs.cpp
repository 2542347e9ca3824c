#include "harness/failures/checked_known_bugs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "checkers/kinds.hpp"
#include "checkers/store/functions.hpp"
#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/tools/closest_name.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/registry/registry.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

// The names that the signs of one target's bugs may use.
class SignVocabulary {
 public:
  explicit SignVocabulary(const TargetEntry& target)
      : kinds_(kinds::kOfCheckers.begin(), kinds::kOfCheckers.end()), events_(target.own_faults) {
    kinds_.insert(kinds_.end(), run_kind::kAll.begin(), run_kind::kAll.end());
    kinds_.emplace_back("check-failed");  // A folder's own checker reports this kind.
    kinds_.insert(kinds_.end(),
                  {kDifferentAnswers, kUnansweredCall, kFailingCall, kUnexplainedAnswer});
    for (const WorkloadEntry& each : workloads()) workloads_.emplace_back(each.name);
    for (const OwnWorkload& each : target.own_workloads) workloads_.emplace_back(each.name);
    for (const Setting& setting : target.settings) {
      for (const std::string_view value : setting.values) {
        settings_.push_back(fmt::format("{}={}", setting.name, value));
      }
    }
    for (const FaultKind& kind : fault_kinds()) events_.emplace_back(kind.name);
    for (const Symbol function : revisions::kOptional) events_.push_back(function.name());
    for (const Ability& ability : target.abilities) {
      for (const Symbol function : ability.functions) events_.push_back(function.name());
    }
  }

  std::vector<std::string> mistakes_in(const BugSigns& signs) const {
    Words mistakes;
    const auto check = [&](const char* field, const Words& names, const Words& known) {
      for (const std::string& name : names) {
        if (std::ranges::count(known, name) > 0) continue;
        const std::string meant = closest_name(name, known);
        mistakes.push_back(fmt::format("'{}' in '{}' is unknown{}", name, field,
                                       meant.empty() ? "" : fmt::format("; is it '{}'?", meant)));
      }
    };
    check("kinds", signs.kinds, kinds_);
    check("workloads", signs.workloads, workloads_);
    check("settings", alternatives_in(signs.settings), settings_);
    check("operations", without_nemesis_functions(signs.operations), events_);
    check("after", without_nemesis_functions(alternatives_in(signs.after)), events_);
    check("unless", without_nemesis_functions(alternatives_in(signs.unless)), events_);
    return mistakes;
  }

 private:
  using Words = std::vector<std::string>;

  // Removes marks, waits, and the functions that inject or heal a fault.
  static Words without_nemesis_functions(Words names) {
    std::erase_if(names, [](const std::string& name) {
      return !is_fault_or_cure(Symbol::of(name)) || fault_kind_of(Symbol::of(name)) != nullptr;
    });
    return names;
  }

  Words kinds_;
  Words events_;
  Words workloads_;
  Words settings_{"serializable=on", "serializable=off"};
};

}  // namespace

Result<KnownBugs> checked_known_bugs(const std::string& target_name) {
  const Result<TargetEntry> target = find_target(target_name);
  if (!target || !target->known_bugs) return KnownBugs();
  Result<KnownBugs> bugs = target->known_bugs();
  if (!bugs) return bugs;
  const SignVocabulary vocabulary(*target);
  std::string lines;
  for (const KnownBug& bug : bugs->all) {
    std::vector<BugSigns> all = bug.matches;
    all.insert(all.end(), bug.may_be.begin(), bug.may_be.end());
    for (const BugSigns& signs : all) {
      for (const std::string& mistake : vocabulary.mistakes_in(signs)) {
        lines += fmt::format("\n{}: {}", printable(bug.name), printable(mistake));
      }
    }
  }
  if (lines.empty()) return bugs;
  return Error{fmt::format("{}/known-bugs.json is invalid{}", target->folder, lines)};
}

}  // namespace faultline
