// Leadership: finds out who leads, as 'leader' in target.json says, or from the messages of its
// 'protocol'. On the event loop; refers to what `asked` refers to.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/protocol/message_power.hpp"
#include "harness/core/target.hpp"
#include "targets/engine/folder/asking.hpp"

namespace faultline::folder {

class Leadership {
 public:
  // The timeout of `asked` is that of a question by HTTP.
  Leadership(Asked asked, bool reads_protocol);

  // Asks all nodes whose role has a 'leader'. If that was done a moment ago, and is costly or
  // the messages still confirm it, it returns the same answer again.
  Task<std::optional<Leader>> leader();
  Task<> await_leader(Time deadline);  // It gives up silently.
  // After leader() knew of nobody, returns what one of the nodes said instead.
  const std::string& why_no_leader() const { return why_no_leader_; }
  std::vector<ReportedTerm> take_terms() { return std::exchange(terms_, {}); }

 private:
  struct Answer {
    std::optional<Leader> one;
    std::vector<NodeId> several;  // if the answer is a list
    bool is_number = false;
  };

  Task<Answer> ask(NodeId node, Time round);  // All nodes of a round get the same time.
  std::optional<Leader> combine(const std::vector<Answer>& answers) const;

  const Asked asked_;
  MessagePower* const messages_;  // It may be null.
  std::optional<Leader> shown_;   // The messages showed this leader at the latest look.
  std::optional<Time> asked_at_;
  std::optional<Leader> leader_;
  std::map<NodeId, Time> claims_;  // See leader_of(). A node that is silent keeps its claim.
  std::string why_no_leader_;
  std::vector<ReportedTerm> terms_;
};

}  // namespace faultline::folder
