// KnownAnswers: system calls whose answer is known before they are made, such as reading from a
// socket where nothing has arrived, or writing to one that has room. Code in the program answers
// them without a stop, and leaves a request of what has to happen, which the supervisor carries out
// at the next stop. Only one thread of all programs runs at a time, and what is known changes only
// while all are stopped: so the answers are the same in every run.
//
// The same code asks for the other answers. The supervisor then reads the registers here, and
// leaves the result here, which saves most of what a stop costs.
//
// Plain memory, shared with all programs; the code that uses it there is in answer_code.cpp.
#pragma once

#include <sys/user.h>

#include <array>
#include <cstddef>
#include <cstdint>

#include "harness/core/time.hpp"
#include "harness/environments/virtual/loading/shortcuts.hpp"

namespace faultline::virtual_time {

class File;

struct KnownAnswers {
  static constexpr std::size_t kSlots = 4096;    // found by a number; two may want the same one
  static constexpr std::size_t kLongest = 4096;  // bytes that are read or written
  static constexpr std::size_t kMostRequests = 32;
  static constexpr std::size_t kMostInputs = 64;
  // The controller has slots and inputs of its own, behind those of all others. It has other files
  // in a run from a schedule, so it must never take the place of what another program knows.
  static constexpr std::size_t kControllerSlots = 1024;
  static constexpr std::size_t kControllerInputs = 32;
  static constexpr std::size_t kMostNotices = 8;
  // Flags beside a descriptor in its slot: what its next read finds. Neither: read() finds nothing.
  static constexpr std::uint64_t kNoEvent = std::uint64_t{1} << 31;  // epoll_wait() finds nothing
  static constexpr std::uint64_t kInput = std::uint64_t{1} << 30;    // read() finds `found`
  // The file takes or gives a number of 8 bytes.
  static constexpr std::uint64_t kCounter = std::uint64_t{1} << 29;

  static constexpr std::uint64_t kNone = ~std::uint64_t{0};
  static constexpr std::uint64_t kSomewhere = kNone - 1;

  // Of the program while a call is answered. `rcx`: where it goes on, which is behind `syscall`.
  struct Registers {
    std::uint64_t rax, rcx, rdx, rsi, rdi, r8, r9, r10, rsp, rbx, rbp, r12, r13, r14, r15;
    void copy_to(user_regs_struct& regs) const;  // as if `syscall` had just been done
  };
  // How a call goes on that was asked for.
  struct Answer {
    static constexpr std::size_t kMostWords = 192;
    std::uint64_t result = 0;
    std::uint64_t back = 0;                         // where the program goes on
    std::uint64_t word_count = 0;                   // that are written
    std::array<std::uint32_t, kMostWords> words{};  // to where the second argument points
  };
  struct Request {
    enum Kind : std::uint32_t { wake, write, read, set_timer, take_events };
    std::uint64_t where =
        0;                   // a descriptor, or the address of a futex of which one waiter is woken
    std::uint32_t size = 0;  // or the flags of a timer
    Kind kind = wake;
  };
  // What happens when something can be read where nothing could: an epoll tells it.
  struct Notice {
    static constexpr std::uint32_t kNobody = ~std::uint32_t{0};
    std::uint32_t epoll = kNobody;         // a descriptor
    std::uint32_t reader = 0;              // the one that can be read
    std::array<std::uint32_t, 3> event{};  // epoll_event
  };
  struct Input {
    std::uint32_t number = 0;  // of `buffers`
    std::uint16_t begin = 0;   // of what has not been read
    std::uint16_t end = 0;
  };
  template <class T>
  using Slots = std::array<T, kSlots + kControllerSlots>;
  using Bytes = std::array<char, kLongest>;

  alignas(16) std::array<char, 2048> stack{};  // of the code
  Registers registers{};
  Answer answer{};
  std::uint64_t function = 0;  // The entry calls this address; see AnswerCode.

  // The state of the thread that runs now.
  std::uint64_t may_ask = 0;
  std::uint64_t is_asked = 0;  // it has stopped to ask for the answer to what `registers` say
  // The program copies here what some arguments of that call point to: a few bytes such as a
  // timespec, and the value of a futex. An address is 0 if nothing was copied from there.
  std::uint64_t shown_at = 0;
  std::array<std::uint64_t, 2> shown{};
  std::uint64_t shown_size = sizeof shown;
  std::uint64_t value_at = 0;
  std::uint32_t value = 0;
  std::int64_t calls_left = 0;   // so many it may make before it is another's turn
  Time next_event = 0;           // then it has to stop, too
  Duration cost = 0;             // of a call
  std::uint64_t process = 0;     // in the upper half
  std::uint64_t first_slot = 0;  // of the process
  bool is_controller = false;
  std::uint64_t memory = 0;          // which it shares with others, in the upper 16 bits
  std::uint64_t first_futex = 0;     // slot
  std::uint64_t shared_waiters = 0;  // threads that another process might wake
  std::uint64_t timer = kNone;    // a descriptor whose timer is set by who ignores its old setting
  std::uint64_t after_timer = 0;  // a state of `descriptors` that holds once the timer is set
  std::uint64_t request_count = 0;  // that are not carried out
  std::uint64_t next_input = 0;
  std::uint64_t next_controller_input = 0;
  std::uint64_t is_unknown = 0;  // what epoll_wait() and read() find, since something was written
  std::uint64_t told_count = 0;
  std::array<Notice, kMostNotices> told{};  // that epoll_wait() has not given yet

  // The controller need not ask whether a node has died while this number stays the same.
  std::uint64_t ended_processes = 0;
  Shortcuts shortcuts;

  Slots<std::uint64_t> descriptors{};  // of processes, with what is known of their input
  Slots<std::uint64_t> writable{};     // the same, for writing,
  Slots<std::uint64_t> room{};         // and how many bytes,
  Slots<std::uint64_t> echoes{};       // and the descriptor that can be read then,
                                       // kNone or kSomewhere
  Slots<Notice> notices{};             // of what is written there
  Slots<std::uint64_t> futexes{};      // where threads wait: their memory and address; 0: nobody
  Slots<Input> found{};                // by kInput
  std::array<Request, kMostRequests> requests{};
  // What requests write, then what read() finds.
  std::array<Bytes, kMostRequests + kMostInputs + kControllerInputs> buffers{};
  std::array<std::size_t, kMostInputs + kControllerInputs> owners{};  // the slots that have them
  std::uint64_t stops = 0;  // The supervisor's count of system calls, for the controller.

  void begin(std::uint32_t its_process, std::uint64_t its_memory, bool of_controller = false);
  [[gnu::always_inline]] std::size_t slot_of(std::uint64_t descriptor) const {
    const auto number = static_cast<std::uint32_t>(descriptor);
    return is_controller ? kSlots + number % kControllerSlots : (first_slot + number) % kSlots;
  }
  // Notes what the running process will find if it reads or writes that file next.
  void note(int descriptor, File& file);
  void note_no_event(int descriptor, File& epoll);
  void note_no_event_after_timer(int descriptor, File& epoll);  // which tells of the timer alone
  static std::uint64_t key_of_futex(std::uint64_t memory, std::uint64_t address);
  static std::size_t slot_of_futex(std::uint64_t memory, std::uint64_t address);
  // The upper bits count, too: threads have their futexes at the same place in different pages.
  [[gnu::always_inline]] static std::size_t slot_at(std::uint64_t first, std::uint64_t address) {
    return (first + (address >> 2) + (address >> 14)) % kSlots;
  }

 private:
  Notice notice_of(int descriptor, const File& file) const;
};

}  // namespace faultline::virtual_time
