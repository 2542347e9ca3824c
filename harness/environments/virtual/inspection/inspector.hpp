// Inspector: the part of `faultline debug` that is inside of the world. It carries out the trips
// that the debugger orders (trip.hpp), and holds all programs still in between. Nothing that it
// does is a stop for the scheduler, so the run is the same as without it. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "harness/environments/linux/channel.hpp"
#include "harness/environments/virtual/inspection/program_view.hpp"
#include "harness/environments/virtual/inspection/trip.hpp"
#include "harness/environments/virtual/inspection/tripwires.hpp"
#include "harness/environments/virtual/network/sockets.hpp"
#include "harness/environments/virtual/processes/onlooker.hpp"

namespace faultline::virtual_time {

class Supervisor;

class Inspector final : public Onlooker {
 public:
  struct Left {};  // This is thrown when the debugger needs the run no more.

  // `connect` returns the channel to the debugger of the present run.
  Inspector(Supervisor& supervisor, std::function<local::Channel()> connect);

  void finish();  // Tells the debugger that the run is over.

  void begin_other_run() override { channel_.reset(); }
  Time end_of_shortcuts(const Process& process) override;
  void begin_stretch(Thread& thread) override;
  void end_stretch() override;
  bool take_stop(int status) override;
  void note_crash(int signal) override;
  void note_read(const Process& reader, const File& file) override;

  void resume(int signal) override;
  void before_step() override;
  void after_step() override;

 private:
  using Event = inspection::Event;
  using Position = inspection::Position;
  using Reason = inspection::Stop::Reason;
  // The number of occurrences of an event since a position.
  struct Count {
    std::vector<inspection::Move> since;
    std::uint64_t count = 0;
  };

  bool has_triggers() const;
  void note_beginning(const Thread& thread);
  bool is_interrupted();
  void choose_tripwires();
  const inspection::Move* awaited_move() const;
  bool is_trigger(const Event& event) const;
  void handle(const Tripwires::Events& events);
  bool advance_to_goal(const Tripwires::Events& events);
  bool is_send(const user_regs_struct& regs, std::uint64_t call);
  std::optional<NodeId> receiver_of(const Socket& socket, const user_regs_struct& regs,
                                    std::uint64_t call) const;
  bool is_reported(const Event& event, const Position& position);
  void note_trigger(Position position);
  void note_call();

  const Process* choose_process();
  inspection::Shown shown();
  void stand_still(Reason reason, Position position);
  void serve();
  void adopt(inspection::Trip trip);

  Supervisor& supervisor_;
  const std::function<local::Channel()> connect_;
  std::optional<local::Channel> channel_;
  ProgramView view_;
  inspection::Trip trip_;
  inspection::Stop stop_;  // It is filled in on the way.
  std::uint64_t chances_to_interrupt_ = 0;
  std::map<const Process*, const Thread*> last_threads_;
  const Thread* stepping_ = nullptr;
  std::map<Address, Position> sends_;  // This has the last one to each socket of the clients.

  // The rest is about the present stretch.
  inspection::Stretch stretch_{-1};
  Thread* thread_ = nullptr;
  bool has_begun_ = false;  // The thread has been resumed.
  std::optional<Tripwires> tripwires_;
  bool is_triggering_ = false;
  Tripwires::Wanted triggers_;
  std::size_t files_ = 0;                // the number of code mappings when those were chosen
  std::vector<inspection::Move> moves_;  // to the last stop
  std::map<Event, Count> counts_;
  std::size_t moves_done_ = 0;       // of the way to the trip's end,
  std::uint64_t awaited_count_ = 0;  // and the count for the next one
  std::optional<NodeId> receiver_;   // of the present send, if it is known
  Address sent_to_;
};

}  // namespace faultline::virtual_time
