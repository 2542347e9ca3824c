// Watchdog: notices that a run makes no progress, says why, and decides when to give it up.
//
// Virtual time passes quickly only while all programs wait. If they never do, each system call adds
// just a microsecond. The real clock decides when a note says so. Counts of messages and calls
// decide when the run ends, so that its end repeats. One thread.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

class Supervisor;

class Watchdog {
 public:
  static constexpr Duration kRingInterval = 20 * kMillisecond;

  // `history` is the path of the run's history, or empty.
  Watchdog(Supervisor& supervisor, std::string history);

  // Starts the alarm of the real clock, which interrupts waitpid(), and forgets the real past.
  void start();
  static bool take_ring();  // Returns whether the alarm has rung since the last call.
  // Charges the real time since the last ring to the program that is running.
  void sample(const Process& running);

  void note_idle();  // All programs wait.
  // The thread is about to read a block of a file, as a program does that starts.
  void note_file_read(const Thread& thread, int descriptor);
  void check();  // To be called between two turns.

  // Returns a number that grows with each of the first two.
  std::uint64_t progress() const { return progress_; }

  // Halts the run, which then has no verdict. The first reason is kept.
  void give_up(const std::string& why) {
    if (reason_.empty()) reason_ = why;
  }
  // Returns why the run is to be given up, or an empty text.
  const std::string& reason() const { return reason_; }

 private:
  struct Window {  // a part of the run, up to now
    Time begun = 0;
    std::uintmax_t history_bytes = 0;
    std::map<std::uint32_t, ProgramLoad> before;  // by Process::index
  };
  struct Share {
    const Process* program;
    ProgramLoad load;
  };

  void note_progress();
  bool reads_further(const Thread& thread, int descriptor);
  Window open_window() const;
  std::vector<Share> shares_in(const Window& window) const;
  bool is_stalled(std::optional<Window>& window, std::uint64_t max_calls,
                  std::uint64_t max_messages);
  std::string describe(const Window& window, bool by_real_time) const;

  Supervisor& supervisor_;
  const std::string history_;
  std::string reason_;

  std::uint64_t progress_ = 0;
  Time next_check_ = 0;
  std::optional<Window> busy_;   // since all programs last waited
  std::optional<Window> stuck_;  // since then, or since a file was last read

  // The rest is measured by the real clock.
  Duration sampled_at_ = 0;
  Duration stuck_for_ = 0;
  Window slow_;  // since virtual time last passed quickly, or a program read new data
  Duration slow_for_ = 0;
  Duration next_note_ = 0;
  Duration second_ = 0;            // so much of the present second has passed,
  Time second_begun_ = 0;          // which began at this virtual time
  bool is_read_wanted_ = false;    // One read is inspected after each ring.
  bool has_read_further_ = false;  // in the present second
  // The furthest offset that was seen, by Process::index of the program, device and inode.
  std::map<std::array<std::uint64_t, 3>, std::int64_t> offsets_;
};

}  // namespace faultline::virtual_time
