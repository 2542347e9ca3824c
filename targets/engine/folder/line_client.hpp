// A client that is a program of the user's, in any language: it reads ops on its standard input and
// answers on its standard output, a line of JSON each (line_protocol.hpp).
//
// Each logical client has a process of its own, in the network of the clients, started with its
// first op. Whatever leaves in doubt what it will say next ends the process, and the next op has a
// new one: an info or a timeout, also its own; a line that is no answer; more answers than
// questions. So a late answer is never taken for that to another op. What it did wrong is in the
// op's `error` and in the log; if that cast doubt on ops that are recorded already, UntrustedClient
// ends the run. So it does if a program ends by itself that had a lock, or led: many locks end with
// their holder's connection, and nobody knows since when others could have it. Where it had only a
// place among the changes that it watches, or a service to renew, the next op is info.
//
// On the event loop; refers to the environment, which must outlive it.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/client.hpp"
#include "harness/core/environment.hpp"

namespace faultline::folder {

// Whether clients can answer at all. Those of one test share it: when none of them ever has, after
// so many attempts in so much time, or after a longer time however few, UntrustedClient ends the
// run and says why.
struct FirstAnswer {
  bool came = false;
  int faults = 0;         // instead of it, so far
  Time asked = kNever;    // the first question
  Time failing = kNever;  // since the first of the faults
  int most_faults = 10;
  Duration patience = 10 * kSecond;  // a system may need some time, and sloppy clients die of it
  Duration silence = 60 * kSecond;   // so long a busy machine may hold up those that say nothing
};

struct Conversation;

// Programs of one node that have reported an info, and wait for the process that takes their place.
using IdlePrograms = std::vector<std::shared_ptr<Conversation>>;

struct LineClientOptions {
  std::vector<std::string> argv;
  std::string object = "register";  // as in Workload::object()
  std::vector<Symbol> functions;    // what it can do; any other op fails, and it is not asked
  Duration timeout = 2 * kSecond;   // after which it is to answer info by itself;
  Duration grace = kSecond;         // if it has not so much later, it is given up.
  Duration begin = 30 * kSecond;    // until it reads its first question: the machine may be busy
  Duration start = 10 * kSecond;    // it has more for its first answer: some take long to begin
  std::string log = "clients.log";  // of the run: what clients print on standard error
  std::shared_ptr<FirstAnswer> first_answer = std::make_shared<FirstAnswer>();
  // Returns what to append to the error when no client can answer: "; install ...", or nothing.
  std::function<std::string()> advice = [] { return std::string(); };
  // Unless this is null, a program lives on after an info of its own, if it holds no lock.
  std::shared_ptr<IdlePrograms> idle = nullptr;
  bool has_json_values = false;  // See read_json_answer().
};

// Returns the variables of a client's program: FAULTLINE_NODE (n1), FAULTLINE_ADDRESS (of that
// node), FAULTLINE_ADDRESSES, FAULTLINE_OBJECT, FAULTLINE_PROCESS, and FAULTLINE_TIMEOUT in
// seconds; also PYTHONUNBUFFERED, since Python programs often do not flush.
std::vector<std::pair<std::string, std::string>> client_variables(Environment& environment,
                                                                  NodeId node, Process process,
                                                                  const std::string& object,
                                                                  Duration timeout);

// The environment must run programs (Powers::programs and launching).
std::unique_ptr<Client> make_line_client(Environment& environment, NodeId node, Process process,
                                         LineClientOptions options);
// Does the same, but starts the program now instead of at the first operation.
Task<std::unique_ptr<Client>> start_line_client(Environment& environment, NodeId node,
                                                Process process, LineClientOptions options);

}  // namespace faultline::folder
