// Replay: one repetition of a stored run under the debugger. A child process carries it out, and we
// talk to the Inspector in its world. Methods throw SystemError if that fails. One thread.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/environments/linux/channel.hpp"
#include "harness/environments/virtual/inspection/trip.hpp"
#include "harness/recordings/recorded_run.hpp"
#include "harness/session/checkpoints.hpp"
#include "harness/session/repetition.hpp"

namespace faultline::debug {

struct Recording {
  RecordedRun recorded;
  Repetition how;
  std::string history;  // the text of its file
  bool was_interrupted = false;
  std::string scratch;  // Replays are stored in this folder.
};

// While it waits for the world, `is_wanted` is asked whenever the descriptor can be read.
struct Interruption {
  int descriptor = -1;
  std::function<bool()> is_wanted = nullptr;
};

class Replay {
 public:
  // It begins at the last checkpoint up to `latest`, and saves those of `saves` that it passes up
  // to then. With a negative time it begins at the start.
  Replay(const Recording& recording, Checkpoints& checkpoints, const std::vector<Time>& saves,
         Time latest);
  ~Replay();
  Replay(const Replay&) = delete;
  Replay& operator=(const Replay&) = delete;

  inspection::Stretch first_stretch() const { return first_; }
  bool is_over() const { return is_over_; }
  inspection::Stop travel(const inspection::Trip& trip, const Interruption& interruption = {});
  // Asks about the selected process. "do" is one of: select (selection), program, threads, name
  // (thread), registers (thread), memory (address, size), auxv, site (address), open (path).
  local::Message ask(const nlohmann::json& question);

  // Returns the name of a file of the run that differs from the recording so far, or an empty text.
  std::string differing_file() const;

 private:
  nlohmann::json await(const Interruption& interruption);
  void end();

  const Recording& recording_;
  const RunDirectory run_;
  std::optional<local::Channel> channel_;
  FileDescriptor child_alive_;  // The child has the other end of this pipe.
  pid_t child_ = 0;
  inspection::Stretch first_;
  inspection::Position position_;
  bool is_over_ = false;
};

}  // namespace faultline::debug
