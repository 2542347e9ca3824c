#include "harness/environments/virtual/network/message_requests.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "harness/core/environment.hpp"
#include "harness/core/errors.hpp"
#include "harness/environments/virtual/network/sockets.hpp"
#include "harness/environments/virtual/requests.hpp"
#include "harness/environments/virtual/rooms.hpp"
#include "harness/environments/virtual/supervisor.hpp"
#include "harness/messages/message_tap.hpp"

namespace faultline {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RuleBreach::Message, sent, from, to, text)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RuleBreach, rule, node, sentence, at, caveat, messages, doubt,
                                   voters_since)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(VoterRecord::Period, from, to)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(VoterRecord::Quorum, leader, is_commit, at, last_change, voters,
                                   asked, counted)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(VoterRecord, changes, elections, unknown, quorums)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MessageTally::Kind, meaning, on_wire, count, detail)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MessageTally::Gap, rules, why, sample)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MessageTally, protocol, of_protocol, others, not_understood,
                                   problem, problem_since, members_changed, skipped, kinds,
                                   wiping_faults, situations, compared, gaps, learnt, mapping,
                                   voters)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ProtocolReport, tally, breaches)

namespace virtual_time {
namespace {

// Takes about so many bytes of messages. Of one huge write it leaves out the later kinds.
nlohmann::json next_messages(MessageFilter& filter, std::size_t room) {
  constexpr std::size_t kPunctuation = 16;
  nlohmann::json taken = nlohmann::json::array();
  std::size_t bytes = 0;
  do {
    for (SeenMessage& message : filter.take_messages(1)) {
      std::erase_if(message.kinds, [&](const std::string& kind) {
        return (bytes += kind.size() + kPunctuation) > 2 * room;
      });
      taken.push_back(nlohmann::json::array({message.kinds, message.from, message.to}));
      bytes += kPunctuation;
    }
  } while (filter.has_messages() && bytes < room);
  return {{"taken", taken}, {"more", filter.has_messages()}};
}

}  // namespace

void RequestedMessages::set_message_rules(const std::vector<MessageRule>& rules) {
  std::vector<std::string> texts;
  texts.reserve(rules.size());
  for (const MessageRule& rule : rules) texts.push_back(rule.text());
  require_answer({{"do", "messages"}, {"rules", texts}});
}

MessageCounts RequestedMessages::message_counts() {
  constexpr std::size_t kRoom = 1 << 18;
  return require<EnvironmentLost>(ask({{"do", "messages"}, {"counts", true}}, kRoom)).at("counts");
}

// An answer has little room, so a long list comes in parts.
std::vector<SeenMessage> RequestedMessages::take_messages() {
  constexpr std::size_t kRoom = 1 << 18;
  std::vector<SeenMessage> all;
  for (bool has_more = true; has_more;) {
    const nlohmann::json said =
        require<EnvironmentLost>(ask({{"do", "messages"}, {"take", kRoom / 4}}, kRoom));
    for (const nlohmann::json& one : said.at("taken")) all.push_back({one[0], one[1], one[2]});
    has_more = said.at("more");
  }
  return all;
}

bool RequestedMessages::ring_at_next_count(int bell) {
  return require_answer({{"do", "messages"}, {"bell", bell}}).contains("rings");
}

std::optional<Leader> RequestedMessages::shown_leader() {
  const nlohmann::json said = require_answer({{"do", "messages"}, {"leader", true}});
  if (!said.contains("node")) return std::nullopt;
  return Leader(said["node"].get<NodeId>(), said["term"].get<std::uint64_t>());
}

std::optional<ProtocolReport> RequestedMessages::ask_for_report(bool is_interim) {
  constexpr std::size_t kRoom = 1 << 20;
  const nlohmann::json said =
      require<EnvironmentLost>(ask({{"do", "messages"}, {"interim", is_interim}}, kRoom));
  if (!said.contains("report")) return std::nullopt;
  return said["report"].get<ProtocolReport>();
}

nlohmann::json answer_about_messages(Supervisor& supervisor, Process& controller,
                                     const nlohmann::json& request) {
  Exchange& exchange = supervisor.network.exchange;
  if (request.contains("counts")) return {{"counts", exchange.filter.counts()}};
  if (request.contains("take")) return next_messages(exchange.filter, request["take"]);
  if (request.contains("bell")) {
    if (supervisor.loading.takes_shortcuts && !exchange.filter.has_messages()) {
      // The controller's turn rounds the clock up to a whole microsecond. A run from the schedule
      // has no such turn, so the bell waits for a moment at which that changes nothing.
      exchange.at_next_count = [&world = supervisor.world,
                                bell = controller.file(request["bell"])] {
        const Time whole = (world.now() + kMicrosecond - 1) / kMicrosecond * kMicrosecond;
        world.quietly_at(whole, [bell] { bell->write("!"); });
      };
      return {{"rings", true}};
    }
  } else if (request.contains("leader")) {
    if (const auto leader = exchange.tap ? exchange.tap->leader() : std::nullopt)
      return {{"node", leader->node}, {"term", leader->term.value_or(0)}};
  } else if (request.contains("lose")) {
    exchange.links.lose_next(request["lose"].at(0), request["lose"].at(1));
  } else if (request.contains("rules")) {
    std::vector<MessageRule> rules;
    for (const std::string text : request["rules"])
      rules.push_back(require(MessageRule::parse(text)));
    exchange.set_message_rules(std::move(rules));
  } else if (const auto report = exchange.tap
                                     ? exchange.tap->report(request.value("interim", false))
                                     : std::nullopt) {
    return {{"report", *report}};
  }
  return nlohmann::json::object();
}

}  // namespace virtual_time
}  // namespace faultline
