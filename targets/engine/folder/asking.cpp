#include "targets/engine/folder/asking.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <charconv>
#include <map>
#include <string_view>

#include "harness/core/tools/run_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/json/json_value.hpp"

namespace faultline::folder {

namespace {

std::string first_line(const std::string& text) {
  constexpr std::size_t kMost = 200;
  return printable(text.substr(0, std::min(text.find('\n'), kMost)));
}

// What is wrong with it as an answer of 200; empty: nothing.
std::string fault_in(const HttpAnswer& answer) {
  if (answer.kind != HttpAnswer::Kind::answered) return answer.reason;
  if (answer.status == 200) return "";
  return fmt::format("answered with status {}: {}", answer.status, first_line(answer.body));
}

Task<Result<std::string>> ask_by_http(Asked asked, const Url& url, NodeId node) {
  LaunchingPower& launching = *asked.environment->powers().launching;
  const HttpRequest request{asked.places->fill(url.path, node), ""};
  const auto ask =
      asked.keeps_connection ? &QuestionConnections::ask_again : &QuestionConnections::ask_once;
  const NodePort server{node, url.port, url.has_tls};
  HttpAnswer answer = co_await (asked.connections->*ask)(server, request, asked.timeout);
  const std::string fault = fault_in(answer);
  Result<std::string> result(boost::system::in_place_value, std::move(answer.body));
  if (!fault.empty()) {
    result = Error{fmt::format("{}://{}:{}{}: {}", url.has_tls ? "https" : "http",
                               launching.address(node), url.port, request.path, fault)};
  }
  co_return result;
}

}  // namespace

Task<Result<std::string>> ask_node(Asked asked, const Question& question, NodeId node) {
  if (!question.http.empty()) {
    Result<std::string> answer = co_await ask_by_http(asked, question.http, node);
    co_return answer;
  }
  if (!question.client.empty()) {
    std::vector<std::string> argv = asked.places->client_command(question.client, node);
    Result<std::string> answer =
        co_await asked.clients->ask(std::move(argv), question.function, node, asked.timeout);
    co_return answer;
  }
  Result<std::string> output =
      co_await run_on_node(asked, asked.places->fill(question.run, node), node);
  co_return output;
}

Task<Result<std::string>> run_on_node(Asked asked, std::vector<std::string> argv, NodeId node) {
  ProgramStart start = asked.places->on_node(argv, node);
  start.log = asked.log;
  start.label = node_name(node);
  Result<Finished> finished = co_await run_command(
      *asked.environment->powers().programs, asked.environment->clock(), start, asked.timeout);
  if (!finished) co_return finished.error();
  Result<std::string> result(boost::system::in_place_value, std::move(finished->output));
  if (finished->status != 0) {
    const std::string& errors = finished->errors;
    const std::string said = errors.empty() ? *result : errors.substr(errors.rfind('\n') + 1);
    result = Error{fmt::format("{}: exited with status {}: {}", fmt::join(argv, " "),
                               finished->status, first_line(said))};
  }
  co_return result;
}

std::string told_by(NodeId node, const std::string& answer) {
  return fmt::format("{} says '{}'", node_name(node), first_line(answer));
}

std::optional<std::string> part_of_answer(const std::string& answer, const std::string& pointer) {
  std::string text = answer;
  if (!pointer.empty()) {
    const Json json = Json::parse(answer, nullptr, false);
    const Json::json_pointer where(pointer);
    if (json.is_discarded() || !json.contains(where) || json.at(where).is_null()) {
      return std::nullopt;
    }
    const Json& part = json.at(where);
    text = part.is_string() ? part.get<std::string>()
                            : part.dump(-1, ' ', false, Json::error_handler_t::replace);
  }
  constexpr const char* kAround = " \t\r\n\"";
  const std::size_t begin = text.find_first_not_of(kAround);
  if (begin == std::string::npos) return std::nullopt;
  return text.substr(begin, text.find_last_not_of(kAround) - begin + 1);
}

std::optional<std::uint64_t> number_in(const std::string& answer, const std::string& pointer) {
  if (pointer.empty()) return std::nullopt;
  const std::optional<std::string> text = part_of_answer(answer, pointer);
  if (!text) return std::nullopt;
  std::uint64_t number = 0;
  const char* const end = text->data() + text->size();
  const auto [stop, error] = std::from_chars(text->data(), end, number);
  return error == std::errc() && stop == end ? std::optional(number) : std::nullopt;
}

std::vector<std::string> addresses_of(Environment& environment) {
  std::vector<std::string> addresses;
  for (NodeId node = 0; node < environment.size(); ++node) {
    addresses.push_back(environment.powers().launching->address(node));
  }
  return addresses;
}

std::optional<NodeId> node_in(const std::string& text, NodeId asked,
                              const std::vector<std::string>& addresses,
                              std::optional<int> first_number) {
  std::string_view host = std::string_view(text).substr(0, text.find_first_of(" \t\r\n"));
  if (boost::iequals(host, "true") || boost::iequals(host, "leader")) return asked;
  if (const std::size_t scheme = host.find("://"); scheme != host.npos) {
    host.remove_prefix(scheme + 3);
  }
  host = host.substr(0, host.find_first_of(":/"));
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    const auto node = static_cast<NodeId>(i);
    if (host == addresses[i] || host == node_name(node)) return node;
    if (first_number && host == std::to_string(*first_number + node)) return node;
  }
  return std::nullopt;
}

std::optional<Leader> leader_of(const std::vector<std::optional<Leader>>& said,
                                const std::map<NodeId, Time>& claims) {
  std::optional<Leader> latest;
  std::map<NodeId, int> votes;
  for (const std::optional<Leader>& leader : said) {
    if (!leader) continue;
    ++votes[leader->node];
    if (leader->term && (!latest || *leader->term > *latest->term)) latest = leader;
  }
  if (latest || votes.empty()) return latest;
  const auto rank = [&claims](const std::pair<const NodeId, int>& vote) {
    return std::pair(vote.second, claims.contains(vote.first) ? claims.at(vote.first) : -1);
  };
  const auto most = std::ranges::max_element(votes, {}, rank);
  if (std::ranges::count(votes, rank(*most), rank) > 1) return std::nullopt;
  return Leader(most->first);
}

}  // namespace faultline::folder
