// Asking: what a node is asked, by a command or by HTTP, and what its answers mean: who leads, who
// the members are. On the event loop; refers to the environment, which must outlive it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/target.hpp"
#include "targets/engine/folder/description.hpp"
#include "targets/engine/folder/places.hpp"
#include "targets/engine/folder/question_clients.hpp"
#include "targets/engine/folder/question_connections.hpp"

namespace faultline::folder {

struct Asked {
  Environment* environment;
  const Places* places;
  Duration timeout;
  QuestionClients* clients = nullptr;  // It is needed only for questions to a client.
  QuestionConnections* connections = nullptr;  // It is needed only for questions by HTTP.
  bool keeps_connection = false;
  // The run keeps the standard error of commands in this file, if it is named.
  const char* log = "";
};

// Error: no answer in time, a status other than 200, or an exit status other than 0; with what was
// asked: "http://10.99.0.1:7000/status: Connection refused".
Task<Result<std::string>> ask_node(Asked asked, const Question& question, NodeId node);

// What a command prints that runs on the node. Error: as above.
Task<Result<std::string>> run_on_node(Asked asked, std::vector<std::string> argv, NodeId node);

// What a node told when its answer made no sense: "n1 says 'x'".
std::string told_by(NodeId node, const std::string& answer);

// What stands there in an answer, as a text; nothing: nothing does. An empty pointer: all of it.
std::optional<std::string> part_of_answer(const std::string& answer, const std::string& pointer);

// The number that stands there, if it is one. An empty pointer: none.
std::optional<std::uint64_t> number_in(const std::string& answer, const std::string& pointer);

std::vector<std::string> addresses_of(Environment& environment);  // of all nodes

// The node that the first word of an answer means: "n1", its address, with a port or as a URL, or
// "true" or "leader" for the one that was asked. With `first_number`, it may be a number, too.
std::optional<NodeId> node_in(const std::string& text, NodeId asked,
                              const std::vector<std::string>& addresses,
                              std::optional<int> first_number = {});

// Of what each node says, the latest term's leader; without terms the one whom most name, if that
// is one. A leader that is cut off may go on to claim the lead, so the newest claim breaks a tie.
// `claims` has the time since which a node has named itself.
std::optional<Leader> leader_of(const std::vector<std::optional<Leader>>& said,
                                const std::map<NodeId, Time>& claims = {});

}  // namespace faultline::folder
