// Points: reports the calls of nodes on files and connections to a PointTable, and injects the
// fault when its trap snaps. A fault that strikes the whole node is the controller's business: it
// is woken, and since it takes no time, it acts before the node goes on. Counting changes nothing
// in a run. One thread.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/core/hold.hpp"
#include "harness/core/point_table.hpp"
#include "harness/environments/virtual/holds/place_points.hpp"
#include "harness/environments/virtual/network/sockets.hpp"
#include "harness/environments/virtual/points/file_call.hpp"
#include "harness/environments/virtual/points/send_preview.hpp"

namespace faultline::virtual_time {

class Points {
 public:
  // `names_kinds` says whether a message is named by its kind, if that is known, or by its shape.
  Points(Supervisor& supervisor, bool names_kinds)
      : supervisor_(supervisor), names_kinds_(names_kinds) {}

  // The node begins a new life with this program. Other programs on its host have no points.
  void launched(NodeId node, const Process& program);
  // Answers the thread's system call, as answer() does unless a fault strikes.
  Reply answer_call(Thread& thread);
  // The thread of this process runs now. Operations on connections are taken for its own.
  void note_running(const Process& process);
  // Says what becomes of an operation on a connection between two hosts.
  Fate fate_of(const Transmission& transmission);
  // These let a reset fail the send that it strikes. See SendPreview for when they are called.
  void begin_preview(const Process& process);
  bool lets_send_pass(Thread& thread);
  void end_preview();
  // Returns the part of Holds that treats places in the code as points.
  PlacePoints& places();
  // The thread has come to a place that the trap names. Returns for how long to hold it, or 0.
  Duration reach_place(const Thread& thread, const Place& place);
  bool is_starting(NodeId node) const;
  // The thread is about to go on after a hold, which is a point, too.
  void end_hold(const Thread& thread, const Hold& hold);
  // Returns the nodes on which the trap waits for the end of a hold. Mostly there are none.
  const std::vector<NodeId>& awaited_holds() const { return awaited_holds_; }

  // `ring` is called when the trap has snapped.
  void set_trap(Trap trap, std::function<void()> ring);
  // Removes the trap, and returns the fault if it has snapped.
  std::optional<Strike> take_strike();
  const PointTable& table() const { return table_; }
  // Returns the visits of the table, and those of the places.
  std::vector<PointVisit> take_visits();

 private:
  struct Node {
    const Process* program = nullptr;
    bool is_first_life = false;
    bool is_starting = true;
    std::map<std::string, PointCall> last_calls;  // by the name of the file
    std::string full_file;                        // Writes to it fail,
    Time full_until = 0;                          // until then.
  };

  // This is what one exec has loaded. The forks of a process share it.
  struct Loaded {
    std::string executable;
    Time first_call = 0;
    const Loaded* before = nullptr;  // The process ran this until its exec.
  };

  const Loaded* loaded_by(const Thread& thread);
  bool is_server(const Loaded& loaded) const;
  bool has_points(const Loaded* loaded) const;
  std::optional<Strike> reach(NodeId node, std::string point,
                              const PointTable::NeedsSpace& needs_space = nullptr);
  std::optional<Strike> reach_transmission(PointTable& table, const Transmission& one) const;
  Reply begin_call(Thread& thread, const FileCall& call, const Loaded& loaded);
  Reply inject(Thread& thread, const FileCall& call, Strike strike);
  void leave_out(NodeId node, const FileCall& call);
  Reply go_on(Thread& thread);
  void snap(Strike strike);

  Supervisor& supervisor_;
  const bool names_kinds_;
  const Process* running_ = nullptr;
  const Thread* calling_ = nullptr;  // Its call is being answered.
  PointTable table_;
  std::map<NodeId, Node> nodes_;
  std::map<std::uint64_t, Loaded> loaded_;             // by Process::loaded
  std::map<const Process*, const Loaded*> executing_;  // what each ran when it called exec
  std::set<std::string> servers_;                     // executables that have listened
  std::set<const Thread*> held_;                      // They wait before a call that was counted.
  const Thread* finishing_ = nullptr;                 // The trap snaps when its call is over.
  std::optional<Strike> strike_;
  std::optional<NodeId> silenced_;  // It is about to be killed, and its messages go nowhere.
  std::function<void()> ring_;
  std::vector<NodeId> awaited_holds_;
  std::vector<NodeId> awaited_resets_;  // The trap may reset a connection of these nodes.
  SendPreview preview_;
};

}  // namespace faultline::virtual_time
