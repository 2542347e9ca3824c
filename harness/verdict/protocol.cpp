#include "harness/verdict/protocol.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/protocol/protocol_check.hpp"
#include "harness/core/protocol/rules.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/kinds.hpp"

namespace faultline {
namespace {

// Says from when on which rules cannot be judged.
class RuleLimits {
 public:
  RuleLimits(const CheckedRun& run, const Excuses& excuses, const MessageTally& tally)
      : excuses_(excuses),
        tally_(tally),
        has_programs_(run.has_programs()),
        voters_changed_(tally.members_changed) {
    for (const Op& op : run.history) {
      if (!op.is_nemesis() || op.type != OpType::invoke) continue;
      const std::optional<FaultOp> fault = FaultOp::of(op);
      if (fault) note_changes(*fault, op.time);
    }
    for (const FaultPeriod& fault : excuses.faults()) {
      if (fault.kind != nullptr && std::ranges::count(tally.wiping_faults, fault.kind->name) > 0)
        data_lost_ = std::min(data_lost_, fault.from);
      for (NodeId node = 0; node < run.plan.nodes && data_lost_ == kNever; ++node) {
        const bool may_lose = fault.kind != nullptr && (fault.kind->has(FaultKind::damages_data) ||
                                                        fault.kind->strike.f == kStartCorruption);
        if (may_lose && excuses.has_read_damaged_data(node_name(node), fault.from))
          data_lost_ = fault.from;
      }
    }
  }

  bool excuses(const RuleBreach& breach) const {
    const ProtocolRule* const broken = rule::named(breach.rule);
    const auto removed = removed_.find(breach.node);
    const bool may_be_empty = removed != removed_.end() && removed->second <= breach.at;
    return breach.at >= std::min(data_lost_, tally_.problem_since) ||
           std::ranges::count(tally_.skipped, breach.rule) > 0 ||
           (may_be_empty && broken != nullptr && broken->has(ProtocolRule::needs_memory)) ||
           (breach.caveat == RuleBreach::Caveat::voters && breach.at >= voters_changed_) ||
           (breach.caveat == RuleBreach::Caveat::disk && had_disk_fault(breach));
  }

  // Returns a clause for each group of rules that was not judged throughout.
  std::vector<std::string> clauses() const {
    std::vector<std::string> all;
    if (!tally_.skipped.empty())
      all.push_back(printable(fmt::format("{}, for this target", fmt::join(tally_.skipped, ", "))));
    if (voters_changed_ < data_lost_) {
      all.push_back(fmt::format("{} from {:.1f} s on, when the members changed",
                                rules_with(ProtocolRule::counts_voters),
                                to_seconds(voters_changed_)));
    }
    std::vector<std::string> removed;
    for (const auto& [node, time] : removed_) removed.push_back(node);
    if (!removed.empty()) {
      all.push_back(fmt::format("{} for {} after a removal", rules_with(ProtocolRule::needs_memory),
                                fmt::join(removed, ", ")));
    }
    if (data_lost_ != kNever)
      all.push_back(
          fmt::format("all rules from {:.1f} s on, when a disk lost data", to_seconds(data_lost_)));
    return all;
  }

 private:
  // A real system may let a node that was removed, or is to be a learner, begin without its data.
  void note_changes(const FaultOp& fault, Time at) {
    for (const auto& [what, node] : fault.changes) {
      if (what != "lead") voters_changed_ = std::min(voters_changed_, at);
      if ((what == "remove" || what == "add-learner") && has_programs_)
        removed_.try_emplace(node_name(node), at);
    }
  }

  bool had_disk_fault(const RuleBreach& breach) const {
    return std::ranges::any_of(breach.messages, [&](const RuleBreach::Message& message) {
      return excuses_.had_disk_fault(breach.node, message.sent);
    });
  }

  std::string rules_with(ProtocolRule::Trait trait) const {
    const Protocol protocol =
        tally_.protocol == name_of(Protocol::raft) ? Protocol::raft : Protocol::paxos;
    std::vector<std::string_view> names;
    for (const ProtocolRule* const one : rule::kAll) {
      if (one->has(trait) && one->is_of(protocol)) names.push_back(one->name);
    }
    return fmt::format("{}", fmt::join(names, ", "));
  }

  const Excuses& excuses_;
  const MessageTally& tally_;
  const bool has_programs_;
  Time voters_changed_;
  Time data_lost_ = kNever;
  std::map<std::string, Time> removed_;  // when each node was first
};

Value::List situations_of(const MessageTally& tally, bool wants_reached) {
  Value::List names;
  for (const auto& [name, is_reached] : tally.situations) {
    if (is_reached == wants_reached) names.emplace_back(name);
  }
  return names;
}

// Returns "; reached 11 of 13 situations, but never split-vote, snapshot".
std::string clause_of_situations(const MessageTally& tally) {
  if (tally.situations.empty()) return "";
  std::vector<std::string> missed;
  for (const Value& name : situations_of(tally, false)) missed.push_back(printable(name.text()));
  const std::size_t all = tally.situations.size();
  if (missed.size() == all) return fmt::format("; reached none of {} situations", all);
  return fmt::format("; reached {} of {} situations{}{}", all - missed.size(), all,
                     missed.empty() ? "" : ", but never ", fmt::join(missed, ", "));
}

Report report_of_breach(const RuleBreach& breach, std::size_t event) {
  const std::string name = printable(breach.rule);
  Report report =
      conclude("protocol", {{run_kind::kBrokenRule,
                             fmt::format("the rule {} is broken at {:.3f} s: {}", name,
                                         to_seconds(breach.at), printable(breach.sentence)),
                             name,
                             {event},
                             {printable(breach.node)},
                             breach.at}});
  if (const ProtocolRule* const broken = rule::named(breach.rule))
    report.text =
        fmt::format("The rule {} says that {}.\nThese messages break it:\n", name, broken->demand);
  for (const RuleBreach::Message& one : breach.messages) {
    report.text += printable(fmt::format("{:12.6f} s  {} -> {}  {}", to_seconds(one.sent), one.from,
                                         one.to, one.text)) +
                   "\n";
  }
  return report;
}

}  // namespace

std::optional<Report> check_protocol(const CheckedRun& run, const Excuses& excuses) {
  const History& history = run.history;
  const auto is_mark_of = [](const Op& op, Symbol f) {
    return op.f == f && op.is_nemesis() && op.type == OpType::info;
  };
  const auto last = std::find_if(history.rbegin(), history.rend(),
                                 [&](const Op& op) { return is_mark_of(op, kMessagesRead); });
  if (last == history.rend()) return std::nullopt;
  const std::optional<MessageTally> tally = MessageTally::parse(last->value);
  if (!tally) return conclude("protocol", {}, {{DoubtKind::undecided, "its mark cannot be read"}});
  const RuleLimits limits(run, excuses, *tally);
  std::optional<Report> report;
  Value::List broken;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (!is_mark_of(history[i], kBrokenRule)) continue;
    const std::optional<RuleBreach> breach = RuleBreach::parse(history[i].value);
    if (!breach || limits.excuses(*breach)) continue;
    if (!report) report = report_of_breach(*breach, i);
    if (std::ranges::count(broken, Value(breach->rule)) == 0) broken.emplace_back(breach->rule);
  }
  const std::vector<std::string> not_judged = limits.clauses();
  if (!report && !tally->problem.empty()) {
    report = conclude(
        "protocol", {},
        {{DoubtKind::not_understood,
          fmt::format("the rules of {} cannot be judged, since {}; `faultline doctor` shows what "
                      "is understood",
                      printable(tally->protocol), printable(tally->problem))}});
  } else if (!report) {
    report = valid_with("protocol", fmt::format("{}{}{}{}", counted(tally->of_protocol, "message"),
                                                clause_of_situations(*tally),
                                                not_judged.empty() ? "" : "; not judged: ",
                                                fmt::join(not_judged, "; ")));
  }
  report->facts = {{"protocol_messages", tally->of_protocol},
                   {"other_messages", tally->others},
                   {"not_understood", tally->not_understood},
                   {"broken_rules", broken},
                   {"not_judged", Value::List(not_judged.begin(), not_judged.end())}};
  if (tally->situations.empty() || !tally->problem.empty()) return report;
  report->facts.emplace_back(kSituationsReached, situations_of(*tally, true));
  report->facts.emplace_back(kSituationsMissed, situations_of(*tally, false));
  return report;
}

}  // namespace faultline
