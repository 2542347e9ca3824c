#include "harness/doctor/protocol_findings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/tools/counted.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/study/second_reading.hpp"

namespace faultline::doctor {
namespace {

using SeenKind = MessageTally::Kind;

constexpr const char* kRemedyOfFields =
    R"(name the fields in "protocol", or give it a .proto file or a decoder: )"
    "docs/reference/protocols.md";

local::Finding finding_of_kind(const SeenKind& kind) {
  if (kind.meaning == messages::kUndecided) {
    return {fmt::format("{} {}", kProtocolStep, kind.meaning), false, kind.detail,
            R"(the values allow both; add the line that is right to "protocol")", false};
  }
  const bool is_understood = message_kind_named(kind.meaning).has_value();
  const std::string name = kind.on_wire.empty() ? "" : " " + kind.on_wire;
  return {fmt::format("{} {}", kProtocolStep, is_understood ? kind.meaning : "unknown"),
          is_understood, fmt::format("{} x{}: {}", kind.count, name, kind.detail), kRemedyOfFields,
          false};
}

// The other messages matter only to somebody who looks for a kind that is missing.
void add_kinds(const MessageTally& tally, std::vector<local::Finding>& findings) {
  for (const SeenKind& kind : tally.kinds) {
    if (kind.meaning != name_of(MessageKind::other) || !tally.problem.empty())
      findings.push_back(finding_of_kind(kind));
  }
}

bool suggests(const MessageTally& tally, MessageKind kind, Protocol protocol) {
  return std::ranges::any_of(tally.kinds, [&](const SeenKind& one) {
    return one.meaning == name_of(kind) ||
           messages::kind_suggested_by(one.on_wire, protocol) == kind;
  });
}

local::Finding summary_of(const MessageTally& tally) {
  return {std::string(kProtocolStep), tally.problem.empty(),
          fmt::format("{} of {}, {} other, {} not understood{}{}",
                      counted(tally.of_protocol, "message"), tally.protocol, tally.others,
                      tally.not_understood, tally.problem.empty() ? "" : "; ", tally.problem),
          R"(correct "protocol" in target.json; until then runs in virtual time are unknown)",
          true};
}

}  // namespace

std::vector<local::Finding> protocol_findings(const MessageTally& tally, const Report& verdict) {
  if (tally.kinds.empty()) {
    return {{std::string(kProtocolStep), false, "the nodes have sent each other no message",
             "check in their logs that they have formed one cluster", true}};
  }
  std::vector<local::Finding> findings{summary_of(tally)};
  add_kinds(tally, findings);
  for (const auto& [rules, why, sample] : tally.gaps) {
    findings.push_back({fmt::format("{} field", kProtocolStep), false,
                        fmt::format("not judged: {}, since {}{}{}", fmt::join(rules, ", "), why,
                                    sample.empty() ? "" : ", such as ", sample),
                        sample.empty()
                            ? "run `faultline test`, which knows the faults"
                            : R"(if the messages have that field, name it in "protocol")",
                        false});
  }
  if (verdict.verdict == Verdict::invalid) {
    findings.push_back({std::string(kRulesStep), false, verdict.reason,
                        "this is a bug of the system, or a field above means something else",
                        true});
  } else if (verdict.verdict == Verdict::unknown && tally.problem.empty()) {
    findings.push_back({std::string(kRulesStep), false, verdict.reason,
                        "add the line that is right, and run doctor again", true});
  }
  // A mapping that has found no message of the protocol is not worth keeping.
  if (!tally.mapping.empty() && tally.of_protocol > 0)
    findings.push_back({std::string(kMappingStep), true, tally.mapping, "", false});
  return findings;
}

std::vector<local::Finding> protocol_suggestions(const MessageTally& tally) {
  // Many systems that are not Raft have votes, too.
  if (!suggests(tally, MessageKind::vote, Protocol::raft) ||
      !suggests(tally, MessageKind::append, Protocol::raft)) {
    const bool is_paxos = suggests(tally, MessageKind::prepare, Protocol::paxos) &&
                          suggests(tally, MessageKind::accept, Protocol::paxos);
    if (!is_paxos) return {};
    return {{std::string(kProtocolStep), true,
             "this looks like Paxos; to check its rules, add this line to target.json: "
             R"("protocol": "paxos",)",
             "", false}};
  }
  local::Finding summary = summary_of(tally);
  summary.needed = false;
  summary.remedy = R"(if this is Raft, add "protocol": {"name": "raft", ...} with a mapping)";
  if (summary.works)
    summary.detail += R"(; to check the rules, add this line to target.json: "protocol": "raft",)";
  return {summary};
}

}  // namespace faultline::doctor
