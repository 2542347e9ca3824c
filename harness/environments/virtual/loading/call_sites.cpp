#include "harness/environments/virtual/loading/call_sites.hpp"

#include <sys/syscall.h>

#include <algorithm>
#include <cstring>
#include <span>

namespace faultline::virtual_time {
namespace {

// Go's Syscall6: mov %rdi, %rdx; mov %rcx, %rsi; mov %rbx, %rdi; syscall; cmp $-4095, %rax. The
// second and the third are moved.
constexpr std::uint8_t kGo[] = {0x48, 0x89, 0xfa, 0x48, 0x89, 0xce, 0x48, 0x89, 0xdf,
                                0x0f, 0x05, 0x48, 0x3d, 0x01, 0xf0, 0xff, 0xff};
constexpr std::size_t kBeforeInGo = 9;  // bytes, before `syscall`,
constexpr std::size_t kLengthInGo = 6;  // of which these are moved

// mov $number, %eax; syscall. Go's runtime and the C library make these calls in that way.
constexpr std::uint32_t kAnswered[] = {
    SYS_read,      SYS_write,  SYS_readv,    SYS_futex,   SYS_epoll_wait, SYS_epoll_pwait,
    SYS_nanosleep, SYS_sendto, SYS_recvfrom, SYS_sendmsg, SYS_recvmsg,    SYS_timerfd_settime};
constexpr std::uint32_t kSkipped[] = {SYS_rt_sigaction, SYS_close,      SYS_ioctl, SYS_fcntl,
                                      SYS_fstat,        SYS_newfstatat, SYS_stat};
constexpr std::size_t kLoadNumber = 5;  // bytes, which are moved

bool loads_one_of(Code code, std::span<const std::uint32_t> numbers) {
  constexpr std::uint8_t kMove = 0xb8;
  std::uint32_t number = 0;
  std::memcpy(&number, &code[1], sizeof number);
  return code[0] == kMove && std::ranges::count(numbers, number) > 0;
}

bool is_go(Code code) {
  return code.size() >= sizeof kGo && std::equal(std::begin(kGo), std::end(kGo), code.begin());
}

void append(std::vector<std::uint8_t>& to, std::initializer_list<std::uint8_t> bytes) {
  to.insert(to.end(), bytes);
}

template <class T>
void append_number(std::vector<std::uint8_t>& to, T number) {
  const std::size_t at = to.size();
  to.resize(at + sizeof number);
  std::memcpy(to.data() + at, &number, sizeof number);
}

}  // namespace

std::vector<CallSite> find_call_sites(Code code) {
  std::vector<CallSite> found;
  const auto add = [&](std::size_t at, std::size_t length, bool is_for_shortcut = false) {
    const Code moved = code.subspan(at, length);
    found.push_back({at, {moved.begin(), moved.end()}, is_for_shortcut});
  };
  for (const std::size_t at : find_pairs(code, 0x0f, {0x05})) {  // `syscall`
    if (at >= kLoadNumber && loads_one_of(code.subspan(at - kLoadNumber), kAnswered)) {
      add(at - kLoadNumber, kLoadNumber);
    } else if (at >= kLoadNumber && loads_one_of(code.subspan(at - kLoadNumber), kSkipped)) {
      add(at - kLoadNumber, kLoadNumber, true);
    } else if (at >= kBeforeInGo && is_go(code.subspan(at - kBeforeInGo))) {
      add(at - kLengthInGo, kLengthInGo);
    }
  }
  return found;
}

bool may_be_skipped(long call) {
  return std::ranges::count(kSkipped, call) > 0;
}

Detour make_detour(Code instructions, std::uint64_t site, std::uint64_t to, std::uint64_t answer) {
  constexpr std::uint64_t kJump = 5;     // its length,
  constexpr std::uint64_t kLoad = 7;     // that of the first instruction below,
  constexpr std::uint64_t kSyscall = 2;  // and that of `syscall`
  Detour detour;
  detour.moved.assign(instructions.begin(), instructions.end());
  const std::uint64_t behind = site + instructions.size() + kSyscall;
  append(detour.moved, {0x48, 0x8d, 0x0d});  // lea behind(%rip), %rcx
  append_number(detour.moved, static_cast<std::int32_t>(behind - to - instructions.size() - kLoad));
  append(detour.moved, {0x49, 0xbb});  // movabs $answer, %r11
  append_number(detour.moved, answer);
  append(detour.moved, {0x41, 0xff, 0xe3});  // jmp *%r11
  append(detour.jump, {0xe9});
  append_number(detour.jump, static_cast<std::int32_t>(to - site - kJump));
  detour.jump.resize(instructions.size(), 0x90);  // nop
  return detour;
}

std::uint64_t address_of_detours(std::uint64_t code) {
  constexpr std::uint64_t kFar = 1 << 30;
  constexpr std::uint64_t kBelowPrograms = 0x20'0000;  // that are linked for a fixed address
  return code > 2 * kFar ? (code - kFar) & ~std::uint64_t{0xfff} : kBelowPrograms;
}

}  // namespace faultline::virtual_time
