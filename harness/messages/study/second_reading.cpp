#include "harness/messages/study/second_reading.hpp"

#include <fmt/format.h>

#include <set>

#include "harness/messages/study/questions.hpp"

namespace faultline::messages {
namespace {

using Question = void (*)(Study&);

// Each question relies on the answers to those before it.
void ask_all_questions(Study& study) {
  const std::vector<Question> of_raft{ask_for_round,      ask_for_receipts,
                                      ask_for_replies,    ask_for_pairs,
                                      ask_for_lists,      ask_for_zeros,
                                      ask_for_previous,   ask_for_entries,
                                      ask_for_pre_votes,  ask_for_rounds_of_replies,
                                      ask_for_answers,    ask_for_positions,
                                      ask_for_first_term, ask_for_relays};
  const std::vector<Question> of_paxos{
      ask_for_round, ask_for_receipts, ask_for_replies, ask_for_decisions,
      ask_for_pairs, ask_for_lists,    ask_for_zeros,   ask_for_rounds_of_replies,
      ask_for_slots, ask_for_values,   ask_for_ballots, ask_for_answers};
  for (const Question question : study.is_raft() ? of_raft : of_paxos) {
    question(study);
    study.read_again();
  }
  if (study.given().is_on_trial || !study.replay().report.breaches.empty()) ask_for_groups(study);
}

// Judges the run under sets of alternatives.
class OtherReadings {
 public:
  OtherReadings(Transcript& transcript, const Study& study, const MakeCheck& make_check)
      : transcript_(transcript), study_(study), make_check_(make_check) {}

  // Returns the breach, with a doubt if an alternative avoids it. One alternative may only put it
  // off, and a second one then avoid it. If all readings have it in the end, that later breach
  // follows, since a fault may excuse it but not the first.
  std::vector<RuleBreach> weighed(const RuleBreach& breach) {
    RuleBreach latest = breach;
    std::vector<std::size_t> taken;
    for (std::size_t i = 0; i < study_.alternatives().size(); ++i) {
      taken.push_back(i);
      if (breaches_.size() >= kMaxReadings && !breaches_.contains(taken)) {
        latest = breach;
        latest.doubt =
            "there are too many ways to read the messages; keep the mapping that doctor prints";
        return {latest};
      }
      const RuleBreach* const later = same_breach(breach, taken);
      if (later == nullptr) return {doubted(breach, taken)};
      if (later->at > latest.at) {
        latest = *later;
      } else {
        taken.pop_back();
      }
    }
    if (taken.empty()) return {breach};
    return {doubted(breach, taken), latest};
  }

  // Returns the first breach that only this reading has. It is no finding, but asks for a line.
  std::optional<RuleBreach> suspected(const Study::Alternative& reading) const {
    Mapping mapping = study_.mapping();
    add_lines(reading.other, mapping);
    for (RuleBreach& breach : transcript_.replay(mapping, make_check_).report.breaches) {
      if (std::ranges::count(mapping.skipped, breach.rule) > 0) continue;
      breach.doubt = fmt::format(
          "that is a breach only if the messages mean {}; "
          R"(add that line to "protocol", or else {})",
          lines_text(reading.other), lines_text(reading.kept));
      return std::move(breach);
    }
    return std::nullopt;
  }

 private:
  static constexpr std::size_t kMaxReadings = 100;

  // Returns null if the breach is gone.
  const RuleBreach* same_breach(const RuleBreach& breach, const std::vector<std::size_t>& taken) {
    if (!breaches_.contains(taken)) {
      Mapping mapping = study_.mapping();
      for (const std::size_t i : taken) add_lines(study_.alternatives()[i].other, mapping);
      breaches_[taken] = transcript_.replay(mapping, make_check_).report.breaches;
      std::erase_if(breaches_[taken], [&](const RuleBreach& one) {
        return std::ranges::count(mapping.skipped, one.rule) > 0;
      });
    }
    for (const RuleBreach& other : breaches_[taken]) {
      if (other.rule == breach.rule && other.node == breach.node && other.caveat <= breach.caveat)
        return &other;
    }
    return nullptr;
  }

  RuleBreach doubted(RuleBreach breach, const std::vector<std::size_t>& taken) const {
    Mapping kept;
    Mapping other;
    for (const std::size_t i : taken) {
      add_lines(study_.alternatives()[i].kept, kept);
      add_lines(study_.alternatives()[i].other, other);
    }
    breach.doubt = fmt::format(
        R"(that is no breach if the messages mean {}; add that line to "protocol", or else {})",
        lines_text(other), lines_text(kept));
    return breach;
  }

  Transcript& transcript_;
  const Study& study_;
  const MakeCheck& make_check_;
  std::map<std::vector<std::size_t>, std::vector<RuleBreach>> breaches_;
};

// Returns the lines for all that was found by its name, or that the values have settled. What the
// user keeps is never questioned again, so this leaves out whatever is undecided.
Mapping settled_lines(const Study& study) {
  Mapping open;
  for (const Study::Alternative& one : study.alternatives()) {
    if (!one.is_remote) add_lines(one.kept, open);
  }
  std::map<std::string, int> uses;
  for (const auto& [names, seen] : study.replay().kinds) ++uses[names.second];
  std::set<std::string> unnamed;  // those of transport replies, and those that the user has mapped
  for (const Seen& seen : study.replay().seen) {
    if (seen.wire->is_reply || seen.is_mapped) unnamed.insert(wire_name(*seen.wire));
  }
  for (const auto& [kind, one] : open.kinds)
    unnamed.insert(one.test.names.begin(), one.test.names.end());
  Mapping lines;
  for (const auto& [names, seen] : study.replay().kinds) {
    const auto& [kind, name] = names;
    if (kind == MessageKind::other) continue;
    if (!name.empty() && uses[name] == 1 && !unnamed.contains(name))
      add_lines(line_for_kind(kind, name), lines);
    for (const auto& [role, path] : seen.paths) {
      if (study.mapping().field(kind, role) != nullptr || open.field(kind, role) != nullptr)
        continue;
      std::vector<FieldPath>& paths = lines.kinds[kind].fields[role].at;
      if (std::ranges::count(paths, path) == 0) paths.push_back(path);
    }
  }
  add_lines(study.sure_lines(), lines);
  return lines;
}

void describe_trial(const Study& study, MessageTally& tally) {
  tally.mapping = whole_text(study.given(), settled_lines(study));
  for (const auto& [kept, other, is_remote] : study.alternatives()) {
    if (is_remote) continue;
    tally.kinds.push_back(
        {kUndecided, "", 0, fmt::format("{}, or else {}", lines_text(kept), lines_text(other))});
  }
}

}  // namespace

ProtocolReport read_again(Transcript& transcript, const Mapping& given, const MakeCheck& make_check,
                          const ProtocolReport& first) {
  Study study(transcript, given, make_check);
  ask_all_questions(study);
  ProtocolReport report = study.learnt().empty() ? first : study.replay().report;
  MessageTally& tally = report.tally;
  tally.learnt = study.learnt();
  const bool is_guessed =
      !study.learnt().empty() || std::ranges::any_of(report.breaches, [&](const RuleBreach& one) {
        return one.at >= transcript.full_since();
      });
  if (is_guessed && transcript.full_since() < tally.problem_since) {
    tally.problem =
        "the run is too long to be read again, so it needs the mapping that doctor prints";
    tally.problem_since = transcript.full_since();
  }
  OtherReadings others(transcript, study, make_check);
  for (const RuleBreach& breach : std::exchange(report.breaches, {})) {
    if (std::ranges::count(given.skipped, breach.rule) == 0)
      std::ranges::move(others.weighed(breach), std::back_inserter(report.breaches));
  }
  for (const Study::Alternative& reading : readings_by_similar_names(study)) {
    if (!report.breaches.empty()) break;
    if (auto breach = others.suspected(reading)) report.breaches.push_back(std::move(*breach));
  }
  if (!study.alternatives().empty() && !std::exchange(tally.voters.quorums, {}).empty()) {
    tally.gaps.push_back({{"no-majority", "early-commit"},
                          "a learner may have counted, and the mapping leaves lines open",
                          lines_text(study.alternatives().front().kept)});
  }
  std::ranges::stable_sort(report.breaches, {}, &RuleBreach::at);
  if (given.is_on_trial) describe_trial(study, tally);
  return report;
}

}  // namespace faultline::messages
