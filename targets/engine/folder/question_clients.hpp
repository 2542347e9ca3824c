// QuestionClients: client programs that answer questions such as 'leader'. One runs for each
// node as long as the target does, so a question costs a line and not the start of a driver. On the
// event loop; refers to the environment, which must outlive it.
//
//   {"f":"leader"}    {"type":"ok","value":"n2"}
//   {"f":"ready"}     {"type":"fail","error":"still recovering"}
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/environment.hpp"

namespace faultline::folder {

class QuestionClients {
 public:
  // The programs are told to answer within `answer_timeout`.
  QuestionClients(Environment& environment, Duration answer_timeout)
      : environment_(environment), answer_timeout_(answer_timeout) {}

  // Returns the value of the answer as JSON, or an error if there is no ok within `timeout`. An
  // answer that comes later is dropped, and the program is only ended if it hangs or misbehaves.
  Task<Result<std::string>> ask(std::vector<std::string> argv, std::string function, NodeId node,
                                Duration timeout);

 private:
  struct Talk;

  Result<void> send(Talk& talk, const std::vector<std::string>& argv, const std::string& function,
                    NodeId node);
  Task<Result<std::string>> await_answer(Talk& talk, Time deadline);

  Environment& environment_;
  const Duration answer_timeout_;
  std::map<std::pair<NodeId, std::vector<std::string>>, std::shared_ptr<Talk>> talks_;
};

// Returns the value in such a program's answer to `function`, as JSON. Returns an error if the
// answer is no ok.
Result<std::string> value_of_answer(std::string_view function, std::string_view line);

}  // namespace faultline::folder
