#include "harness/failures/bug_matches.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <utility>

#include "checkers/variants.hpp"
#include "harness/core/faults/fault_op.hpp"
#include "harness/core/faults/fault_periods.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/failures/checked_known_bugs.hpp"
#include "harness/registry/registry.hpp"
#include "harness/store/source.hpp"
#include "harness/verdict/kinds.hpp"
#include "targets/engine/known_bugs.hpp"

namespace faultline {
namespace {

using NameSet = std::set<std::string>;

// A strike at a point counts as the fault that it amounts to, unless it only delays or resets.
std::string name_of_period(const History& history, const FaultPeriod& period) {
  const auto fault = FaultOp::of(history[period.completion.value_or(period.invocation)]);
  const bool is_like_another =
      fault && fault->strike &&
      (strikes_node(fault->strike->fault.effect) || is_disk_error(fault->strike->fault.effect));
  return std::string(is_like_another ? fault->amounts_to() : period.kind->name);
}

// Returns the faults, marks and operations that took effect until `end`, or may have, each with the
// last time at which it did.
std::map<std::string, Time> last_times(const History& history, Time end) {
  std::map<std::string, Time> times;
  for (const Op& op : history) {
    if (op.time > end) break;
    if (op.type == OpType::invoke || op.type == OpType::fail) continue;
    if (!op.is_nemesis() || is_mark(op.f) || op.error.empty()) times[op.f.name()] = op.time;
  }
  // An action that a trap has interrupted fails, but has done a part of its work.
  const auto trapped =
      static_cast<std::size_t>(std::ranges::find_if(history, is_of_trap) - history.begin());
  for (const NemesisOp& op : nemesis_ops(history)) {
    const FaultKind* const kind = fault_kind_of(history[op.invocation].f);
    if (kind != nullptr && op.invocation < trapped && op.completion > trapped &&
        history[trapped].time <= end)
      times[std::string(kind->name)] = history[trapped].time;
  }
  for (const FaultPeriod& fault : fault_periods(history)) {
    if (fault.from > end || fault.kind == nullptr) continue;
    Time& last = times[name_of_period(history, fault)];
    last = std::max(last, std::min(fault.to, end));
  }
  return times;
}

NameSet settings_in_force(const TestPlan& plan, const TargetEntry& target) {
  NameSet all(plan.settings.begin(), plan.settings.end());
  all.insert(plan.serializable ? "serializable=on" : "serializable=off");
  for (const Setting& setting : target.settings) {
    const std::string start = fmt::format("{}=", setting.name);
    const auto is_it = [&](const std::string& given) { return given.starts_with(start); };
    if (setting.values.empty() || std::ranges::any_of(plan.settings, is_it)) continue;
    all.insert(start + std::string(setting.values.front()));
  }
  return all;
}

bool occurs(std::string_view part, std::string_view text, std::int64_t times) {
  for (std::size_t at = 0; times > 0; --times, at += part.size()) {
    at = text.find(part, at);
    if (at == std::string_view::npos) return false;
  }
  return true;
}

// Brackets may list characters, as in a shell, or be a part of an identity that was pasted.
bool matches_pattern(const std::string& pattern, const std::string& text) {
  std::string literal;
  for (const char c : pattern) literal += c == '[' ? "[[]" : std::string(1, c);
  return ::fnmatch(pattern.c_str(), text.c_str(), 0) == 0 ||
         ::fnmatch(literal.c_str(), text.c_str(), 0) == 0;
}

// All that signs can ask of a finding.
class FindingTraits {
 public:
  FindingTraits(const TestPlan& plan, const TargetEntry& target, const History& history,
                const Report& check, const Finding& finding, const std::filesystem::path& run)
      : plan_(plan),
        run_(run),
        finding_(finding),
        variant_(variant_of(check, static_cast<std::size_t>(&finding - check.findings.data()))),
        seen_(finding.time.value_or(history.empty() ? 0 : history.back().time)),
        before_(last_times(history, seen_)),
        settings_(settings_in_force(plan, target)) {
    for (const std::size_t event : finding.events) {
      if (event >= history.size()) continue;
      operations_.insert(history[event].f.name());
      errors_.insert(history[event].error.name());
    }
    for (const auto& [name, value] : check.facts) facts_.insert(name);
  }

  bool fits_one_of(const std::vector<BugSigns>& all) const {
    return std::ranges::any_of(all, [this](const BugSigns& signs) { return fits(signs); });
  }

  bool has_evidence_of(const KnownBug& bug) const {
    return std::ranges::any_of(bug.may_be, [this](const BugSigns& signs) {
      return signs.are_particular() && fits(signs);
    });
  }

 private:
  static bool has_one(const NameSet& names, const std::vector<std::string>& wanted) {
    const auto is_there = [&](const std::string& name) { return names.contains(name); };
    return wanted.empty() || std::ranges::any_of(wanted, is_there);
  }

  static bool has_all(const NameSet& names, const std::vector<std::string>& wanted) {
    return std::ranges::all_of(wanted, [&](const std::string& alternatives) {
      return has_one(names, alternatives_in({alternatives}));
    });
  }

  bool fits_past(const BugSigns& signs) const {
    const std::vector<std::string> unless = alternatives_in(signs.unless);
    NameSet recent;
    for (const auto& [name, time] : before_) {
      if (std::ranges::count(unless, name) > 0) return false;
      if (signs.within_seconds == 0 || seen_ - time <= signs.within_seconds * kSecond) {
        recent.insert(name);
      }
    }
    return has_all(recent, signs.after);
  }

  bool fits_logs(const BugSigns& signs) const {
    if (signs.logged.empty()) return true;
    // Only a node's own log says why it has ended.
    const bool is_end = has_one(
        {finding_.kind}, {run_kind::kNodeCrashed, run_kind::kNodeExited, run_kind::kNodeDown});
    for (NodeId node = 0; node < plan_.nodes && !run_.empty(); ++node) {
      if (is_end && !has_one({node_name(node)}, finding_.nodes)) continue;
      const Result<Source> log = Source::open(run_ / (node_name(node) + ".log"));
      for (const std::string& text : signs.logged) {
        if (log && occurs(text, log->text(), signs.min_logged)) return true;
      }
    }
    return false;
  }

  bool fits(const BugSigns& signs) const {
    const auto is_identity = [&](const std::string& pattern) {
      return matches_pattern(pattern, finding_.identity) || matches_pattern(pattern, variant_);
    };
    return has_one({finding_.kind}, signs.kinds) && has_one({plan_.workload}, signs.workloads) &&
           (signs.identities.empty() || std::ranges::any_of(signs.identities, is_identity)) &&
           has_one(operations_, signs.operations) && has_one(errors_, signs.errors) &&
           has_one(facts_, signs.facts) && fits_past(signs) && has_all(settings_, signs.settings) &&
           plan_.nodes >= signs.min_nodes && plan_.nodes <= signs.max_nodes && fits_logs(signs);
  }

  const TestPlan& plan_;
  const std::filesystem::path& run_;
  const Finding& finding_;
  const std::string variant_;
  const Time seen_;
  const std::map<std::string, Time> before_;
  const NameSet settings_;
  NameSet operations_;
  NameSet errors_;
  NameSet facts_;
};

// An upgrade has several, with commas between them.
std::vector<Release> releases_in(const std::string& version, const TestPlan& plan) {
  std::vector<Release> all;
  std::istringstream parts(version);
  for (std::string part; std::getline(parts, part, plan.versions.size() > 1 ? ',' : '\0');) {
    if (Release release = Release::in(part); !release.text.empty()) {
      all.push_back(std::move(release));
    }
  }
  return all;
}

// Returns the bugs to name for one finding, and adds all that it could be to `possible`. A match is
// certain only if every node is known to have had the bug.
std::vector<BugMatch> matches_of(const KnownBugs& bugs, const std::vector<Release>& releases,
                                 const FindingTraits& traits, NameSet& possible) {
  std::vector<BugMatch> matching;
  std::vector<BugMatch> suspected;
  NameSet fitting;
  for (const KnownBug& bug : bugs.all) {
    const auto has_it = [&](const Release& release) { return bug.is_in(release); };
    const auto affected = std::ranges::find_if(releases, has_it);
    if (!releases.empty() && affected == releases.end()) continue;
    BugMatch match{bug.name, bug.about, bug.link, {}, releases.empty() ? "" : affected->text, ""};
    for (const Release& fix : bug.fixed_in) match.fixed_in.push_back(fix.text);
    if (traits.fits_one_of(bug.matches)) {
      match.is_certain = !releases.empty() && std::ranges::all_of(releases, has_it);
      matching.push_back(std::move(match));
    } else if (traits.fits_one_of(bug.may_be)) {
      fitting.insert(bug.name);
      if (traits.has_evidence_of(bug)) suspected.push_back(std::move(match));
    }
  }
  if (std::ranges::any_of(matching, &BugMatch::is_certain)) {
    std::erase_if(matching, [](const BugMatch& match) { return !match.is_certain; });
    return matching;
  }
  possible.merge(fitting);
  // Evidence that fits several bugs is particular to none of them.
  return matching.empty() && suspected.size() == 1 ? suspected : matching;
}

}  // namespace

std::string BugMatch::headline() const {
  return printable(fmt::format("{} {}: {}", is_certain ? "matches" : "may be", name, about));
}

std::string BugMatch::versions() const {
  return fmt::format(
      "{}; {}.", version.empty() ? "The tested version is not known" : "This is " + version,
      fixed_in.empty() ? "no release is known to fix it"
                       : fmt::format("it is fixed in {}",
                                     fmt::join(fixed_in, fixed_in.size() > 2 ? ", " : " and ")));
}

Result<BugMatches> match_known_bugs(const TestPlan& plan, const std::string& version,
                                    const History& history, const Report& report,
                                    const std::filesystem::path& run) {
  if (report.verdict != Verdict::invalid) return BugMatches();
  const Result<TargetEntry> target = find_target(plan.target);
  if (!target || !target->known_bugs) return BugMatches();
  const Result<KnownBugs> bugs = checked_known_bugs(plan.target);
  if (!bugs) return bugs.error();
  std::vector<BugMatch> all;
  NameSet possible;
  std::vector<std::pair<std::string, NameSet>> unnamed;  // a reason, and the bugs that it fits
  const std::vector<Release> releases = releases_in(version, plan);
  for (const Report& check : report.parts) {
    for (const Finding& finding : check.findings) {
      const FindingTraits traits(plan, *target, history, check, finding, run);
      NameSet fitting;
      std::vector<BugMatch> matches = matches_of(*bugs, releases, traits, fitting);
      possible.insert(fitting.begin(), fitting.end());
      if (matches.empty()) unnamed.emplace_back(finding.reason, std::move(fitting));
      for (BugMatch& match : matches) {
        match.kind = finding.kind;
        const auto known = std::ranges::find(all, match.name, &BugMatch::name);
        if (known != all.end()) known->reasons.push_back(finding.reason);
        match.reasons = known != all.end() ? known->reasons : std::vector{finding.reason};
        if (known == all.end()) {
          all.push_back(std::move(match));
        } else if (match.is_certain && !known->is_certain) {
          *known = std::move(match);
        }
      }
    }
  }
  // A finding that fits several bugs belongs to the one that the rest of the run has shown.
  for (const auto& [reason, fitting] : unnamed) {
    if (all.size() == 1 && fitting.contains(all.front().name))
      all.front().reasons.push_back(reason);
  }
  std::stable_partition(all.begin(), all.end(), [](const BugMatch& one) { return one.is_certain; });
  for (const BugMatch& match : all) possible.erase(match.name);
  return BugMatches{std::move(all), {possible.begin(), possible.end()}};
}

Json to_json(const BugMatch& match) {
  Json json{{"name", match.name},
            {"about", match.about},
            {"fit", match.is_certain ? "matches" : "may-be"},
            {"kind", match.kind},
            {"fixed_in", match.fixed_in}};
  if (!match.link.empty()) json["link"] = match.link;
  if (!match.version.empty()) json["version"] = match.version;
  return json;
}

}  // namespace faultline
