// Keeper: saves the world when the run's order asks for it. The supervisor's process then keeps the
// checkpoint and runs nothing any more. It forks once for the run that was under way, and once for
// each later order that it gets. So the original never goes on, and every run after a checkpoint
// has come through the same restore. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/core/checkpoint_power.hpp"
#include "harness/environments/linux/channel.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {

// The parts of a VirtualRun that may differ between the runs of one world.
struct Order {
  std::string directory;
  std::vector<std::string> given;  // the names that are in it at first
  bool has_points = false;
  std::vector<Time> saves;  // in ascending order
  std::uint64_t room = 0;   // bytes for further checkpoints
  std::uint64_t trial = 0;  // Lines that are reached for the first time get this id.
};
void to_json(nlohmann::json& json, const Order& order);

// The run that takes place. Its channel leads to the process that has ordered it, and carries these
// messages, each with its name in "is":
//   saved      a checkpoint was made; a channel to its keeper comes along
//   restored   how long that took
//   refused    why none was made; the run goes on
//   lost       why the run cannot go on as it would without checkpoints
//   still      all stands still, until the answer "go on"
//   inspected  it wants the socket of the debugger, which comes with the answer "debugger"
//   note       a sentence for the user
//   loop       the run has to begin again, with a breakpoint in this CountingLoop
//   ended      the result, with a file of what the controller said
//   stop       (to the world) the controller is to stop
//   halt       (to the world) all is to end at once
struct OrderedRun {
  Order order;
  local::Channel channel;
  Supervisor::Wish wish = Supervisor::Wish::go_on;
};

class Checkpoint;

class Keeper {
 public:
  Keeper(Supervisor& supervisor, OrderedRun& run) : supervisor_(supervisor), run_(run) {}

  // Answers CheckpointPower::offer_checkpoint(), in each process that goes on from there.
  CheckpointPower::Crossing offer();
  // Ends this process, so that the run is done again from the start.
  [[noreturn]] void give_up(const std::string& why);

 private:
  bool save();  // Returns whether this is another run now.
  bool keep(const Checkpoint& checkpoint, local::Channel orders);  // The same, in a fork.

  Supervisor& supervisor_;
  OrderedRun& run_;
  Time moment_ = 0;  // of the next offer
};

}  // namespace faultline::virtual_time
