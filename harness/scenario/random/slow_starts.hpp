// SlowStarts: decides whether a kill is put off because a node is still starting. A node that needs
// ten seconds to start, and is killed every three, would never work, and the run would test
// nothing. It decides by the history alone and asks no node, since a question would change the runs
// in virtual time of systems that start quickly.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "harness/core/op.hpp"
#include "harness/core/rng.hpp"
#include "harness/core/time.hpp"

namespace faultline {

// A start that takes longer is slow. etcd needs less, including its first election.
inline constexpr Duration kMaxQuickStart = 2 * kSecond;

class SlowStarts {
 public:
  struct Cluster {
    int nodes = 0;               // that have clients
    Duration first_start = 0;    // how long it took until all nodes were up
    Duration start_timeout = 0;  // no kill is put off for longer after a start
  };

  SlowStarts(const Cluster& cluster, const Rng& rng) : cluster_(cluster), rng_(rng) {}

  // Takes every event of the run, in order.
  void see(const Op& op);

  // Returns true if `fault` would kill a node while the latest start deserves more time: starts are
  // slow, and no kAwaitReady has succeeded since. One start in five gets no such time, so that
  // nodes are also killed while they recover.
  bool puts_off(const Op& fault, Time now) const;

 private:
  struct Start {
    Time time = 0;
    std::set<std::string> nodes;
    bool is_spared = false;
    std::set<Process> clients = {};  // of these nodes, with an operation that began afterwards
  };

  void see_client(const Op& op);
  void see_nemesis(const Op& done);
  bool was_slow_at_first() const { return cluster_.first_start > kMaxQuickStart; }

  const Cluster cluster_;
  Rng rng_;
  std::optional<Start> start_;  // the latest, until its nodes are seen ready or killed
  std::set<std::string> struck_down_;  // These are started when they recover from a strike.
  Duration restarted_for_ = 0;  // how long nodes ran after the starts before it, in sum
  bool is_quick_ = false;       // a node was seen to work soon after a restart
};

}  // namespace faultline
