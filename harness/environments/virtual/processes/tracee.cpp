#include "harness/environments/virtual/processes/tracee.hpp"

#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <stdexcept>
#include <utility>

namespace faultline::virtual_time {
namespace {

constexpr int kSyscallLength = 2;  // of the instruction

}  // namespace

Tracee Tracee::between_calls(pid_t tid) {
  Tracee tracee(tid);
  tracee.carried_out_ = true;
  tracee.load();
  return tracee;
}

int Tracee::wait() const {
  constexpr int kPatience = 3000;  // rings of the watchdog's alarm: a minute
  int status = 0;
  for (int rings = 0; ::waitpid(tid_, &status, __WALL) < 0; ++rings) {
    if (errno != EINTR) return SIGKILL;  // Only SIGKILL makes a thread vanish during a call.
    if (rings > kPatience) throw std::runtime_error("a program does not return from the kernel");
  }
  return status;
}

void Tracee::load() {
  ::ptrace(PTRACE_GETREGS, tid_, 0, &regs);
}

void Tracee::store() {
  ::ptrace(PTRACE_SETREGS, tid_, 0, &regs);
}

// For a thread that has asked.
void Tracee::leave_result() {
  KnownAnswers* const answers = std::exchange(asked_, nullptr);
  if (answers == nullptr) return;
  KnownAnswers::Answer& answer = answers->answer;
  answer.result = regs.rax;
  answer.back = regs.rip;
  answer.word_count = result_.size() / sizeof answer.words[0];
  std::memcpy(answer.words.data(), result_.data(), result_.size());
  result_.clear();
}

void Tracee::resume(int signal) {
  leave_result();
  if (follower != nullptr) return follower->resume(signal);
  ::ptrace(PTRACE_CONT, tid_, 0, signal);
}

bool Tracee::take_step() {
  leave_result();
  if (follower != nullptr) follower->before_step();
  ::ptrace(PTRACE_SINGLESTEP, tid_, 0, 0);
  siginfo_t seen{};
  while (::waitid(P_PID, static_cast<id_t>(tid_), &seen, WEXITED | WSTOPPED | WNOWAIT | __WALL) !=
         0) {
    if (errno != EINTR) return false;
  }
  if (seen.si_code != CLD_TRAPPED || seen.si_status != SIGTRAP) return false;
  (void)wait();
  if (follower != nullptr) follower->after_step();
  return true;
}

std::uint64_t Tracee::instruction() {
  load();
  return regs.rip;
}

void Tracee::enter_call(KnownAnswers& answers) {
  carried_out_ = false;
  seen_ = {std::exchange(answers.shown_at, 0), answers.shown,
           std::exchange(answers.shown_size, sizeof answers.shown),
           std::exchange(answers.value_at, 0), answers.value};
  if (std::exchange(answers.is_asked, 0) == 0) {
    load();
    call_ = static_cast<long>(regs.orig_rax);
    return;
  }
  asked_ = &answers;
  regs = {};
  answers.registers.copy_to(regs);
  regs.orig_rax = regs.rax;
  regs.rax = static_cast<unsigned long long>(-ENOSYS);
  call_ = static_cast<long>(regs.orig_rax);
}

void Tracee::come_out() {
  if (std::exchange(asked_, nullptr) == nullptr) return;
  const user_regs_struct asked = regs;
  load();
  regs.rip = regs.rcx = asked.rip;
  regs.orig_rax = asked.orig_rax;
  regs.rax = asked.rax;
  store();
  write(regs.rsi, result_.data(), result_.size());
  result_.clear();
}

void Tracee::put_result(const void* from, std::size_t size) {
  if (asked_ == nullptr || size > sizeof KnownAnswers::Answer::words || size % 4 != 0) {
    write(regs.rsi, from, size);
  } else {
    result_.assign(static_cast<const char*>(from), size);
  }
}

std::uint64_t Tracee::argument(int index) const {
  return arguments().at(static_cast<std::size_t>(index));
}

Tracee::Arguments Tracee::arguments() const {
  return {regs.rdi, regs.rsi, regs.rdx, regs.r10, regs.r8, regs.r9};
}

void Tracee::set_arguments(const Arguments& arguments) {
  regs.rdi = arguments[0];
  regs.rsi = arguments[1];
  regs.rdx = arguments[2];
  regs.r10 = arguments[3];
  regs.r8 = arguments[4];
  regs.r9 = arguments[5];
}

void Tracee::answer(long result) {
  const auto value = static_cast<unsigned long long>(result);
  if (carried_out_ && regs.rax == value) return;
  if (asked_ != nullptr) {
    regs.rax = value;
    return;
  }
  if (!carried_out_) regs.orig_rax = ~0ULL;  // the kernel passes it over
  regs.rax = value;
  store();
}

long Tracee::carry_out() {
  come_out();
  ::ptrace(PTRACE_SYSCALL, tid_, 0, 0);
  const int status = wait();
  carried_out_ = true;
  if (!WIFSTOPPED(status)) return -ESRCH;  // it was killed meanwhile, and is waited for elsewhere
  load();
  return static_cast<long>(regs.rax);
}

long Tracee::carry_out(long call, const Arguments& arguments) {
  come_out();
  const user_regs_struct before = regs;
  set_arguments(arguments);
  const long result = carried_out_ ? carry_out_another(call) : carry_out_instead(call);
  const auto rcx = regs.rcx;
  regs = before;
  regs.rcx = rcx;
  regs.rax = static_cast<unsigned long long>(result);
  store();
  return result;
}

long Tracee::carry_out_instead(long call) {
  regs.orig_rax = static_cast<unsigned long long>(call);
  store();
  return carry_out();
}

// The program has been in the kernel already: it goes there once more, by the same instruction.
// Signals wait meanwhile.
long Tracee::carry_out_another(long call) {
  const std::uint64_t all = ~std::uint64_t{0};
  std::uint64_t blocked = 0;
  ::ptrace(PTRACE_GETSIGMASK, tid_, sizeof blocked, &blocked);
  ::ptrace(PTRACE_SETSIGMASK, tid_, sizeof all, &all);
  regs.rip -= kSyscallLength;
  regs.rax = static_cast<unsigned long long>(call);
  store();
  for (int stops = 0; stops < 2;) {  // it enters the kernel, and leaves it
    ::ptrace(PTRACE_SYSCALL, tid_, 0, 0);
    const int status = wait();
    if (!WIFSTOPPED(status)) return -ESRCH;
    if (status >> 8 == (SIGTRAP | 0x80)) ++stops;  // Others are the filter's, for example.
  }
  ::ptrace(PTRACE_SETSIGMASK, tid_, sizeof blocked, &blocked);
  load();
  return static_cast<long>(regs.rax);
}

void Tracee::make_again() {
  come_out();
  regs.rip -= kSyscallLength;
  regs.rax = static_cast<unsigned long long>(call_);
  regs.orig_rax = ~0ULL;
  store();
}

bool Tracee::read(std::uint64_t address, void* to, std::size_t size) const {
  if (asked_ != nullptr && address != 0) {
    const bool is_shown = address == seen_.bytes_at && size == seen_.size;
    const bool is_value = address == seen_.value_at && size == sizeof seen_.value;
    if (is_shown) std::memcpy(to, seen_.bytes.data(), size);
    if (is_value) std::memcpy(to, &seen_.value, size);
    if (is_shown || is_value) return true;
  }
  const iovec local{to, size};
  const iovec remote{reinterpret_cast<void*>(address), size};  // NOLINT(performance-no-int-to-ptr)
  return size == 0 ||
         ::process_vm_readv(tid_, &local, 1, &remote, 1, 0) == static_cast<ssize_t>(size);
}

bool Tracee::write(std::uint64_t address, const void* from, std::size_t size) const {
  const iovec local{const_cast<void*>(from), size};
  const iovec remote{reinterpret_cast<void*>(address), size};  // NOLINT(performance-no-int-to-ptr)
  return size == 0 ||
         ::process_vm_writev(tid_, &local, 1, &remote, 1, 0) == static_cast<ssize_t>(size);
}

void Tracee::patch(std::uint64_t address, const void* from, std::size_t size) const {
  const char* bytes = static_cast<const char*>(from);
  for (std::size_t done = 0; done < size; done += sizeof(long)) {
    errno = 0;
    long word = ::ptrace(PTRACE_PEEKDATA, tid_, address + done, 0);
    std::memcpy(&word, bytes + done, std::min(sizeof word, size - done));
    ::ptrace(PTRACE_POKEDATA, tid_, address + done, word);
  }
}

std::string Tracee::text(std::uint64_t address) const {
  constexpr std::size_t kMost = 4096;
  // Each part is aligned, so that it never reaches into a page that is not there.
  constexpr std::size_t kPart = 512;
  std::string result;
  while (result.size() < kMost) {
    std::array<char, kPart> part{};
    const std::uint64_t here = address + result.size();
    const std::size_t size = kPart - here % kPart;
    if (!read(here, part.data(), size)) break;
    const std::size_t length = ::strnlen(part.data(), size);
    result.append(part.data(), length);
    if (length < size) break;
  }
  return result;
}

}  // namespace faultline::virtual_time
