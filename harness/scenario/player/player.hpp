// Player: carries out the steps of scenarios as ordinary operations, on a Stage. It plays both the
// scenario of a user and those that the random search draws. On the run's event loop.
//
// player.cpp has the order of steps, nemesis_steps.cpp the faults, wait_steps.cpp the waits,
// client_steps.cpp the operations of clients, message_steps.cpp the waits for messages,
// election_steps.cpp the steps that steer elections, and trap_steps.cpp the trap.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/own_ops/cluster_waits.hpp"
#include "harness/scenario/player/cast.hpp"
#include "harness/scenario/player/load.hpp"
#include "harness/scenario/player/message_log.hpp"
#include "harness/scenario/player/stage.hpp"

namespace faultline::scenario {

// A timed run has its own load, so its steps only wait for what the clients do anyway.
struct SearchHooks {
  std::function<Task<>(std::int64_t count)> await_writes;
  std::function<Task<>(Op fault)> before_fault;
};

// Returns whether the step is an operation that is called with the value in the file.
bool is_literal(const Step& step, const Load& load);
// Returns the function that a step of a client calls. `write: 7` adds 7 to a set or a counter.
Symbol function_of(const Step& step, const Load& load);
// Returns the operation of a step `call` of the workload `api`.
Op api_call_of(const Step& step);
// Returns whether it takes operations of the workload's generator.
bool is_drawn(const Step& step, const Load& load);
// Returns whether the system has answered the operation, even if with a refusal by its rules.
bool is_answered(const Op& done);

class Player {
 public:
  // The references must outlive the player. A step waits for at most `patience`. Exactly one of
  // `load` and `search` is given.
  Player(const DirectorSetup& setup, Stage& stage, Duration patience, Load* load,
         SearchHooks search = {});

  // Plays the steps, up to the first one that does not happen. The scenario must outlive the task.
  Task<> play(const Scenario& scenario, Rng rng);
  // These two do the same step by step. The second returns whether the step has happened.
  Task<> begin(const Scenario& scenario, Rng rng);
  Task<bool> play_next(const Step& step);

  void note(const std::string& event) const;  // Adds a line between those of the steps.
  // Plays the steps once more if they gave up during a fault before any write had succeeded. Such
  // an outage could be the client's mistake, so this first heals all faults and writes.
  Task<> repeat_after_first_write(const Scenario& scenario);
  // A regression test may skip a step in some turns. This records each fault, wait and call that it
  // has skipped in all of them, since the run then says nothing about the test's bug.
  Task<> record_unplayed(const Scenario& scenario);
  // Waits for the operations that the steps have left behind.
  Task<> await_clients();
  // Gives the leader time to announce its last commits, before the heal changes the voters again.
  Task<> await_announcements();
  // Adds a line for each `hold` or `drop` of a name that no message of the run has had.
  void note_unknown_kinds(const Scenario& scenario) const;
  // Takes the completion of a trap's strike. The later steps were not written for that fault, so
  // it may explain why one of them fails.
  void see_strike(const Op& done);
  // Waits for a trap after the last step. If it does not snap, it is a step that did not happen.
  Task<> await_strike(const Step& trap);
  // Plays the steps of the trap in the place of the player that has set it.
  Task<> play_sequel(const Step& trap, const Player& before);

  void set_patience(Duration patience) { patience_ = patience; }
  void stop() { has_missed_ = true; }  // The scenario ends with the step that is under way.
  // Takes every event of the run, in order.
  void see(const Op& op);
  Cast& cast() { return cast_; }
  bool is_struck() const { return is_struck_; }
  bool have_all_writes_failed() const { return has_tried_write_ && !has_written_; }
  // Returns whether the faults that are in force give the cluster no reason to refuse writes.
  bool must_serve() const;

 private:
  struct Outcome {
    bool has_happened = true;
    std::string text = {};   // This says what happened, or why it did not.
    bool is_unmet = false;   // The nodes could have ended a wait that the step expects to end.
    bool is_denied = false;  // The step has done its part, and correct nodes may refuse the rest.
  };
  // These hold for the whole scenario.
  struct Needs {
    bool reads_logs = false;
    bool counts_messages = false;
    bool has_limits = false;  // It may demand that a candidate disturbs nobody.
    bool has_literals = false;
    bool expects_results = false;
    bool leaves_ops_open = false;
    bool has_twin = false;
    bool follows_leaders = false;  // It waits for new leaders, or counts them.
    std::int64_t first_key = 0;    // This is added to the keys in the file.
  };
  using Called = std::optional<Stage::Performed>;

  Task<> prepare(const Scenario& scenario);
  Task<bool> play_step(const Step& step);
  Task<> end_step(const Step& step, Outcome outcome);
  Task<> record_expectation(const Step& step, Op expectation);
  Task<Outcome> set_trap(const Step& step);
  Task<Outcome> retry_after_strike(const Step& step, Outcome first);
  Task<bool> play_group(const Step& step);
  Task<bool> play_beside(const Step& step);
  Task<Outcome> perform(const Step& step);
  Task<Outcome> inject(const Step& step, const Roles& roles);
  static Outcome as_expected(const Step& step, Outcome outcome);
  Task<Outcome> expect(const Step& step, const Roles& roles);
  Task<Outcome> compare(const Step& step);
  void forget_events();  // Later waits do not see the lines and messages that have come so far.
  Task<Op> carry_out(const Step& step, Op op, NodeId member, Time deadline);
  std::string label_of(const Step& step) const;

  // The field `within` counts from `begin`, since finding the nodes of the roles takes time.
  Duration patience_of(const Step& step, Time begin);
  Task<Outcome> await(const Step& step, const Roles& roles, Time begin);
  Task<Outcome> await_nodes(const Step& step, ClusterWait wait, Duration patience);
  Task<Outcome> await_state(const Step& step, ClusterWait wait, Duration patience);
  Task<Outcome> await_cluster(ClusterWait wait, Duration patience);
  Task<Outcome> await_leader(Duration patience);
  Task<Outcome> await_line(const Step& step, NodeSet nodes, Time begin);
  void take_lines();
  NodeSet candidates() const;

  MessageCounts message_counts() const;
  void take_messages();
  Task<> await_next_count(Time begin, Time deadline);
  Task<Outcome> await_messages(const Step& step, const Roles& roles, Duration patience);
  Task<Outcome> steer_election(const Step& step, const Roles& roles, Time begin);
  Task<> change_election_rules(std::vector<MessageRule> old, std::vector<MessageRule> fresh);
  Task<Outcome> await_election(NodeId node, Time deadline);
  Task<Outcome> await_request(NodeId node, std::string_view kinds, Time deadline);
  bool should_get_to_vote(const Step& step, NodeId node) const;

  Task<> read_at_start(int clients_of_node);
  Task<Outcome> operate(const Step& step, const Roles& roles, Time begin);
  Task<Outcome> send(const Step& step, NodeSet via);
  Task<Outcome> write_leniently(std::int64_t count, NodeSet via, Duration patience);
  Task<Outcome> write(std::int64_t count, NodeSet via, Duration patience, Time deadline = kNever);
  bool may_repeat(Symbol function) const;
  Task<Outcome> call_served(const Step& step, Op op);
  Task<Outcome> call_once(const Step& step, std::optional<Op> op, NodeId via, bool is_first);
  Task<Called> insist(std::optional<Op> op, NodeSet via, Duration patience);
  Task<Outcome> conclude(const Step& step, Stage::Performed done);
  std::vector<std::optional<Op>> calls_of(const Step& step);
  bool reads_latest_writes(const Step& step) const;
  NodeSet with_clients(NodeSet nodes) const;
  NodeId usual_node() const;

  const DirectorSetup& setup_;
  Stage& stage_;
  Duration patience_;
  Load* const load_;
  const SearchHooks search_;
  Cast cast_;
  Rng rng_{0};
  bool is_lenient_ = false;
  int number_ = 0;                // of the step at the top level, from 1
  bool has_missed_ = false;       // A step did not happen, so those beside it end, too.
  bool knows_leader_ = false;     // It was seen, and neither a fault nor a wait has come since.
  bool is_served_ = false;        // An operation has succeeded since the latest fault or heal.
  bool is_changed_ = false;       // So has a change.
  Time disturbed_ = 0;            // by the latest fault or heal
  std::optional<Leader> former_;  // `new-leader` waits for another leader than this one.
  std::vector<LogLine> lines_;
  std::size_t first_line_ = 0;  // The lines from here on came after the latest fault or heal.
  // For each node, this has the text and the position of its latest line that has ended a wait.
  std::map<NodeId, std::pair<std::string, std::size_t>> awaited_lines_;
  std::map<std::string, std::string> skipped_;  // by step: why, or empty once it has happened
  MessageLog messages_;
  int open_ops_ = 0;     // of all clients
  NodeSet unanswering_;  // The latest operation through each of these nodes got no answer.
  int branches_ = 0;     // So many items of `beside` are under way. Their waits have no order.
  int trap_number_ = 0;
  bool is_struck_ = false;
  bool is_judged_ = true;         // The steps must happen, and their expectations count.
  bool ends_with_trap_ = false;   // The trap's strike turns `is_judged_` off.
  bool repeats_ = false;          // The steps are played for the second time.
  bool has_written_ = false;      // A change has succeeded,
  bool has_tried_write_ = false;  // or one was at least sent.
  Needs needs_;
};

}  // namespace faultline::scenario
