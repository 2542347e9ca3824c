// This file is compiled like answer_code.cpp, and runs in other programs. See shortcuts.hpp.
#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <csignal>

#include "harness/environments/virtual/loading/answer_code.hpp"
#include "harness/environments/virtual/loading/clock_pages.hpp"
#include "harness/environments/virtual/loading/inside.hpp"

// The filter lets a call from this one instruction pass.
asm(R"(
.pushsection faultline_inside, "ax", @progbits
.globl faultline_call_kernel
.globl faultline_kernel_called
faultline_call_kernel:
  mov %r8, %rax
  mov %rcx, %r10
  syscall
faultline_kernel_called:
  ret
.popsection
)");

extern "C" [[gnu::visibility("hidden")]] long faultline_call_kernel(std::uint64_t, std::uint64_t,
                                                                    std::uint64_t, std::uint64_t,
                                                                    std::uint64_t call);

namespace faultline::virtual_time {
namespace {

// Calls that were answered before have left requests, which a stop would carry out now.
[[gnu::always_inline]] inline bool may_skip(const KnownAnswers& known) {
  return known.request_count == 0 && known.calls_left > 1 &&
         at<WorldClock>(kClockAddress)->now + known.cost < known.shortcuts.until;
}

// Does what the supervisor does at each stop.
[[gnu::always_inline]] inline Outcome skip(KnownAnswers& known, long result) {
  auto& clock = *at<WorldClock>(kClockAddress);
  --known.calls_left;
  known.after_timer = 0;
  clock.readings_left = kMaxReadings;
  known.shortcuts.last_time = clock.now += known.cost;
  known.shortcuts.last_call = static_cast<long>(known.registers.rax);
  return answer(known, result);
}

[[gnu::always_inline]] inline bool is_plain(const KnownAnswers& known, std::uint64_t descriptor) {
  const auto number = static_cast<std::uint32_t>(descriptor);
  return number < Shortcuts::kDescriptors && (known.shortcuts.plain_descriptors >> number & 1) != 0;
}

[[gnu::always_inline]] inline bool is_only_for_kernel(const KnownAnswers& known) {
  const KnownAnswers::Registers& its = known.registers;
  const auto command = static_cast<std::uint32_t>(its.rsi);
  const bool is_of_flags =
      command == F_GETFD || command == F_SETFD || command == F_GETFL || command == F_SETFL;
  return is_plain(known, its.rdi) &&
         (its.rax == SYS_close || (its.rax == SYS_fcntl && is_of_flags) ||
          (its.rax == SYS_ioctl && (command == TCGETS || command == FIOCLEX)));
}

[[gnu::always_inline]] inline void note_action(KnownAnswers& known) {
  const KnownAnswers::Registers& its = known.registers;
  if (its.rsi == 0 || its.rdi >= 64) return;
  const std::uint64_t flags = at<const std::uint64_t>(its.rsi)[1];
  const std::uint64_t bit = std::uint64_t{1} << its.rdi;
  std::uint64_t& restarting = known.shortcuts.restarting;
  restarting = (flags & SA_RESTART) != 0 ? restarting | bit : restarting & ~bit;
}

// Returns whether the supervisor would tell the same as before, if the file is named in this way.
// The characters are volatile, since the compiler would otherwise call strlen().
[[gnu::always_inline]] inline bool is_told_alike(const KnownAnswers& known,
                                                 const Shortcuts::ToldFile& file,
                                                 const volatile char* path) {
  if (path == nullptr || path[0] == '\0') return is_plain(known, known.registers.rdi);
  if (path[0] == '/' && path[1] == 'p' && path[2] == 'r' && path[3] == 'o' && path[4] == 'c')
    return false;
  std::uint32_t end = 0;
  for (; *path != '\0'; ++path) end = end << 8 | static_cast<unsigned char>(*path);
  return file.is_dated || (end & 0xff'ffff) != ('.' << 16 | 'p' << 8 | 'y');
}

// The status goes to a place of our own first. If the file is new to us, the call stops after all.
[[gnu::always_inline]] inline Outcome tell_status(KnownAnswers& known) {
  const KnownAnswers::Registers& its = known.registers;
  const bool has_both = its.rax == SYS_newfstatat;  // a descriptor and a path
  const std::uint64_t path = has_both ? its.rsi : its.rax == SYS_stat ? its.rdi : 0;
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-member-init): clearing it might call memset().
  struct stat found;
  const auto place = reinterpret_cast<std::uint64_t>(&found);
  const long result =
      faultline_call_kernel(its.rdi, has_both ? its.rsi : place, place, its.r10, its.rax);
  if (result != 0) return skip(known, result);
  const Shortcuts::ToldFile& file = known.shortcuts.slot_of(found.st_ino);
  if (file.device != found.st_dev || file.number != found.st_ino ||
      !is_told_alike(known, file, at<const char>(path))) {
    return Outcome::leaves;
  }
  found.st_dev = file.told.device;
  found.st_ino = file.told.number;
  found.st_mtim = found.st_ctim = file.told.changed;
  found.st_atim = file.told.accessed;
  copy(at<void>(has_both ? its.rdx : its.rsi), &found, sizeof found);
  return skip(known, 0);
}

// setsockopt() and epoll_ctl() still stop, but the copy saves the supervisor a system call.
[[gnu::always_inline]] inline void show_argument(KnownAnswers& known) {
  const KnownAnswers::Registers& its = known.registers;
  const std::uint64_t size = its.rax == SYS_setsockopt  ? its.r8
                             : its.rsi == EPOLL_CTL_DEL ? 0
                                                        : sizeof(epoll_event);
  if (its.r10 == 0 || size == 0 || size > sizeof known.shown || known.may_ask == 0 ||
      known.request_count == KnownAnswers::kMostRequests) {
    return;
  }
  copy(known.shown.data(), at<void>(its.r10), size);
  known.shown_at = its.r10;
  known.shown_size = size;
}

}  // namespace

extern "C" [[gnu::section("faultline_inside"), gnu::used]] Outcome faultline_skip_or_answer() {
  KnownAnswers& known = *at<KnownAnswers>(kKnownAddress);
  const KnownAnswers::Registers& its = known.registers;
  if (known.shortcuts.until != 0 && (its.rax == SYS_setsockopt || its.rax == SYS_epoll_ctl))
    show_argument(known);
  // The supervisor must know the handler of SIGILL; see coverage/probes.cpp.
  if (!may_skip(known) || (its.rax == SYS_rt_sigaction && its.rdi == SIGILL))
    return faultline_answer();
  if (its.rax == SYS_rt_sigaction) note_action(known);
  if (its.rax == SYS_rt_sigaction || is_only_for_kernel(known))
    return skip(known, faultline_call_kernel(its.rdi, its.rsi, its.rdx, its.r10, its.rax));
  const bool is_status = its.rax == SYS_newfstatat || its.rax == SYS_fstat || its.rax == SYS_stat;
  return is_status && known.shortcuts.knows_files ? tell_status(known) : faultline_answer();
}

}  // namespace faultline::virtual_time
