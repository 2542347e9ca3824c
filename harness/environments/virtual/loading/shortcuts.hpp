// Shortcuts: stops that a program may leave out, since the supervisor would only pass the call on
// to the kernel, or repeat what it has said of a file before. Unlike a known answer, a shortcut is
// taken only if nothing else would happen at that stop. So the run is the same without it.
//
// Plain memory, shared with all programs. shortcut_code.cpp uses it there, and
// processes/skipped_stops.cpp in the supervisor.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <ctime>

#include "harness/core/time.hpp"

namespace faultline::virtual_time {

// These parts of a file's status differ from run to run, so the supervisor replaces them.
struct Identity {
  dev_t device = 0;
  std::uint64_t number = 0;
  timespec changed{};
  timespec accessed{};
};

struct Shortcuts {
  static constexpr std::size_t kFiles = 1024;
  static constexpr int kDescriptors = 64;  // Calls on higher ones always stop.
  static constexpr long kNoCall = -1;

  struct ToldFile {
    dev_t device = 0;  // This and the number are the kernel's.
    ino_t number = 0;
    Identity told;
    bool is_dated = false;  // It was asked for as a source of Python; see date_python_source().
  };

  // The supervisor sets these for the thread that it lets go on.
  Time until = 0;                       // A call that would end at this time or later stops.
  std::uint64_t plain_descriptors = 0;  // A bit is set if that descriptor is not one of ours.
  bool knows_files = false;             // This process may use the answers in `files`.
  std::uint64_t restarting = 0;         // See Process. The program keeps it up to date.

  // The program notes here which stop it has left out last.
  long last_call = kNoCall;
  Time last_time = 0;

  std::array<ToldFile, kFiles> files{};  // Two files may want the same slot.

  [[gnu::always_inline]] ToldFile& slot_of(ino_t number) { return files[number % kFiles]; }
  // The files of a device were copied to another one, with their numbers.
  void move(dev_t from, dev_t to) {
    for (ToldFile& file : files) {
      if (file.device == to) file = {};
      if (file.device == from) file.device = to;
    }
  }
};

}  // namespace faultline::virtual_time
