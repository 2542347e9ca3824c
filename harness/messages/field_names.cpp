#include "harness/messages/field_names.hpp"

#include <algorithm>
#include <array>
#include <sstream>
#include <vector>

namespace faultline::messages {
namespace {

struct RoleNames {
  std::string_view name;
  const char* usual;  // besides the name itself; null if only a mapping can say where it is
};

// A nested field also has the name of its parent before its own, as in "prevlogid" and "index".
constexpr std::array<RoleNames, kFieldRoles> kRoleNames{{
    {"term", "currentterm leaderterm leadersterm candidateterm candidatesterm senderterm"},
    {"last_log_index",
     "lastlogidx lastlogidindex lastlogentry lastentryindex lastindex lastidx loglength"},
    {"last_log_term", "lastlogidterm lastentryterm lastterm logterm"},
    {"pre_vote", "isprevote preelection"},
    {"prev_log_index",
     "prevlogidx prevlogidindex prevlogentry previouslogindex previousindex previndex previdx "
     "prelogindex prefixlength prefixlen"},
    {"prev_log_term",
     "prevlogidterm previouslogterm previousterm prevterm prelogterm prefixterm logterm"},
    {"entries", "logentries newentries logs suffix log entry"},
    {"commit",
     "leadercommit leadercommitindex leadercommitidx leaderscommit commitindex commitidx "
     "committedindex committed chosen"},
    {"last_included_index", "lastincludeindex lastincludedidx snapshotindex lastsnapshotindex"},
    {"last_included_term", "lastincludeterm snapshotterm lastsnapshotterm"},
    {"done", "isdone islast"},
    {"ok", "votegranted granted success succeeded successful issuccess agree"},
    {"refused", "reject rejected"},
    {"match_index", "matchidx matchedindex lastmatchindex"},
    {"refused_index", nullptr},
    {"id", nullptr},
    {"group", nullptr},
    {"ballot", "ballotnumber ballotnum proposalnumber proposalnum proposalid proposal n"},
    {"slot", "slotnumber slotid instance instanceid seq logindex index"},
    {"first_slot", "fromslot startslot firstindex first"},
    {"value", "command val v"},
    {"values", "commands"},
    {"accepted", "acceptedvalues pvalues entries"},
    {"accepted_ballot", "acceptedproposal acceptednumber acceptedn acceptedid na"},
    {"accepted_value", "acceptedv va"},
    {"entry_term", "term logidterm termreceived ballot acceptedballot"},
    {"entry_index", "index logindex logidindex idx slot"},
    {"entry_command", "command cmd data payload operation op value acceptedvalue"},
    {"entry_type", "type kind"},
}};

struct KindName {
  std::string_view part;
  MessageKind kind;
};

// The first part that a name has decides.
constexpr std::array<KindName, 17> kKindNames{{{"prevote", MessageKind::pre_vote},
                                               {"vote", MessageKind::vote},
                                               {"snapshot", MessageKind::snapshot},
                                               {"append", MessageKind::append},
                                               {"heartbeat", MessageKind::heartbeat},
                                               {"promise", MessageKind::prepare_reply},
                                               {"prepare", MessageKind::prepare},
                                               {"accepted", MessageKind::accept_reply},
                                               {"accept", MessageKind::accept},
                                               {"p1a", MessageKind::prepare},
                                               {"p1b", MessageKind::prepare_reply},
                                               {"p2a", MessageKind::accept},
                                               {"p2b", MessageKind::accept_reply},
                                               {"chosen", MessageKind::chosen},
                                               {"decide", MessageKind::chosen},
                                               {"decision", MessageKind::chosen},
                                               {"learn", MessageKind::chosen}}};

}  // namespace

std::string plain_name(std::string_view name) {
  std::string plain;
  for (const char c : name) {
    if (c >= 'A' && c <= 'Z') plain += static_cast<char>(c - 'A' + 'a');
    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) plain += c;
  }
  return plain;
}

std::string_view name_of(FieldRole role) {
  return kRoleNames.at(static_cast<std::size_t>(role)).name;
}

std::optional<FieldRole> field_role_named(std::string_view name) {
  const auto* const found = std::ranges::find(kRoleNames, name, &RoleNames::name);
  if (found == kRoleNames.end()) return std::nullopt;
  return static_cast<FieldRole>(found - kRoleNames.begin());
}

std::span<const std::string> usual_names(FieldRole role) {
  static const auto kAll = [] {
    std::vector<std::vector<std::string>> all;
    for (const RoleNames& one : kRoleNames) {
      std::vector<std::string>& names = all.emplace_back(1, plain_name(one.name));
      std::istringstream words(one.usual == nullptr ? "" : one.usual);
      for (std::string word; words >> word;) names.push_back(word);
    }
    return all;
  }();
  return kAll[static_cast<std::size_t>(role)];
}

bool is_found_by_name(FieldRole role) {
  return kRoleNames.at(static_cast<std::size_t>(role)).usual != nullptr;
}

std::optional<bool> answer_suggested_by(std::string_view name) {
  const std::string plain = plain_name(name);
  const auto has_any = [&](std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words,
                               [&](auto word) { return plain.find(word) != std::string::npos; });
  };
  if (has_any({"nack", "reject", "refus", "denied", "deny", "fail", "error", "notok", "mismatch",
               "conflict"}))
    return false;
  if (has_any({"grant", "success", "promise", "accepted", "p1b", "p2b"}) || plain.ends_with("ok"))
    return true;
  return std::nullopt;
}

std::optional<MessageKind> kind_suggested_by(std::string_view name, Protocol protocol) {
  constexpr std::array<std::string_view, 6> kEndsOfReplies{"reply",  "response", "resp",
                                                           "result", "res",      "ack"};
  const std::string plain = plain_name(name);
  const auto* const found = std::ranges::find_if(kKindNames, [&](const KindName& one) {
    return belongs_to(one.kind, protocol) && plain.find(one.part) != std::string::npos;
  });
  if (found == kKindNames.end()) return std::nullopt;
  const bool names_reply =
      answer_suggested_by(name).has_value() ||
      std::ranges::any_of(kEndsOfReplies, [&](std::string_view word) {
        return plain.ends_with(word) || (word.size() > 3 && plain.starts_with(word));
      });
  if (found->kind == MessageKind::chosen) return names_reply ? MessageKind::other : found->kind;
  return names_reply ? reply_to(found->kind) : found->kind;
}

}  // namespace faultline::messages
