// This file is compiled for code that runs in other programs: it has no data, calls nothing that is
// not inlined, and leaves all registers alone but the general ones (see CMakeLists.txt).
#include "harness/environments/virtual/loading/answer_code.hpp"

#include <linux/futex.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/uio.h>

#include <cerrno>

#include "harness/environments/virtual/loading/clock_pages.hpp"
#include "harness/environments/virtual/loading/inside.hpp"
#include "harness/environments/virtual/loading/known_answers.hpp"

// It changes what a system call changes: rax, rcx and r11.
asm(R"(
.pushsection faultline_inside, "ax", @progbits
.globl faultline_answer_entry
.globl faultline_answer_asked
.globl faultline_answer_given
faultline_answer_entry:
  movabs $0x555000003800, %r11          # KnownAnswers::registers, behind its stack
  mov %rax, (%r11)
  mov %rcx, 8(%r11)
  mov %rdx, 16(%r11)
  mov %rsi, 24(%r11)
  mov %rdi, 32(%r11)
  mov %r8, 40(%r11)
  mov %r9, 48(%r11)
  mov %r10, 56(%r11)
  mov %rsp, 64(%r11)
  mov %rbx, 72(%r11)
  mov %rbp, 80(%r11)
  mov %r12, 88(%r11)
  mov %r13, 96(%r11)
  mov %r14, 104(%r11)
  mov %r15, 112(%r11)
  mov %r11, %rsp
  call *0x390(%r11)                     # KnownAnswers::function
  movabs $0x555000003800, %r11
  mov 16(%r11), %rdx
  mov 24(%r11), %rsi
  mov 32(%r11), %rdi
  mov 40(%r11), %r8
  mov 48(%r11), %r9
  mov 56(%r11), %r10
  mov 64(%r11), %rsp
  mov 8(%r11), %rcx
  cmp $1, %eax                          # Outcome
  mov (%r11), %rax
  je 1f
  ja 2f
  jmp *%rcx                             # it is answered

1:sub $2, %rcx                          # the program makes the call itself
  jmp *%rcx

2:mov $1001, %eax                       # kAskCall
  syscall
faultline_answer_asked:
  movabs $0x555000003878, %r11          # KnownAnswers::answer
  mov 16(%r11), %rcx                    # word_count
  test %rcx, %rcx
  jz 4f
3:mov 20(%r11, %rcx, 4), %eax
  mov %eax, -4(%rsi, %rcx, 4)
  dec %rcx
  jnz 3b
4:mov (%r11), %rax
  mov 8(%r11), %rcx
  jmp *%rcx
faultline_answer_given:
.popsection
)");

namespace faultline::virtual_time {
namespace {

using Known = KnownAnswers;

// As the code above has them.
static_assert(kKnownAddress == 0x5550'0000'3000 && offsetof(Known, registers) == 0x800);
static_assert(offsetof(Known, answer) == 0x878 && offsetof(Known::Answer, words) == 24);
static_assert(offsetof(Known, function) == 0xb90 && kAskCall == 1001);

constexpr std::size_t kNumber = 8;  // bytes, of a counter

// What the program gives or wants: one piece of memory, or many.
struct Pieces {
  iovec one;
  const iovec* all;
  std::size_t count;
};

// The call costs time, and may be the last of this turn: then the supervisor answers it.
[[gnu::always_inline]] inline bool pass(Known& known) {
  if (--known.calls_left <= 0) return false;
  auto& clock = *at<WorldClock>(kClockAddress);
  const Time after = clock.now + known.cost;
  if (after >= known.next_event) return false;
  clock.now = after;
  return true;
}

[[gnu::always_inline]] inline Outcome ask(Known& known) {
  if (known.may_ask == 0) return Outcome::leaves;
  known.is_asked = 1;
  return Outcome::asks;
}

// The same for a call that has a time to wait at `time`, or null.
[[gnu::always_inline]] inline Outcome ask_to_wait(Known& known, std::uint64_t time) {
  if (time != 0) known.shown = *at<const std::array<std::uint64_t, 2>>(time);
  known.shown_at = time;
  return ask(known);
}

[[gnu::always_inline]] inline Known::Request& request(Known& known, std::uint64_t where,
                                                      std::size_t size, Known::Request::Kind kind) {
  Known::Request& made = known.requests[known.request_count++];
  made = {where, static_cast<std::uint32_t>(size), kind};
  return made;
}

[[gnu::always_inline]] inline std::size_t size_of(const Pieces& pieces) {
  constexpr std::size_t kMost = std::size_t{1} << 40;  // so that a sum of them does not overflow
  std::size_t size = 0;
  for (std::size_t i = 0; i < pieces.count; ++i) {
    const std::size_t length = pieces.all[i].iov_len;
    size += length < kMost ? length : kMost;
  }
  return size;
}

[[gnu::always_inline]] inline Outcome read(Known& known, const Pieces& pieces, bool only_looks) {
  const std::uint64_t descriptor = known.registers.rdi;
  const std::size_t slot = known.slot_of(descriptor);
  std::uint64_t& state = known.descriptors[slot];
  const std::uint64_t flags = state ^ known.process ^ descriptor;
  const std::size_t wanted = size_of(pieces);
  const bool has_input =
      flags == Known::kInput || (flags == (Known::kInput | Known::kCounter) && wanted >= kNumber);
  const bool is_empty = flags == 0 && known.is_unknown == 0;
  if (wanted == 0 || (!is_empty && !has_input) || !pass(known)) return ask(known);
  if (flags == 0) return answer(known, -EAGAIN);
  Known::Input& found = known.found[slot];
  const char* const input = known.buffers[found.number].data() + found.begin;
  const std::size_t there = found.end - found.begin;
  const std::size_t size = wanted < there ? wanted : there;
  std::size_t done = 0;
  for (std::size_t i = 0; done < size; ++i) {
    const iovec& piece = pieces.all[i];
    const std::size_t part = piece.iov_len < size - done ? piece.iov_len : size - done;
    copy(piece.iov_base, input + done, part);
    done += part;
  }
  if (!only_looks) {
    found.begin = static_cast<std::uint16_t>(found.begin + size);
    if (found.begin == found.end) state ^= flags;  // now there is nothing
    request(known, descriptor, size, Known::Request::read);
  }
  return answer(known, static_cast<long>(size));
}

// Notes that epoll_wait() is to give this notice. False: it is not known what else it would give.
[[gnu::always_inline]] inline bool tell(Known& known, const Known::Notice& notice) {
  const std::uint64_t events = known.descriptors[known.slot_of(notice.epoll)];
  if (events != (known.process | Known::kNoEvent | notice.epoll)) return false;
  Known::Notice* const told = known.told.data();
  for (std::size_t i = 0; i < known.told_count; ++i) {
    if (told[i].epoll != notice.epoll) return false;
    if (told[i].reader == notice.reader) return true;  // once is enough
  }
  if (known.told_count == Known::kMostNotices) return false;
  told[known.told_count++] = notice;
  return true;
}

// What was written can be read in the same program at once, behind what is there.
[[gnu::always_inline]] inline void echo(Known& known, std::uint64_t reader, std::size_t size) {
  const std::size_t slot = known.slot_of(reader);
  std::uint64_t& state = known.descriptors[slot];
  Known::Input& found = known.found[slot];
  const auto buffer = static_cast<std::uint32_t>(known.request_count);
  const std::uint64_t flags = state ^ known.process ^ reader;
  if (flags == 0) {
    found = {buffer, 0, static_cast<std::uint16_t>(size)};
    state |= Known::kInput;
  } else if (flags == Known::kInput && found.end + size <= Known::kLongest) {
    copy(known.buffers[found.number].data() + found.end, known.buffers[buffer].data(), size);
    found.end = static_cast<std::uint16_t>(found.end + size);
  } else {
    state = 0;
  }
  if (state == 0 || !tell(known, known.notices[slot])) known.is_unknown = 1;
}

[[gnu::always_inline]] inline Outcome write(Known& known, const Pieces& pieces, Outcome otherwise) {
  const std::uint64_t descriptor = known.registers.rdi;
  const std::size_t slot = known.slot_of(descriptor);
  const std::size_t size = size_of(pieces);
  std::uint64_t& room = known.room[slot];
  const std::uint64_t flags = known.writable[slot] ^ known.process ^ descriptor;
  const bool is_known = flags == 0 || (flags == Known::kCounter && size == kNumber);
  if (!is_known || size - 1 >= Known::kLongest || room < size || !pass(known)) {
    return otherwise == Outcome::asks || is_known ? ask(known) : otherwise;
  }
  char* to = known.buffers[known.request_count].data();
  for (std::size_t i = 0; i < pieces.count; ++i) {
    copy(to, pieces.all[i].iov_base, pieces.all[i].iov_len);
    to += pieces.all[i].iov_len;
  }
  room -= size;
  const std::uint64_t reader = known.echoes[slot];
  if (reader == Known::kSomewhere) known.is_unknown = 1;
  if (reader < Known::kSomewhere) echo(known, reader, size);
  request(known, descriptor, size, Known::Request::write);
  return answer(known, static_cast<long>(size));
}

[[gnu::always_inline]] inline Outcome transfer_plain(Known& known, bool receives) {
  const Known::Registers& its = known.registers;
  constexpr std::uint64_t kHarmless = MSG_DONTWAIT | MSG_NOSIGNAL;
  const std::uint64_t flags = its.r10 & ~(kHarmless | (receives ? MSG_PEEK : 0));
  if (flags != 0 || its.r8 != 0) return ask(known);
  Pieces pieces{{at<void>(its.rsi), its.rdx}, &pieces.one, 1};
  return receives ? read(known, pieces, (its.r10 & MSG_PEEK) != 0)
                  : write(known, pieces, Outcome::asks);
}

[[gnu::always_inline]] inline Outcome transfer_message(Known& known, bool receives) {
  const Known::Registers& its = known.registers;
  auto& message = *at<msghdr>(its.rsi);
  constexpr std::uint64_t kHarmless = MSG_DONTWAIT | MSG_NOSIGNAL;
  if ((its.rdx & ~kHarmless) != 0 || message.msg_name != nullptr || message.msg_controllen != 0) {
    return ask(known);
  }
  const Pieces pieces{{}, message.msg_iov, message.msg_iovlen};
  if (!receives) return write(known, pieces, Outcome::asks);
  const Outcome outcome = read(known, pieces, false);
  if (outcome == Outcome::answered && static_cast<long>(its.rax) >= 0) message.msg_flags = 0;
  return outcome;
}

[[gnu::always_inline]] inline Outcome wait_for_event(Known& known) {
  const Known::Registers& its = known.registers;
  const std::uint64_t state = known.descriptors[known.slot_of(its.rdi)];
  const bool is_known =
      state == (known.process | Known::kNoEvent | its.rdi) && known.is_unknown == 0;
  if (!is_known) return ask(known);
  const std::size_t count = known.told_count;
  if (count == 0) {
    const auto patience = static_cast<std::int32_t>(its.r10);
    return patience == 0 && pass(known) ? answer(known, 0) : ask(known);
  }
  const Known::Notice* const told = known.told.data();
  if (told->epoll != its.rdi || its.rdx < count || !pass(known)) return ask(known);
  constexpr std::size_t kEvent = sizeof told->event;
  for (std::size_t i = 0; i < count; ++i) {
    copy(at<char>(its.rsi + i * kEvent), told[i].event.data(), kEvent);
  }
  known.told_count = 0;
  request(known, its.rdi, count, Known::Request::take_events);
  return answer(known, static_cast<long>(count));
}

[[gnu::always_inline]] inline Outcome wake(Known& known) {
  const Known::Registers& its = known.registers;
  if ((its.rsi & FUTEX_PRIVATE_FLAG) == 0 && known.shared_waiters != 0) return ask(known);
  std::uint64_t& waiting = known.futexes[Known::slot_at(known.first_futex, its.rdi)];
  if (waiting == 0) return pass(known) ? answer(known, 0) : ask(known);
  const bool is_one = static_cast<std::uint32_t>(its.rdx) == 1;
  if ((waiting ^ known.memory) != its.rdi || !is_one || !pass(known)) return ask(known);
  waiting |= 1;  // one is woken: the next call there has to ask
  request(known, its.rdi, 0, Known::Request::wake);
  return answer(known, 1);
}

[[gnu::always_inline]] inline Outcome use_futex(Known& known) {
  const Known::Registers& its = known.registers;
  const std::uint64_t operation = its.rsi & FUTEX_CMD_MASK & UINT32_MAX;
  if (operation == FUTEX_WAKE) return wake(known);
  if (operation != FUTEX_WAIT && operation != FUTEX_WAIT_BITSET) return Outcome::leaves;
  const auto value = *at<const volatile std::uint32_t>(its.rdi);
  if (value != static_cast<std::uint32_t>(its.rdx) && pass(known)) return answer(known, -EAGAIN);
  known.value = value;
  known.value_at = its.rdi;
  return ask_to_wait(known, its.r10);
}

// Only for a program that does not look at the old setting.
[[gnu::always_inline]] inline Outcome set_timer(Known& known) {
  const Known::Registers& its = known.registers;
  if (its.rdi != known.timer || !pass(known)) return ask(known);
  copy(known.buffers[known.request_count].data(), at<void>(its.rdx), sizeof(itimerspec));
  request(known, its.rdi, its.rsi, Known::Request::set_timer);
  if (known.after_timer != 0) {
    known.descriptors[known.slot_of(known.after_timer)] = known.after_timer;
  }
  return answer(known, 0);
}

}  // namespace

extern "C" {
extern const char faultline_answer_entry[];
extern const char faultline_answer_asked[];
extern const char faultline_answer_given[];
extern const char faultline_kernel_called[];
extern const char __start_faultline_inside[];  // NOLINT(bugprone-reserved-identifier): the linker's
extern const char __stop_faultline_inside[];   // NOLINT(bugprone-reserved-identifier)

[[gnu::section("faultline_inside"), gnu::used]] Outcome faultline_answer() {
  Known& known = *at<Known>(kKnownAddress);
  const Known::Registers& its = known.registers;
  const std::uint64_t call = its.rax;
  if (known.request_count == Known::kMostRequests) return Outcome::leaves;
  if (call == SYS_epoll_pwait || call == SYS_epoll_wait) return wait_for_event(known);
  if (call == SYS_futex) return use_futex(known);
  if (call == SYS_nanosleep) return ask_to_wait(known, its.rdi);
  if (call == SYS_read || call == SYS_write) {
    const Pieces piece{{at<void>(its.rsi), its.rdx}, &piece.one, 1};
    return call == SYS_read ? read(known, piece, false) : write(known, piece, Outcome::leaves);
  }
  if (call == SYS_readv && its.rsi != 0 && its.rdx <= UIO_MAXIOV) {
    const Pieces pieces{{}, at<const iovec>(its.rsi), its.rdx};
    return read(known, pieces, false);
  }
  if (call == SYS_recvfrom || call == SYS_sendto)
    return transfer_plain(known, call == SYS_recvfrom);
  if (call == SYS_recvmsg || call == SYS_sendmsg)
    return transfer_message(known, call == SYS_recvmsg);
  if (call == SYS_timerfd_settime) return set_timer(known);
  const bool may_be_asked =
      call == SYS_fdatasync || call == SYS_fsync || call == SYS_setsockopt || call == SYS_epoll_ctl;
  return may_be_asked ? ask(known) : Outcome::leaves;
}
}

AnswerCode answer_code() {
  const char* const begin = __start_faultline_inside;
  return {
      {begin, static_cast<std::size_t>(__stop_faultline_inside - begin)},
      static_cast<std::size_t>(faultline_answer_entry - begin),
      static_cast<std::size_t>(faultline_answer_asked - begin),
      static_cast<std::size_t>(faultline_answer_given - begin),
      static_cast<std::size_t>(faultline_kernel_called - begin),
      static_cast<std::size_t>(reinterpret_cast<const char*>(faultline_answer) - begin),
      static_cast<std::size_t>(reinterpret_cast<const char*>(faultline_skip_or_answer) - begin)};
}

}  // namespace faultline::virtual_time
