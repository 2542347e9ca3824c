// GdbServer: serves gdb's remote protocol for a run, to gdb or to Delve. The debugger sees one
// process that never ends: a restart, or another node, only gives it other threads and memory.
// Whatever would change the run is refused. One thread.
#pragma once

#include <csignal>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/debug/navigator.hpp"
#include "harness/debug/packets.hpp"
#include "harness/debug/remote_files.hpp"

namespace faultline::debug {

// Returns "n2 at 1.495012 s".
std::string place_of(const inspection::Stop& stop);

class GdbServer {
 public:
  // A server that `only_prints` does not stop at crashes, and lets the process end with the run.
  GdbServer(Navigator& navigator, int nodes, bool only_prints)
      : navigator_(navigator), nodes_(nodes), only_prints_(only_prints), files_(navigator) {}

  void serve(FileDescriptor connection);  // until the debugger closes it

 private:
  void hang_up();
  bool receive();
  void send(std::string_view body);
  void say(const std::string& line);  // The debugger prints it.

  std::string answer(std::string_view packet);
  std::string answer_query(std::string_view packet);
  std::string transfer(std::string_view request);
  std::string bytes_of(const nlohmann::json& question);
  std::string registers();
  std::string restart(std::string_view arguments);
  std::string change_trigger(std::string_view packet);
  std::optional<inspection::Site> site_at(std::uint64_t address);
  std::string resume(std::string_view actions);
  std::string move(bool is_forward, int stepped_thread, bool runs_others);
  std::string stop_reply(const Arrival& arrival, int usual_signal = SIGTRAP);
  void tell_arrival(const Arrival& arrival);
  Result<void> jump(const std::string& place);
  std::string monitor(const std::string& command);

  Navigator& navigator_;
  const int nodes_;
  const bool only_prints_;
  RemoteFiles files_;
  FileDescriptor connection_;
  PacketReader reader_;
  bool acknowledges_ = true;
  int read_thread_ = 0;  // With 0 each of these is the thread that has stopped.
  int stepped_thread_ = 0;
  bool has_jumped_ = false;  // Delve continues after `restart`, and expects no move.
  inspection::Shown told_;   // The debugger has last heard of this.
  std::map<std::uint64_t, inspection::Site> breakpoints_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, inspection::Site> known_sites_;
  std::multiset<inspection::Event> watchpoints_;
};

}  // namespace faultline::debug
