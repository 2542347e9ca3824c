#include "harness/environments/virtual/inspection/tripwires.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstddef>

#include "harness/environments/virtual/coverage/probes.hpp"

namespace faultline::virtual_time {
namespace {

using inspection::Event;

constexpr std::uint8_t kTripwire = 0x0e;  // It is no instruction, like those of holds and probes.
constexpr std::size_t kDebugStatus = 6;
constexpr std::size_t kDebugControl = 7;
constexpr std::uint64_t kTrapBit = std::uint64_t{1} << (SIGTRAP - 1);

std::uint64_t peek_user(pid_t tid, std::size_t offset) {
  return static_cast<std::uint64_t>(::ptrace(PTRACE_PEEKUSER, tid, offset, 0));
}

std::size_t offset_of_debug_register(std::size_t number) {
  return offsetof(user, u_debugreg) + number * sizeof(std::uint64_t);
}

void set_debug_register(pid_t tid, std::size_t number, std::uint64_t value) {
  ::ptrace(PTRACE_POKEUSER, tid, offset_of_debug_register(number), value);
}

std::uint64_t blocked_signals(pid_t tid) {
  std::uint64_t blocked = 0;
  ::ptrace(PTRACE_GETSIGMASK, tid, sizeof blocked, &blocked);
  return blocked;
}

void block_signals(pid_t tid, std::uint64_t blocked) {
  ::ptrace(PTRACE_SETSIGMASK, tid, sizeof blocked, &blocked);
}

FileDescriptor open_memory_of(pid_t tid) {
  return FileDescriptor(::open(fmt::format("/proc/{}/mem", tid).c_str(), O_RDWR | O_CLOEXEC));
}

std::uint64_t watched_value(const Tracee& tracee, const Event& watchpoint) {
  std::uint64_t value = 0;
  Tracee(tracee.tid()).read(watchpoint.address, &value, watchpoint.size);
  return value;
}

// Returns the length of an instruction that a single step would spoil, and otherwise 0. `syscall`
// and `pushf` would copy the trap flag, the signal of `int3` would be lost, and a string
// instruction would stop after each element.
std::uint64_t length_if_unsteppable(const std::array<std::uint8_t, 3>& code) {
  const auto is_string = [](std::uint8_t byte) { return byte >= 0xa4 && byte <= 0xaf; };
  if (code[0] == 0x0f && code[1] == 0x05) return 2;
  if (code[0] == 0x9c || code[0] == 0xcc) return 1;
  if (code[0] != 0xf2 && code[0] != 0xf3) return 0;
  if (is_string(code[1])) return 2;
  return code[1] == 0x48 && is_string(code[2]) ? 3 : 0;
}

}  // namespace

Tripwires::~Tripwires() {
  restore_code(memory_);
  watch({});
}

std::uint64_t Tripwires::instruction() const {
  return peek_user(tid_, offsetof(user, regs.rip));
}

void Tripwires::resume(const Wanted& wanted, int signal) {
  watch(wanted.watchpoints);
  std::set<std::uint64_t> addresses = wanted.visits;
  const std::uint64_t here = instruction();
  if (signal != 0 || here != arrived_at_ || (!wanted.all_visits && !addresses.contains(here))) {
    arrived_at_ = 0;
    if (wanted.all_visits) addresses.insert(here);  // The kernel may have a call to finish first.
  } else {
    std::array<std::uint8_t, 3> code{};
    Tracee(tid_).read(here, code.data(), code.size());
    const std::uint64_t length = length_if_unsteppable(code);
    // rt_sigreturn() restores the flags and the blocked signals itself, and does not return.
    const bool leaves_handler =
        code[0] == 0x0f && length == 2 &&
        peek_user(tid_, offsetof(user, regs.rax)) == std::uint64_t{SYS_rt_sigreturn};
    if (length == 0 || leaves_handler) {
      take_step();
      if (leaves_handler) blocked_ = 0;
      return;
    }
    addresses.erase(here);
    addresses.insert(here + length);
  }
  set_breakpoints(addresses);
  ::ptrace(PTRACE_CONT, tid_, 0, signal);
}

// If SIGTRAP is blocked when the step ends, the kernel resets its handler.
void Tripwires::take_step() {
  is_stepping_ = true;
  blocked_ = blocked_signals(tid_);
  if ((blocked_ & kTrapBit) != 0) block_signals(tid_, blocked_ & ~kTrapBit);
  ::ptrace(PTRACE_SINGLESTEP, tid_, 0, 0);
}

void Tripwires::set_breakpoints(const std::set<std::uint64_t>& addresses) {
  if (addresses.empty()) return;
  if (!memory_.is_open()) memory_ = open_memory_of(tid_);
  for (const std::uint64_t address : addresses) {
    const auto at = static_cast<off_t>(address);
    std::uint8_t byte = 0;
    if (::pread(memory_.get(), &byte, 1, at) == 1 &&
        ::pwrite(memory_.get(), &kTripwire, 1, at) == 1) {
      replaced_[address] = byte;
    }
  }
}

// The program may have unmapped the code, and put something else there.
void Tripwires::restore_code(const FileDescriptor& memory) const {
  for (const auto& [address, original] : replaced_) {
    const auto at = static_cast<off_t>(address);
    std::uint8_t byte = 0;
    if (::pread(memory.get(), &byte, 1, at) != 1 || byte != kTripwire) continue;
    [[maybe_unused]] const ssize_t written = ::pwrite(memory.get(), &original, 1, at);
  }
}

// Spinning has the first registers, if it needs any.
void Tripwires::watch(const std::set<Event>& watchpoints) {
  if (watchpoints == watched_) return;
  watched_ = watchpoints;
  registers_.clear();
  std::uint64_t control = 0;
  std::size_t number = 0;
  for (; number < thread_.breakpoints.size() && thread_.breakpoints.at(number) != 0; ++number)
    control |= std::uint64_t{1} << (2 * number);
  set_debug_register(tid_, kDebugControl, control);
  for (const Event& one : watchpoints) {
    if (number == thread_.breakpoints.size()) break;
    const std::uint64_t kind = one.kind == Event::Kind::change ? 1 : 3;
    const std::uint64_t length = one.size == 8 ? 2 : one.size - 1;
    control |= std::uint64_t{1} << (2 * number) | (kind | length << 2) << (16 + 4 * number);
    set_debug_register(tid_, number, one.address);
    registers_[number++] = {one, watched_value(thread_.tracee, one)};
  }
  if (!registers_.empty()) set_debug_register(tid_, kDebugControl, control);
}

void Tripwires::arrive(Events& events) {
  const std::uint64_t here = instruction();
  if (std::exchange(arrived_at_, here) != here) events.push_back({Event::Kind::visit, here});
}

// A write of the same value is no change. A debugger would go on by itself, which is slow.
void Tripwires::add_watched(Events& events) {
  if (registers_.empty()) return;
  const std::uint64_t hits = peek_user(tid_, offset_of_debug_register(kDebugStatus));
  for (auto& [number, its] : registers_) {
    if ((hits >> number & 1) == 0) continue;
    const std::uint64_t value = watched_value(thread_.tracee, its.first);
    if (std::exchange(its.second, value) != value || its.first.kind == Event::Kind::access)
      events.push_back(its.first);
  }
}

bool Tripwires::take_stop(int status, Events& events) {
  const bool was_stepping = std::exchange(is_stepping_, false);
  if (was_stepping && (blocked_ & kTrapBit) != 0) block_signals(tid_, blocked_);
  restore_code(memory_);
  if (status >> 16 == PTRACE_EVENT_FORK || status >> 16 == PTRACE_EVENT_CLONE) {
    unsigned long child = 0;
    ::ptrace(PTRACE_GETEVENTMSG, tid_, 0, &child);
    restore_code(open_memory_of(static_cast<pid_t>(child)));
  }
  const auto replaced = std::exchange(replaced_, {});
  if (status >> 16 == PTRACE_EVENT_EXEC) memory_.close();
  if (!WIFSTOPPED(status) || (status >> 8 != SIGILL && status >> 8 != SIGTRAP)) return false;
  siginfo_t signal{};
  ::ptrace(PTRACE_GETSIGINFO, tid_, 0, &signal);
  if (signal.si_code <= 0 || signal.si_code == SI_KERNEL) return false;
  if (signal.si_signo == SIGILL) {
    if (!replaced.contains(instruction())) return false;
    undo_illegal_signal(thread_);
    arrive(events);
    return true;
  }
  const std::uint64_t hits = peek_user(tid_, offset_of_debug_register(kDebugStatus));
  const bool is_watched = std::ranges::any_of(
      registers_, [hits](const auto& one) { return (hits >> one.first & 1) != 0; });
  if (!is_watched && (!was_stepping || signal.si_code == TRAP_HWBKPT)) return false;
  // The kernel has unblocked SIGTRAP if it was blocked. Programs block it along with the others.
  const std::uint64_t blocked = was_stepping ? 0 : blocked_signals(tid_);
  if ((blocked >> (SIGFPE - 1) & 1) != 0) block_signals(tid_, blocked | kTrapBit);
  arrive(events);
  add_watched(events);
  return true;
}

Tripwires::Events Tripwires::before_step() {
  Events events;
  arrive(events);
  return events;
}

Tripwires::Events Tripwires::after_step() {
  Events events;
  add_watched(events);
  if (!events.empty()) arrive(events);
  return events;
}

}  // namespace faultline::virtual_time
