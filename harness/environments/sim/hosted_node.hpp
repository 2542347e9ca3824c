// HostedNode: one simulated machine: a Node program, its disk, and the queue of inputs it has not
// handled yet. It runs one input at a time and carries out the effects in order; while it waits for
// its disk it handles nothing (one thread, blocking in fsync). It can be paused, killed, restarted.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/node.hpp"
#include "harness/core/protocol/protocol_message.hpp"
#include "harness/environments/sim/disk.hpp"
#include "harness/environments/sim/points.hpp"
#include "harness/environments/sim/trace.hpp"
#include "harness/environments/sim/witness.hpp"

namespace faultline::sim {

// Where the effects of a node go. Implemented by the environment.
class Outlet {
 public:
  virtual ~Outlet() = default;
  virtual void send(NodeId from, NodeId to, Bytes message) = 0;
  virtual void reply(NodeId from, RequestId request, Bytes answer) = 0;
  // Carries out a Send or a Reply that is held back or lost, as the strike says.
  virtual void mistreat(NodeId from, Effects::Effect effect, const Strike& strike) = 0;
  // The node is about to be cut off at a point. All that it has sent so far still arrives.
  virtual void let_arrive(NodeId from) = 0;
};

// Returns "AppendEntries" for a message that the program describes as "AppendEntries 12..14 t3".
std::string kind_of_message(const Node& program, std::string_view message);

class HostedNode {
 public:
  // `clock` and `outlet` must outlive the node.
  HostedNode(NodeId id, Clock& clock, Outlet& outlet, const Rng& rng);

  void trace_to(Trace* trace) { trace_ = trace; }  // null: none; must outlive the node

  void claim_to(Witness* witness) { witness_ = witness; }  // the same

  void count_in(Points* points) { points_ = points; }  // the same

  void start(std::unique_ptr<Node> program);  // a new life, on the records that survived
  void kill();                                // Its power fails.
  void kill_program();                        // All that it wrote is kept, but not yet durable.
  bool pause();   // false: it was not running
  bool resume();  // false: it was not paused

  void draw_from(const Rng& rng);  // for its disk, its ticks and the program that runs now

  void set_clock_rate(int permille);  // of the node's clock; survives kills

  bool is_up() const { return program_ != nullptr; }
  bool is_running() const { return is_up() && !paused_; }
  const Node* program() const { return program_.get(); }

  // Inputs. Those to a node that is down vanish, those to a paused one wait.
  void receive(NodeId from, Bytes message, MessagePtr seen = nullptr);
  void request(RequestId id, Bytes request);

  // Returns the message whose effects it is carrying out, if that was given to receive().
  const MessagePtr& handled() const { return handled_; }
  const std::vector<std::string>& log() const { return log_; }

 private:
  struct Input {
    enum class Kind { message, request, tick } kind;
    NodeId from;
    RequestId request;
    Bytes bytes;
    MessagePtr seen = {};
  };

  Time local_now() const;       // as this machine's clock has it
  void note(std::string line);  // in the log, with the true time
  void schedule_tick();
  void enqueue(Input input);
  void advance();    // goes on with effects and inputs until there is something to wait for
  bool carry_out();  // the effects at hand; false: it is blocked
  void carry_out_next(Duration delay);  // A call to the disk takes so much longer.
  void carry_out_struck(const Strike& strike);
  std::optional<Strike> reach_next_point();
  std::string point_of(const Effects::Effect& effect) const;
  void block(Duration time, std::function<void()> then);
  void use_disk(Effects::Effect& effect);
  void handle(const Input& input);
  void take_log();
  void tell_claims();  // since something leaves the node now
  void trace(std::string_view state);
  void trace_status();

  NodeId id_;
  Clock& clock_;
  Outlet& outlet_;
  Disk disk_;
  Rng rng_;
  Trace* trace_ = nullptr;
  Witness* witness_ = nullptr;
  Points* points_ = nullptr;
  std::unique_ptr<Node> program_;
  int clock_rate_ = 1000;     // permille
  Time rate_since_ = 0;       // true time
  Time local_at_change_ = 0;  // this machine's, at rate_since_
  std::uint64_t life_ = 0;    // callbacks of an earlier life are ignored
  bool paused_ = false;
  bool blocked_ = false;           // by its disk, or at a point
  bool has_sent_ = false;          // in this life
  bool has_reached_next_ = false;  // It stood still before the next effect, which is counted.
  std::string cause_;              // the kind of the input at hand, if points are counted
  MessagePtr handled_;
  bool tick_waiting_ = false;
  std::deque<Input> inputs_;
  Effects effects_;
  std::size_t next_effect_ = 0;
  std::vector<std::string> log_;
};

}  // namespace faultline::sim
