// A halted run is one that was ended where it stood: it made no progress in virtual time, or it did
// not end in order within a second after Ctrl-C. Its history breaks off, and a file says why.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "harness/core/clock.hpp"
#include "harness/store/journal.hpp"
#include "harness/store/run_directory.hpp"

namespace faultline {

struct Halt {
  std::string reason;
  bool is_interruption = false;

  static Halt by_interruption();
};

// Creates an empty history, too, if the run has none yet. Throws SystemError.
void store_halt(const RunDirectory& run, const Halt& halt);
std::optional<Halt> stored_halt(const RunDirectory& run);  // nullopt if the run was not halted

// For a run in real time. The clock's event loop throws Halted a second after an interruption,
// unless `may_halt` has returned false by then.
void halt_after_interruption(Clock& clock, std::function<bool()> may_halt);

// For the controller in virtual time. While this exists, SIGUSR1 flushes the journal and ends the
// process. The supervisor sends it only while the controller waits for events.
class FlushOnHalt {
 public:
  explicit FlushOnHalt(Journal& journal);
  ~FlushOnHalt();
  FlushOnHalt(const FlushOnHalt&) = delete;
  FlushOnHalt& operator=(const FlushOnHalt&) = delete;
};

}  // namespace faultline
