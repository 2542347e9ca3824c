// ClusterWatch: asks the target again and again who leads, and the environment whether a node's
// program ended by itself, and reports every change. It starts such a program again after a second,
// as a service manager does: at any time if the target wants that, and otherwise once all faults
// are healed. It is for real programs, where nobody else sees these things. On the event loop.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/node_marks.hpp"
#include "harness/core/target.hpp"

namespace faultline {

class ClusterWatch {
 public:
  struct Listener {
    std::function<void(const Leader&)> leads;  // who did not before, or in another term
    std::function<void(NodeId, const std::string& how)> died;
    std::function<void(NodeId)> restarted = [](NodeId) {};
    std::function<void(const FallenTermMark&)> term_fell = [](const FallenTermMark&) {};
  };

  static constexpr Time kFirstLife = -1;

  struct Life {
    bool is_dead = false;       // its program has ended by itself
    bool has_died = false;      // at any time
    Time started = kFirstLife;  // when its program was last started, or may have been
    Time changed = 0;           // when it was last started, or seen to be dead
    int late_starts = 0;        // how often the watch has started it since all was healed
  };

  // Both must outlive it.
  ClusterWatch(Target& target, Environment& environment, Listener listener);

  // Watches until stop(); the answer that it waits for then is not reported. It looks once an
  // `interval`. It asks who leads only `between_questions` apart, unless a node has just started.
  Task<> run(Duration between_questions = 0, Duration interval = 250 * kMillisecond);
  void stop() { stopped_ = true; }
  void ask_rarely() { between_questions_ = kSecond; }
  void look_for_deaths();  // once, now
  // Takes each completion of the nemesis, to learn which nodes it may have started.
  void see(const Op& completion);
  // If clients are served again after a gap, another node may lead. So the nodes are asked soon.
  void see_success(Time now);
  void see_all_healed() { is_healed_ = true; }
  // Stops starting the node again, since that can no longer change the verdict.
  void give_up(NodeId node) { nodes_[static_cast<std::size_t>(node)].is_given_up = true; }
  bool restarts(NodeId node) const;  // Returns whether it is restarted under faults, too.
  Life life(NodeId node) const { return nodes_[static_cast<std::size_t>(node)].life; }

 private:
  struct Node {
    Life life;
    std::string how;                      // it ended, as last reported; empty if it is not dead
    std::optional<ReportedTerm> latest;   // that it may not have stored yet
    std::optional<ReportedTerm> durable;  // that it still had some time after it reported it
    Time confirmed = 0;                   // when it said so
    bool is_given_up = false;
  };

  void start_dead_nodes();
  void look_at_terms();

  Target& target_;
  Environment& environment_;
  Listener listener_;
  std::optional<Leader> leader_;  // the last that was known
  std::vector<Node> nodes_;
  bool is_healed_ = false;
  Duration between_questions_ = 0;
  Time next_question_ = 0;
  Time served_ = 0;
  bool stopped_ = false;
};

}  // namespace faultline
