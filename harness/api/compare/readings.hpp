// Readings: a set of reads with the answers that they had, and their comparison with the answers
// that they have now. On the run's event loop.
//
// A read whose answers differ is sent again and again. That shows which fields vary anyway, and
// gives a node that may answer with stale data the time to catch up. Only a difference that lasts
// is reported.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "harness/api/call_op.hpp"
#include "harness/api/compare/effects.hpp"
#include "harness/api/compare/noise.hpp"
#include "harness/api/compare/outcome.hpp"
#include "harness/api/compare/versions.hpp"
#include "harness/api/connections.hpp"

namespace faultline::api {

struct Request {
  const Call* call = nullptr;
  Json arguments;
  Json drawn_arguments = {};
};

class Readings {
 public:
  struct Setup {
    std::vector<NodeId> nodes;
    Duration timeout = 0;   // of one read
    Duration patience = 0;  // A difference must last so long.
    // Without a fault, a change on which all nodes agree is taken for something that has expired.
    bool follows_fault = true;
    std::function<bool()> is_spoiled;  // If this gets true, the comparison ends without a result.
  };

  // The references must outlive this object.
  Readings(const TestedApi& api, Connections& connections, Clock& clock, Noise& noise,
           Versions& versions, Effects& effects);

  // Forgets all earlier answers.
  void begin(const std::vector<Request>& reads);
  // Adds what it finds to `outcome`. The references must outlive the task.
  Task<> compare(const Setup& setup, Outcome& outcome);
  // Repeats the reads that the nodes have agreed on, and returns whether an answer has changed. The
  // second call learns which fields change with every login. The references must outlive the task.
  Task<bool> read_after_login(const Setup& setup);
  bool is_served() const { return !serving_.empty(); }  // in the latest comparison
  // From now on, anything that shows a lifetime may expire at any moment.
  void distrust_lifetimes() { knows_lifetimes_ = false; }
  // The answers of these calls are compared only between nodes, since their things may expire.
  const std::set<std::string>& expiring() const { return expiring_; }

 private:
  struct Seen {
    Reply reply;
    NodeId node = 0;
    Time time = 0;
    Origin origin = {};
  };
  struct Reading {
    Request read;
    std::optional<Seen> earlier = {};
    bool works_everywhere = false;  // It has succeeded at every node, and they were several.
    // The rest is about the comparison that is under way.
    bool is_open = false;
    bool differs = false;
    std::map<NodeId, Seen> latest = {};            // by the node that was asked
    std::vector<std::vector<Reply>> repeats = {};  // by the node that answered
    std::optional<Reply> after_login = {};
  };
  struct Mismatch {
    const Seen* first = nullptr;
    const Seen* second = nullptr;
    std::vector<FieldDifference> fields = {};
  };

  bool is_asked(const Setup& setup, const Call& call, NodeId node) const;
  Task<Seen> send(const Setup& setup, const Request& read, NodeId node);
  Task<> ask(const Setup& setup, Reading& reading, NodeId node);
  Task<> ask_node(const Setup& setup, NodeId node);
  Task<> probe_order(const Setup& setup, Reading& reading);
  std::vector<const Seen*> witnesses(const Reading& reading) const;
  std::vector<FieldDifference> differences(const std::string& call, const Seen& first,
                                           const Seen& second);
  Mismatch mismatch_of(const Reading& reading, bool with_earlier);
  bool is_changing(const Reading& reading);
  void decide(const Setup& setup, Reading& reading, Duration waited, Outcome& outcome);
  void decide_unanswered(const Setup& setup, Reading& reading, Duration waited, Outcome& outcome);
  void decide_agreed(const Setup& setup, Reading& reading, bool did_differ, Duration waited,
                     Outcome& outcome);
  void accept(Reading& reading, Outcome& outcome);

  const TestedApi& api_;
  Connections& connections_;
  Clock& clock_;
  Noise& noise_;
  Versions& versions_;
  Effects& effects_;
  bool knows_lifetimes_;
  std::vector<Request> unused_;  // These ask for things that were never written.
  std::vector<Reading> readings_;
  std::set<NodeId> serving_;           // These have answered in this comparison.
  std::set<std::string> redirecting_;  // Followers send these calls on, so one node is enough.
  std::set<std::string> expiring_;
  std::set<std::string> served_by_all_;  // Followers have answered these calls before.
};

}  // namespace faultline::api
