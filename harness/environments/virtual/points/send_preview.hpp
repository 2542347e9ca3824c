// SendPreview: shows a send to the supervisor before the call returns, so that it can still fail.
//
// Most sends are answered inside the program, and carried out at its next stop. Stopping at each of
// them would give another run, and a search would no longer agree with its own schedule. So the
// connections only seem to have no room. The thread then asks for an answer, and is sent back into
// the answering code with room for that one message, which costs no time and no turn. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "harness/environments/virtual/loading/known_answers.hpp"
#include "harness/environments/virtual/network/sockets.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

class SendPreview {
 public:
  // Takes the thread's sends since its last stop, and returns whether the last one is to fail.
  using WillFail = std::function<bool(const std::vector<Transmission>&)>;

  // A thread of the process is about to run.
  void begin(const Process& process, KnownAnswers& answers);
  // The thread has stopped at a call. Returns true if it is to be resumed as if it had not.
  bool lets_pass(Thread& thread, KnownAnswers& answers, const WillFail& will_fail);
  // The thread has come to a real stop.
  void end(KnownAnswers& answers);

 private:
  std::map<std::size_t, std::uint64_t> hidden_room_;  // by the slot of the descriptor
};

}  // namespace faultline::virtual_time
