// Tracee: a thread of a program, as ptrace gives it to us: stopped, with its registers and memory.
// At the entry of a system call it can be told what the call returns, or the kernel carries it out,
// or another one. One thread, the one that traces.
#pragma once

#include <sys/ptrace.h>
#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "harness/environments/virtual/loading/known_answers.hpp"

namespace faultline::virtual_time {

class Tracee {
 public:
  using Arguments = std::array<std::uint64_t, 6>;
  static constexpr long kOptions = PTRACE_O_EXITKILL | PTRACE_O_TRACESYSGOOD |
                                   PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE |
                                   PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC;

  // It resumes the thread in our place, and sees each single step.
  class Follower {
   public:
    virtual ~Follower() = default;
    virtual void resume(int signal) = 0;
    virtual void before_step() = 0;
    virtual void after_step() = 0;
  };

  explicit Tracee(pid_t tid) : tid_(tid) {}
  // For a thread that has stopped for a signal. It has its registers, and can carry out calls.
  static Tracee between_calls(pid_t tid);

  pid_t tid() const { return tid_; }
  void become(pid_t tid) { tid_ = tid; }  // by exec, another thread's number
  int wait() const;  // for its next stop, or its end: the status; signals do not interrupt it
  void load();       // the registers, after a stop
  void store();
  void resume(int signal = 0);
  // Carries out one instruction. Returns false if the thread has come to another stop instead,
  // which waitpid() has yet to report.
  bool take_step();
  std::uint64_t instruction();  // Loads the registers, and returns the address of the next one.

  // Of the system call at whose entry it is.
  void enter_call(KnownAnswers& answers);         // it has stopped there, or asked for an answer
  void note_skipped(long call) { call_ = call; }  // It has made that call without a stop.
  long call() const { return call_; }
  std::uint64_t argument(int index) const;
  Arguments arguments() const;
  void set_arguments(const Arguments& arguments);  // in `regs`, until they are stored
  void answer(long result);                        // what the program is told
  // Each returns what the kernel did. The program's own call is made once at most, and first;
  // others as often as wanted.
  long carry_out();
  long carry_out(long call, const Arguments& arguments);
  void make_again();  // the program makes the same call once more when it goes on
  void leave_to_kernel() { come_out(); }
  // Writes to where the second argument points, when it goes on if that is sooner.
  void put_result(const void* from, std::size_t size);

  // Less than asked for is as good as nothing: false, and zeros.
  bool read(std::uint64_t address, void* to, std::size_t size) const;
  bool write(std::uint64_t address, const void* from, std::size_t size) const;
  void patch(std::uint64_t address, const void* from, std::size_t size) const;  // code, too
  std::string text(std::uint64_t address) const;  // up to its NUL, and no more than 4096 bytes

  template <class T>
  T value(std::uint64_t address) const {
    static_assert(std::is_trivially_copyable_v<T>);
    T result{};
    if (!read(address, &result, sizeof result)) return T{};
    return result;
  }
  template <class T>
  bool put(std::uint64_t address, const T& value) const {
    static_assert(std::is_trivially_copyable_v<T>);
    return write(address, &value, sizeof value);
  }

  user_regs_struct regs{};
  Follower* follower = nullptr;

 private:
  // What the thread showed when it asked, as in KnownAnswers.
  struct Seen {
    std::uint64_t bytes_at = 0;
    std::array<std::uint64_t, 2> bytes{};
    std::uint64_t size = 0;
    std::uint64_t value_at = 0;
    std::uint32_t value = 0;
  };
  void come_out();  // of the code that asked: the thread then stands at the call itself
  void leave_result();
  long carry_out_instead(long call);
  long carry_out_another(long call);

  pid_t tid_;
  long call_ = -1;
  bool carried_out_ = false;
  KnownAnswers* asked_ = nullptr;  // there the thread expects its answer; null: in its registers
  Seen seen_;
  std::string result_;  // see put_result()
};

}  // namespace faultline::virtual_time
