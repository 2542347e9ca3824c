#include "harness/environments/virtual/checkpoints/errands.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <csignal>
#include <cstring>
#include <stdexcept>
#include <utility>

#include "harness/environments/virtual/checkpoints/must.hpp"
#include "harness/environments/virtual/checkpoints/process_numbers.hpp"
#include "harness/environments/virtual/loading/answer_code.hpp"

// The first call is in the registers, rbx points to its place in the table, and rbp counts the
// calls. The code ends with a stop of the filter and not with a trap, since a signal that is
// blocked would cost the program its handler.
asm(R"(
.pushsection .text
faultline_errand_code:
  syscall
  mov %rax, (%rbx)
  add $56, %rbx
  dec %rbp
  jz 1f
  mov (%rbx), %rax
  mov 8(%rbx), %rdi
  mov 16(%rbx), %rsi
  mov 24(%rbx), %rdx
  mov 32(%rbx), %r10
  mov 40(%rbx), %r8
  mov 48(%rbx), %r9
  jmp faultline_errand_code
1:mov $1001, %eax                       # kAskCall
  syscall
  ud2
faultline_errand_code_end:
.popsection
)");

extern "C" {
extern const char faultline_errand_code[];
extern const char faultline_errand_code_end[];
}

namespace faultline::virtual_time {
namespace {

constexpr std::uint64_t kDesk = kClockAddress + (8 << 20);
constexpr std::uint64_t kDeskSize = 8 << 20;
constexpr std::uint64_t kLoneErrand = kClockAddress + kPage / 2;  // A single call needs no desk.
static_assert(kAskCall == 1001);

}  // namespace

void Errands::install(const ClockPages& pages) {
  std::memcpy(pages.at(kErrandAddress), faultline_errand_code,
              static_cast<std::size_t>(faultline_errand_code_end - faultline_errand_code));
}

Errands::Errands(pid_t thread) : tracee_(thread) {
  const std::uint64_t all = ~std::uint64_t{0};
  must(::ptrace(PTRACE_SETSIGMASK, thread, sizeof all, &all), "a thread cannot be held");
  tracee_.load();
}

void Errands::open_desk() {
  run();
  add(SYS_mmap, kDesk, kDeskSize, PROT_READ | PROT_WRITE,
      MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE, -1, 0);
  run();
}

void Errands::close_desk() {
  run();
  add(SYS_munmap, kDesk, kDeskSize);
  run();
}

std::uint64_t Errands::put_bytes(const void* bytes, std::size_t size) {
  constexpr std::uint64_t kAlignment = 16;
  const std::uint64_t address = kDesk + used_;
  used_ += (size + kAlignment - 1) / kAlignment * kAlignment;
  if (used_ > kDeskSize || !tracee_.write(address, bytes, size)) {
    throw std::runtime_error("a program has no room for injected system calls");
  }
  return address;
}

long Errands::run() {
  if (calls_.empty()) return 0;
  const std::size_t size = calls_.size() * sizeof(Errand);
  const std::uint64_t table = calls_.size() == 1 ? kLoneErrand : put_bytes(calls_.data(), size);
  go(table);
  const std::vector<Errand> asked = std::exchange(calls_, {});
  std::vector<Errand> done(asked.size());
  used_ = 0;
  must(tracee_.read(table, done.data(), size) ? 0 : -1,
       "the injected system calls of a program cannot be read");
  for (std::size_t i = 0; i < done.size(); ++i) {
    if (done[i].call >= 0) continue;
    throw std::system_error(static_cast<int>(-done[i].call), std::system_category(),
                            fmt::format("system call {} in a program", asked[i].call));
  }
  return done.back().call;
}

void Errands::go(std::uint64_t table) {
  user_regs_struct& regs = tracee_.regs;
  regs.orig_rax = ~0ULL;  // The call at which it stands is passed over.
  regs.rip = kErrandAddress;
  regs.rsp = 0;  // A signal stack cannot be changed while it is in use.
  regs.rax = static_cast<std::uint64_t>(calls_.front().call);
  regs.rbx = table;
  regs.rbp = calls_.size();
  tracee_.set_arguments(calls_.front().arguments);
  tracee_.store();
  for (;;) {
    tracee_.resume();
    const int status = tracee_.wait();
    const int event = status >> 16;
    if (!WIFSTOPPED(status) || (event == 0 && WSTOPSIG(status) != SIGSTOP)) {
      throw std::runtime_error("a program has ended during an injected system call");
    }
    if (event != PTRACE_EVENT_SECCOMP) continue;
    tracee_.load();
    if (regs.rbp == 0) return;
  }
}

pid_t Errands::clone(std::uint64_t flags, pid_t number) {
  run();
  give_next(number);
  add(SYS_clone, flags);
  const auto child = static_cast<pid_t>(run());
  (void)Tracee(child).wait();
  return child;
}

}  // namespace faultline::virtual_time
