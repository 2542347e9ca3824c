#include "targets/engine/folder/question_clients.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <optional>

#include "harness/core/tools/exit_status.hpp"
#include "harness/json/json_value.hpp"
#include "targets/engine/folder/line_client.hpp"
#include "targets/engine/folder/line_protocol.hpp"

namespace faultline::folder {
namespace {

constexpr std::size_t kMaxAnswerSize = std::size_t{16} << 20;
constexpr Duration kMaxLookInterval = 20 * kMillisecond;

void append_output(const RunningProgram& program, std::string& unread) {
  std::array<char, 1 << 14> bytes{};
  ssize_t size = 0;
  while (unread.size() < kMaxAnswerSize &&
         (size = ::read(program.output(), bytes.data(), bytes.size())) > 0) {
    unread.append(bytes.data(), static_cast<std::size_t>(size));
  }
}

}  // namespace

struct QuestionClients::Talk {
  std::unique_ptr<RunningProgram> program;
  std::string unread;
  Time overdue = kNever;  // The program hangs if its open question is still unanswered then.
  bool is_in_use = false;

  bool has_open_question() const { return overdue != kNever; }

  Error end(const std::string& why) {
    program->note(why);
    program.reset();
    unread.clear();
    overdue = kNever;
    return Error{"the client " + why};
  }
};

Task<Result<std::string>> QuestionClients::ask(std::vector<std::string> argv, std::string function,
                                               NodeId node, Duration timeout) {
  Clock& clock = environment_.clock();
  const Time deadline = clock.now() + timeout;
  std::shared_ptr<Talk>& known = talks_[{node, argv}];
  if (!known) known = std::make_shared<Talk>();
  const std::shared_ptr<Talk> talk = known;
  while (talk->is_in_use && clock.now() < deadline) {
    co_await sleep_until(clock, clock.now() + kMaxLookInterval);
  }
  Result<std::string> line = Error{"the client is still busy with an earlier question"};
  if (talk->is_in_use) co_return line;
  talk->is_in_use = true;
  if (talk->has_open_question()) (void)co_await await_answer(*talk, deadline);
  if (!talk->has_open_question()) {
    const Result<void> sent = send(*talk, argv, function, node);
    if (sent) {
      line = co_await await_answer(*talk, deadline);
    } else {
      line = sent.error();
    }
  }
  talk->is_in_use = false;
  if (line) line = value_of_answer(function, *line);
  co_return line;
}

Result<void> QuestionClients::send(Talk& talk, const std::vector<std::string>& argv,
                                   const std::string& function, NodeId node) {
  const LineClientOptions limits;
  Duration patience = answer_timeout_ + limits.grace;
  if (talk.program) {
    append_output(*talk.program, talk.unread);
    if (!talk.unread.empty()) return talk.end("printed " + excerpt(talk.unread) + " unasked");
    if (talk.program->ended()) talk.program.reset();
  }
  if (!talk.program) {
    ProgramStart start;
    start.argv = argv;
    start.environment = client_variables(environment_, node, 0, "node", answer_timeout_);
    start.log = limits.log;
    start.label = node_name(node);
    auto started = environment_.powers().programs->start(start);
    if (!started) return Error{"the client cannot be started: " + started.error().message};
    talk.program = std::move(*started);
    patience += limits.begin + limits.start;
  }
  // If it does not read, await_answer() finds out why.
  (void)talk.program->send(question(invocation(Symbol::of(function))));
  talk.overdue = environment_.clock().now() + patience;
  return {};
}

Task<Result<std::string>> QuestionClients::await_answer(Talk& talk, Time deadline) {
  Clock& clock = environment_.clock();
  Result<std::string> line = Error{"the client has not answered yet"};
  for (Duration pause = kMillisecond;; pause = std::min(2 * pause, kMaxLookInterval)) {
    const std::optional<RunningProgram::End> end = talk.program->ended();
    const std::size_t searched = talk.unread.size();
    append_output(*talk.program, talk.unread);
    const std::size_t size = talk.unread.find('\n', searched);
    if (size != std::string::npos && may_be_answer(talk.unread)) {
      line.emplace(talk.unread.substr(0, size));
      talk.unread.erase(0, size + 1);
      talk.overdue = kNever;
    } else if (size != std::string::npos || talk.unread.size() >= kMaxAnswerSize) {
      line = talk.end("printed " + excerpt(talk.unread) + ", which is not an answer");
    } else if (end) {
      const std::string& said = end->last_lines;
      line = talk.end(describe_exit_status(end->status) + ": " +
                      excerpt(said.substr(said.rfind('\n') + 1)));
    } else if (clock.now() >= talk.overdue) {
      line = talk.end("has not answered in time");
    }
    if (!talk.has_open_question() || clock.now() >= deadline) co_return line;
    if (talk.unread.size() > searched) pause = kMillisecond;  // a long answer is coming in
    co_await sleep_until(clock, std::min(clock.now() + pause, deadline));
  }
}

Result<std::string> value_of_answer(std::string_view function, std::string_view line) {
  const auto refuse = [line](const char* why) {
    return Error{fmt::format("the client answered {}: {}", excerpt(line), why)};
  };
  const std::optional<Json> answer = object_in(line);
  if (!answer || !answer->contains("type")) return refuse("expected an object with a type");
  if (answer->value("f", Json(function)) != function) return refuse("it answers another question");
  if (answer->at("type") != "ok") {
    const Json error = answer->value("error", Json());
    return Error{"the client says " + excerpt(error.is_string() ? error.get<std::string>() : line)};
  }
  // Without this, a misspelt field would make all nodes hold the same.
  if (function != "ready" && !answer->contains("value")) return refuse("it has no value");
  const Json value = answer->value("value", Json());
  if (function == "ready" && value == false) return refuse("the node is not ready");
  return {boost::system::in_place_value,
          value.dump(-1, ' ', false, Json::error_handler_t::replace)};
}

}  // namespace faultline::folder
