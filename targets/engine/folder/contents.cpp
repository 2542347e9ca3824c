#include "targets/engine/folder/contents.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/assertion_powers.hpp"
#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "targets/engine/folder/program_checker.hpp"

namespace faultline::folder {
namespace {

std::string text_of_json(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

// Returns a node's answer as JSON if it is that, and else as a text.
Json state_in(const std::string& answer) {
  constexpr int kDeepest = 200;  // more could exhaust the stack
  bool is_too_deep = false;
  const auto look = [&is_too_deep](int depth, Json::parse_event_t, const Json&) {
    is_too_deep = is_too_deep || depth > kDeepest;
    return !is_too_deep;
  };
  Json state = Json::parse(answer, look, false);
  return state.is_discarded() || is_too_deep ? Json(part_of_answer(answer, "").value_or(""))
                                             : state;
}

// Returns the assertion "contents" as a program's verdict on these states makes it.
AssertionMark mark_of_verdict(const Result<Finished>& finished, const Json& states) {
  constexpr std::size_t kMostShown = 2'000;
  Json told{{"assert_type", "always"}, {"message", "contents"}};
  const std::optional<Json> verdict = finished ? verdict_in(finished->output) : std::nullopt;
  std::string fault;
  if (!finished) {
    fault = finished.error().message;
  } else if (finished->status != 0) {
    const std::string& said = finished->errors;
    fault = fmt::format("its 'always' {}: {}", describe_exit_status(finished->status),
                        printable(said.substr(said.rfind('\n') + 1)));
  } else if (!verdict || !verdict->at("valid").is_boolean()) {
    fault = R"(its 'always' printed neither {"valid": true} nor {"valid": false})";
  } else {
    told["condition"] = verdict->at("valid");
    told["reason"] = verdict->value("reason", Json());
    if (text_of_json(states).size() <= kMostShown) told["details"] = states;
  }
  std::vector<std::string> nodes;
  for (const auto& [node, state] : states.items()) nodes.push_back(node);
  return {fault.empty() ? fmt::format("{}", fmt::join(nodes, ", ")) : "'contents'",
          text_of_json({{"antithesis_assert", told}}), fault};
}

class FolderContents final : public ContentsPower {
 public:
  explicit FolderContents(Asked asked) : asked_(asked) {}

  bool has_contents(NodeId node) const override {
    return !asked_.places->role_of(node).contents.empty();
  }

  Task<Result<Holdings>> holdings(NodeId node) override {
    const Role& role = asked_.places->role_of(node);
    const Question& question = role.contents;
    if (question.empty()) co_return Error{"its role has no 'contents'"};
    const Result<std::string> answer = co_await ask_node(asked_, question, node);
    if (!answer) co_return answer.error();
    std::optional<std::string> data = part_of_answer(*answer, question.json);
    const std::optional<std::uint64_t> position = number_in(*answer, question.number);
    const bool is_whole = (data || question.json.empty()) && (position || question.number.empty());
    if (!is_whole) co_return Error{told_by(node, *answer)};
    Holdings holdings;
    holdings.now.push_back({role.name, position, std::move(data).value_or("")});
    co_return holdings;
  }

 private:
  const Asked asked_;
};

class JudgedContents final : public InvariantPower {
 public:
  JudgedContents(const Command& invariant, Asked asked)
      : contents_(asked), invariant_(invariant), asked_(asked) {}

  bool has_contents(NodeId node) const override { return contents_.has_contents(node); }
  Task<Result<Holdings>> holdings(NodeId node) override { return contents_.holdings(node); }

  Task<std::optional<AssertionMark>> check_invariant() override {
    constexpr Duration kPatienceWithInvariant = 30 * kSecond;
    Environment& environment = *asked_.environment;
    const Time begin = environment.clock().now();
    const Json states = co_await ask_all();
    CommandStreams streams;
    streams.input = text_of_json(states) + "\n";
    if (states.empty() || std::exchange(last_input_, streams.input) == streams.input) {
      co_return std::nullopt;
    }
    ProgramStart start;
    start.argv = asked_.places->client_command(invariant_, 0);
    start.log = "clients.log";
    start.label = "always";
    const Result<Finished> finished =
        co_await run_command(*environment.powers().programs, environment.clock(), std::move(start),
                             kPatienceWithInvariant, std::move(streams));
    AssertionMark mark = mark_of_verdict(finished, states);
    mark.time = begin;
    co_return mark;
  }

 private:
  // Returns the answers by node. A node that is paused must not answer seconds after the others,
  // so there is little time.
  Task<Json> ask_all() const {
    Asked asked = asked_;
    asked.timeout = kSecond;
    std::vector<NodeId> nodes;
    std::vector<Task<Result<std::string>>> questions;
    for (NodeId node = 0; node < asked.environment->size(); ++node) {
      if (!has_contents(node)) continue;
      nodes.push_back(node);
      questions.push_back(ask_node(asked, asked.places->role_of(node).contents, node));
    }
    const std::vector<Result<std::string>> answers = co_await all_of(std::move(questions));
    Json states = Json::object();
    for (std::size_t i = 0; i < answers.size(); ++i) {
      if (answers[i]) states[node_name(nodes[i])] = state_in(*answers[i]);
    }
    co_return states;
  }

  FolderContents contents_;
  const Command& invariant_;
  const Asked asked_;
  std::string last_input_;
};

}  // namespace

std::unique_ptr<ContentsPower> make_contents(const Command& invariant, Asked asked) {
  if (invariant.empty()) return std::make_unique<FolderContents>(asked);
  return std::make_unique<JudgedContents>(invariant, asked);
}

}  // namespace faultline::folder
