// The supervisor handles threads that have stopped for a signal here.
#include <sys/wait.h>

#include <cerrno>
#include <csignal>

#include "harness/environments/linux/start_process.hpp"
#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/loading/answer_code.hpp"
#include "harness/environments/virtual/processes/outside_signals.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

// Where the thread stands in the code that answers; beyond its end: elsewhere.
std::uint64_t place_in_answer(Tracee& tracee) {
  tracee.load();
  return tracee.regs.rip - ClockPages::kCodeAddress;
}

}  // namespace

// Has a thread that a signal finds in the code of KnownAnswers come out of it first, so that the
// program's handler sees a call that is over. If it is there because memory is not, the kernel has
// to say so, which is asked after all.
bool Supervisor::leave_answer(Tracee& tracee, int signal) const {
  const AnswerCode code = answer_code();
  const std::uint64_t at = place_in_answer(tracee);
  if (at >= code.bytes.size()) return false;
  const KnownAnswers& answers = loading.pages.answers();
  if (at < code.asked || at >= code.given) {
    constexpr std::uint64_t kSyscall = 2;  // its length
    answers.registers.copy_to(tracee.regs);
    tracee.regs.rip -= kSyscall;
  } else {
    const KnownAnswers::Answer& answer = answers.answer;
    const std::size_t size = answer.word_count * sizeof answer.words[0];
    const bool is_written = tracee.write(tracee.regs.rsi, answer.words.data(), size);
    tracee.regs.rip = answer.back;
    tracee.regs.rax = is_written ? answer.result : static_cast<std::uint64_t>(-EFAULT);
  }
  tracee.store();
  tracee.resume(at == code.asked ? signal : 0);  // elsewhere it is about that memory
  return true;
}

bool Supervisor::handle_signal(Thread& thread, int signal) {
  if (is_signal_from_outside(thread, signal)) return ends_turn(thread, Spinning::Outcome::goes_on);
  if (signal == SIGTRAP) {
    if (const auto outcome = spinning.take_breakpoint(thread)) return ends_turn(thread, *outcome);
  }
  if (signal != SIGILL && signal != SIGSEGV) processes.kinship.correct_sender(thread);
  if (leave_answer(thread.tracee, signal)) return false;
  if ((signal == SIGILL || signal == SIGSEGV) && emulate(thread)) {
    if (thread.yields) return true;
    thread.tracee.resume();
    return false;
  }
  note_running(*thread.process, kMicrosecond);  // later than its last call, which may be just now
  if (local::is_crash(W_EXITCODE(0, signal)) &&
      (signals_of(thread, "SigCgt:") >> (signal - 1) & 1) == 0) {
    thread.tracee.load();
    thread.process->crash_stack = code.crash_stack(thread);
    if (onlooker != nullptr) onlooker->note_crash(signal);
  }
  thread.tracee.resume(signal == SIGSYS && refuse_foreign_call(*this, thread) ? 0 : signal);
  return false;
}

}  // namespace faultline::virtual_time
