#include "harness/verdict/protocol.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <span>

#include "harness/core/faults/fault_op.hpp"
#include "harness/core/protocol/protocol_check.hpp"
#include "harness/core/protocol/rules.hpp"
#include "harness/core/tools/counted.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/verdict/conclusion.hpp"
#include "harness/verdict/kinds.hpp"
#include "harness/verdict/voter_changes.hpp"

namespace faultline {
namespace {

constexpr const char* kComparedFact = "compared";
constexpr const char* kBrieflyFact = "not_judged_briefly";

// Names rules that were not judged throughout a run.
struct UnjudgedRules {
  std::string clause;
  std::string heading;       // This is the same in all runs that have the same limit.
  std::string example = {};  // This says which field is missing.
};

// Returns "from 1.0 to 2.5 s and from 7.0 s on".
std::string text_of_periods(std::span<const VoterRecord::Period> periods) {
  constexpr std::size_t kMaxShown = 3;
  std::vector<std::string> texts;
  for (const auto& [from, to] : periods.first(std::min(kMaxShown, periods.size()))) {
    texts.push_back(to == kNever
                        ? fmt::format("from {:.1f} s on", to_seconds(from))
                        : fmt::format("from {:.1f} to {:.1f} s", to_seconds(from), to_seconds(to)));
  }
  if (periods.size() > kMaxShown)
    texts.push_back("in " + counted(periods.size() - kMaxShown, "later period"));
  return fmt::format("{}", fmt::join(texts, " and "));
}

// Says from when on which rules cannot be judged.
class RuleLimits {
 public:
  RuleLimits(const CheckedRun& run, const Excuses& excuses, const MessageTally& tally)
      : excuses_(excuses),
        tally_(tally),
        has_programs_(run.has_programs()),
        voters_(run.history, excuses.faults(), tally) {
    for (const Op& op : run.history) {
      if (!op.is_nemesis() || op.type != OpType::invoke) continue;
      const std::optional<FaultOp> fault = FaultOp::of(op);
      if (fault) note_removals(*fault, op.time);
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
           (breach.caveat == RuleBreach::Caveat::voters && voters_.may_explain(breach)) ||
           (breach.caveat == RuleBreach::Caveat::disk && had_disk_fault(breach));
  }

  // A real program may apply a change in another thread, and some time after it has answered.
  std::optional<RuleBreach> judge(const VoterRecord::Quorum& quorum) const {
    return voters_.judge(quorum, has_programs_ ? kSecond : 0);
  }

  std::vector<UnjudgedRules> unjudged() const {
    std::vector<UnjudgedRules> all;
    for (const MessageTally::Gap& gap : tally_.gaps) {
      const std::string rules = printable(fmt::format("{}", fmt::join(gap.rules, ", ")));
      const std::string why =
          printable(gap.why + (gap.sample.empty() ? "" : ", such as ") + gap.sample);
      all.push_back({fmt::format("{}, since {}", rules, why), rules, why});
    }
    if (!tally_.skipped.empty()) {
      const std::string text =
          printable(fmt::format("{}, for this target", fmt::join(tally_.skipped, ", ")));
      all.push_back({text, text});
    }
    add_unjudged_majorities(all);
    std::vector<std::string> removed;
    for (const auto& [node, time] : removed_) removed.push_back(node);
    if (!removed.empty()) {
      const std::string rules = rules_with(ProtocolRule::needs_memory);
      all.push_back({fmt::format("{} for {} after a removal", rules, fmt::join(removed, ", ")),
                     rules + " for nodes that were removed"});
    }
    if (data_lost_ != kNever) {
      all.push_back(
          {fmt::format("all rules from {:.1f} s on, when a disk lost data", to_seconds(data_lost_)),
           "all rules after a disk lost data"});
    }
    return all;
  }

 private:
  // A real system may let a node that was removed, or is to be a learner, begin without its data.
  void note_removals(const FaultOp& fault, Time at) {
    for (const auto& [what, node] : fault.changes) {
      if ((what == "remove" || what == "add-learner") && has_programs_)
        removed_.try_emplace(node_name(node), at);
    }
  }

  void add_unjudged_majorities(std::vector<UnjudgedRules>& all) const {
    std::vector<VoterRecord::Period> periods = voters_.unknown_periods();
    std::erase_if(periods, [this](const auto& one) { return one.from >= data_lost_; });
    if (!periods.empty()) {
      const std::string rules = rules_with(ProtocolRule::counts_voters);
      all.push_back(
          {fmt::format("{} {}, when the voters were not known", rules, text_of_periods(periods)),
           rules + " while the voters were not known"});
    }
    const bool stays_unknown = periods.size() == 1 && periods.front().to == kNever &&
                               periods.front().from <= tally_.members_changed;
    if (tally_.members_changed >= data_lost_ || stays_unknown) return;
    const std::string what = fmt::format("{} for inherited entries", rule::kEarlyCommit.name);
    all.push_back({fmt::format("{} from {:.1f} s on", what, to_seconds(tally_.members_changed)),
                   what + " after a change of the members"});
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
  const VoterChanges voters_;
  Time data_lost_ = kNever;
  std::map<std::string, Time> removed_;  // when each node was first removed
};

Value::List situations_of(const MessageTally& tally, bool wants_reached) {
  Value::List names;
  for (const auto& [name, is_reached] : tally.situations) {
    if (is_reached == wants_reached) names.emplace_back(name);
  }
  return names;
}

// Returns "; reached 11 of 17 situations, but never split-vote, snapshot".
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
  if (const ProtocolRule* const broken = rule::named(breach.rule)) {
    report.text = fmt::format("The rule {} says that {}.\n{}", name, broken->demand,
                              breach.messages.empty() ? "" : "These messages break it:\n");
  }
  for (const RuleBreach::Message& one : breach.messages) {
    report.text += printable(fmt::format("{:12.6f} s  {} -> {}  {}", to_seconds(one.sent), one.from,
                                         one.to, one.text)) +
                   "\n";
  }
  return report;
}

bool is_protocol_mark(const Op& op, Symbol f) {
  return op.f == f && op.is_nemesis() && op.type == OpType::info;
}

History::const_reverse_iterator last_tally_in(const History& history) {
  return std::find_if(history.rbegin(), history.rend(),
                      [](const Op& op) { return is_protocol_mark(op, kMessagesRead); });
}

struct MarkedBreach {
  RuleBreach breach;
  std::size_t event = 0;
};

// Returns the breaches that no fault excuses, in order of time. `tally_event` is the tally's mark.
std::vector<MarkedBreach> unexcused_breaches(const History& history, const MessageTally& tally,
                                             std::size_t tally_event, const RuleLimits& limits) {
  std::vector<MarkedBreach> all;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (!is_protocol_mark(history[i], kBrokenRule)) continue;
    if (const auto breach = RuleBreach::parse(history[i].value)) all.push_back({*breach, i});
  }
  for (const VoterRecord::Quorum& quorum : tally.voters.quorums) {
    if (const auto breach = limits.judge(quorum)) all.push_back({*breach, tally_event});
  }
  std::erase_if(all, [&](const MarkedBreach& one) { return limits.excuses(one.breach); });
  std::ranges::stable_sort(all, {}, [](const MarkedBreach& one) { return one.breach.at; });
  return all;
}

// All of the breaches have a doubt.
Report report_without_finding(const MessageTally& tally, const std::vector<MarkedBreach>& breaches,
                              const std::vector<UnjudgedRules>& unjudged) {
  std::string clauses;
  for (const UnjudgedRules& one : unjudged)
    clauses += (clauses.empty() ? "; not judged: " : "; ") + one.clause;
  std::vector<Doubt> doubts;
  if (!breaches.empty()) {
    const RuleBreach& first = breaches.front().breach;
    doubts.push_back(
        {DoubtKind::not_understood,
         printable(fmt::format("the rule {} seems broken at {:.3f} s: {}; but {}", first.rule,
                               to_seconds(first.at), first.sentence, first.doubt))});
  }
  if (!tally.problem.empty()) {
    doubts.push_back(
        {DoubtKind::not_understood,
         fmt::format("the rules of {} cannot be judged, since {}; `faultline doctor` shows what "
                     "is understood",
                     printable(tally.protocol), printable(tally.problem))});
  }
  if (doubts.empty()) {
    return valid_with(
        "protocol", counted(tally.of_protocol, "message") + clause_of_situations(tally) + clauses);
  }
  doubts.front().reason += clauses;
  return conclude("protocol", {}, std::move(doubts));
}

void add_protocol_facts(const MessageTally& tally, const Value::List& broken,
                        const std::vector<UnjudgedRules>& unjudged, Report& report) {
  Value::List clauses;
  Value::List briefly;
  for (const UnjudgedRules& one : unjudged) {
    clauses.emplace_back(one.clause);
    briefly.emplace_back(Value::List{one.heading, one.example});
  }
  Value::List compared;
  for (const auto& [name, count] : tally.compared) {
    if (std::ranges::count(tally.skipped, name) == 0)
      compared.emplace_back(Value::List{name, tally.problem_since == 0 ? 0 : count});
  }
  report.facts = {{"protocol_messages", tally.of_protocol},
                  {"other_messages", tally.others},
                  {"not_understood", tally.not_understood},
                  {"broken_rules", broken},
                  {"not_judged", clauses}};
  if (!tally.situations.empty() && tally.problem.empty()) {
    report.facts.emplace_back(kSituationsReached, situations_of(tally, true));
    report.facts.emplace_back(kSituationsMissed, situations_of(tally, false));
  }
  report.facts.emplace_back("learnt", Value::List(tally.learnt.begin(), tally.learnt.end()));
  report.facts.emplace_back(kComparedFact, compared);
  report.facts.emplace_back(kBrieflyFact, briefly);
}

}  // namespace

std::optional<Report> check_protocol(const CheckedRun& run, const Excuses& excuses) {
  const History& history = run.history;
  const auto last = last_tally_in(history);
  if (last == history.rend()) return std::nullopt;
  const std::optional<MessageTally> tally = MessageTally::parse(last->value);
  if (!tally) return conclude("protocol", {}, {{DoubtKind::undecided, "its mark cannot be read"}});
  const RuleLimits limits(run, excuses, *tally);
  const std::vector<MarkedBreach> breaches = unexcused_breaches(
      history, *tally, static_cast<std::size_t>(history.rend() - last) - 1, limits);
  std::optional<Report> report;
  Value::List broken;
  for (const auto& [breach, event] : breaches) {
    if (!breach.doubt.empty()) continue;
    if (!report) report = report_of_breach(breach, event);
    if (std::ranges::count(broken, Value(breach.rule)) == 0) broken.emplace_back(breach.rule);
  }
  const std::vector<UnjudgedRules> unjudged = limits.unjudged();
  if (!report) report = report_without_finding(*tally, breaches, unjudged);
  add_protocol_facts(*tally, broken, unjudged, *report);
  return report;
}

std::vector<std::string> unreached_situations(const CheckedRun& run) {
  if (run.situations.empty()) return {};
  const auto last = last_tally_in(run.history);
  const auto tally = last == run.history.rend() ? std::nullopt : MessageTally::parse(last->value);
  if (!tally || !tally->problem.empty()) return {};
  std::vector<std::string> names;
  for (const auto& [name, is_reached] : tally->situations) {
    if (!is_reached && std::ranges::count(run.situations, name) > 0) names.push_back(name);
  }
  return names;
}

bool is_about_rules(const Report& check) {
  return check.checker == "protocol" && std::ranges::any_of(check.facts, [](const auto& one) {
           return one.first == kBrieflyFact;
         });
}

std::map<std::string, bool> situations_of(const Report& run) {
  std::map<std::string, bool> all;
  for (const Report& check : run.parts) {
    for (const auto& [fact, names] : check.facts) {
      if (fact != kSituationsReached && fact != kSituationsMissed) continue;
      for (const Value& name : names.items()) all[name.text()] = fact == kSituationsReached;
    }
  }
  return all;
}

RuleCoverage rule_coverage_of(const Report& run) {
  const auto check = std::ranges::find_if(run.parts, is_about_rules);
  if (check == run.parts.end()) return {};
  RuleCoverage coverage{1};
  for (const auto& [fact, rows] : check->facts) {
    if (fact != kComparedFact && fact != kBrieflyFact) continue;
    for (const Value& row : rows.items()) {
      const Value::List parts = row.items();
      if (fact == kComparedFact) coverage.compared[parts.at(0).text()] = parts.at(1).integer();
      if (fact == kBrieflyFact) coverage.limits[parts.at(0).text()] = {1, parts.at(1).text()};
    }
  }
  return coverage;
}

}  // namespace faultline
