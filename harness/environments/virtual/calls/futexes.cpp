#include "harness/environments/virtual/calls/futexes.hpp"

#include <linux/futex.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <ctime>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/times.hpp"
#include "harness/environments/virtual/files/shared_mappings.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::uint64_t kSeveral = ~std::uint64_t{1};  // addresses have one slot: ask us

enum Arguments { kAddress, kOperation, kValue, kTimeout, kSecondAddress, kThirdValue };

void sleep(Supervisor& supervisor, Thread& thread, bool is_relative, Dial dial) {
  Time deadline = kNever;
  if (thread.tracee.argument(kTimeout) != 0) {
    const auto asked = thread.tracee.value<timespec>(thread.tracee.argument(kTimeout));
    deadline = duration_of(asked);
    if (is_relative) deadline += own_now(supervisor, thread);
  }
  supervisor.processes.scheduler.sleep(thread, deadline, is_relative ? Dial::uptime : dial);
}

// Returns the word to which an argument of the thread's call points.
Futexes::Word word_of(const Thread& thread, Arguments argument) {
  return {thread.process, thread.tracee.argument(argument),
          (thread.tracee.argument(kOperation) & FUTEX_PRIVATE_FLAG) != 0};
}

// Returns an empty list if the word is in no shared mapping.
std::vector<MappedBytes> place_in_file(const Futexes::Word& word) {
  if (word.process->threads.empty()) return {};
  return shared_bytes_at(word.process->threads.front()->tracee.tid(), word.address, 1);
}

// Linux wakes one thread if it is asked to wake none.
long count_to_wake(const Thread& thread, Arguments argument) {
  return std::max(1, static_cast<std::int32_t>(thread.tracee.argument(argument)));
}

bool has_valid_timeout(const Thread& thread) {
  if (thread.tracee.argument(kTimeout) == 0) return true;
  const auto time = thread.tracee.value<timespec>(thread.tracee.argument(kTimeout));
  return time.tv_sec >= 0 && time.tv_nsec >= 0 && time.tv_nsec < kSecond;
}

void end_futex_wait(Supervisor& supervisor, Thread& thread) {
  supervisor.processes.scheduler.wake(thread, Woken::by_event);
  thread.woken = Woken::by_event;  // even if its time was over just now
}

// Which wakers a waiting thread is for.
std::uint32_t bits_of(const Thread& thread) {
  const bool has_some = (thread.tracee.argument(kOperation) & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET;
  return has_some ? static_cast<std::uint32_t>(thread.tracee.argument(kThirdValue)) : ~0U;
}

// FUTEX_WAKE_OP: what is done to the old value, and whether it also wakes there.
struct Change {
  std::uint32_t value;
  bool wakes;
};
Change change(std::uint32_t old, std::uint32_t code) {
  const auto extend = [](std::uint32_t twelve) {
    return static_cast<std::int32_t>(twelve << 20) >> 20;
  };
  std::uint32_t argument = static_cast<std::uint32_t>(extend(code >> 12 & 0xfff));
  if ((code >> 28 & FUTEX_OP_OPARG_SHIFT) != 0) argument = 1U << (argument & 31);
  const auto before = static_cast<std::int32_t>(old);
  const std::int32_t limit = extend(code & 0xfff);
  const std::array<std::uint32_t, 5> values = {argument, old + argument, old | argument,
                                               old & ~argument, old ^ argument};
  const std::array<bool, 6> wakes = {before == limit, before != limit,
                                     before<limit, before <= limit, before> limit, before >= limit};
  return {values.at(std::min<std::size_t>(code >> 28 & 7, 4)),
          wakes.at(std::min<std::size_t>(code >> 24 & 0xf, 5))};
}

}  // namespace

Reply Futexes::answer(Supervisor& supervisor, Thread& thread) {
  const auto operation = static_cast<int>(thread.tracee.argument(kOperation));
  const Word word = word_of(thread, kAddress);
  if (word.address % sizeof(std::uint32_t) != 0) return -EINVAL;
  const long count = count_to_wake(thread, kValue);
  const auto bits = static_cast<std::uint32_t>(thread.tracee.argument(kThirdValue));
  switch (operation & FUTEX_CMD_MASK) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET: return wait(supervisor, thread, operation);
    case FUTEX_WAKE: return wake(supervisor, word, count);
    case FUTEX_WAKE_BITSET: return bits == 0 ? -EINVAL : wake(supervisor, word, count, bits);
    case FUTEX_REQUEUE: return wake_and_move(supervisor, thread, false);
    case FUTEX_CMP_REQUEUE: return wake_and_move(supervisor, thread, true);
    case FUTEX_WAKE_OP: return wake_and_change(supervisor, thread);
    case FUTEX_LOCK_PI:
    case FUTEX_LOCK_PI2:
    case FUTEX_TRYLOCK_PI: return lock(supervisor, thread, operation);
    case FUTEX_UNLOCK_PI: return unlock(supervisor, thread);
    default: supervisor.refuse(thread, "a kind of futex"); return -ENOSYS;
  }
}

Reply Futexes::wait(Supervisor& supervisor, Thread& thread, int operation) {
  const std::uint64_t address = thread.tracee.argument(kAddress);
  if (thread.woken == Woken::by_event) return 0;
  if (thread.woken != Woken::not_yet) {
    forget(thread);
    if (thread.woken == Woken::by_time) return -ETIMEDOUT;
    return thread.deadline == kNever ? interrupted(thread) : Reply(-EINTR);
  }
  const auto expected = static_cast<std::uint32_t>(thread.tracee.argument(kValue));
  if (bits_of(thread) == 0 || !has_valid_timeout(thread)) return -EINVAL;
  std::uint32_t value = 0;
  if (!thread.tracee.read(address, &value, sizeof value)) return -EFAULT;
  if (value != expected) return -EAGAIN;
  const bool is_relative = (operation & FUTEX_CMD_MASK) == FUTEX_WAIT;
  add(thread, word_of(thread, kAddress));
  sleep(supervisor, thread, is_relative,
        (operation & FUTEX_CLOCK_REALTIME) != 0 ? Dial::time_of_day : Dial::uptime);
  return Reply::waits();
}

void Futexes::add(Thread& thread, const Word& word) {
  const std::size_t slot = KnownAnswers::slot_of_futex(word.process->memory, word.address);
  const std::uint64_t key = KnownAnswers::key_of_futex(word.process->memory, word.address);
  waiting_[word.address % kPage].push_back({&thread, word, slot});
  if (!word.is_private) ++answers_.shared_waiters;
  std::uint64_t& known = answers_.futexes.at(slot);
  // A thread of a JVM waits for its parent before it has a name.
  constexpr int kWaitsUntilNamed = 6;
  // HotSpot's names of its compiler threads, cut to the 15 bytes that Linux keeps.
  constexpr std::array<std::string_view, 2> kCompilers{"C1 CompilerThre", "C2 CompilerThre"};
  if (thread.futex_waits < kWaitsUntilNamed) {
    ++thread.futex_waits;
    thread.is_compiler = std::ranges::count(kCompilers, Supervisor::program_of(thread)) > 0;
  }
  const bool is_alone = counts_.at(slot)++ == 0 || known == key;
  known = is_alone && !thread.is_compiler ? key : kSeveral;  // A compiler is to run at once.
}

void Futexes::note_left(const Waiter& waiter) {
  if (!waiter.word.is_private) --answers_.shared_waiters;
  std::uint64_t& known = answers_.futexes.at(waiter.slot);
  // The lowest bit says that a wake is pending.
  known = --counts_.at(waiter.slot) == 0 ? 0 : known & ~std::uint64_t{1};
}

// Mappings are looked up only if an address does not decide, since that takes long.
Thread* Futexes::take(const Word& word, std::uint32_t bits) {
  const auto found = waiting_.find(word.address % kPage);
  if (found == waiting_.end()) return nullptr;
  std::deque<Waiter>& queue = found->second;
  std::optional<std::vector<MappedBytes>> place;
  const auto first = std::ranges::find_if(queue, [&](const Waiter& waiter) {
    const Word& other = waiter.word;
    if ((bits_of(*waiter.thread) & bits) == 0) return false;
    if (other.process->memory == word.process->memory && other.address == word.address) return true;
    if (word.is_private || other.is_private) return false;
    if (!place) place = place_in_file(word);
    return !place->empty() && *place == place_in_file(other);
  });
  if (first == queue.end()) return nullptr;
  Thread* const thread = first->thread;
  note_left(*first);
  queue.erase(first);
  if (queue.empty()) waiting_.erase(found);
  return thread;
}

long Futexes::wake(Supervisor& supervisor, const Word& word, long most, std::uint32_t bits) {
  long woken = 0;
  for (; woken < most; ++woken) {
    Thread* const thread = take(word, bits);
    if (thread == nullptr) break;
    end_futex_wait(supervisor, *thread);
  }
  return woken;
}

void Futexes::forget(Thread& thread) {
  for (auto at = waiting_.begin(); at != waiting_.end(); ++at) {
    const auto waiter = std::ranges::find(at->second, &thread, &Waiter::thread);
    if (waiter == at->second.end()) continue;
    note_left(*waiter);
    at->second.erase(waiter);
    if (at->second.empty()) waiting_.erase(at);
    return;
  }
}

// The kernel has marked the robust ones with FUTEX_OWNER_DIED, but it does not know our waiters.
void Futexes::release_mutexes_of(Supervisor& supervisor, const Thread& owner) {
  const auto number = static_cast<std::uint32_t>(owner.name.number);
  std::vector<Thread*> released;
  for (const auto& [offset, queue] : waiting_) {
    for (const Waiter& waiter : queue) {
      const Tracee& tracee = waiter.thread->tracee;
      const std::uint64_t command = tracee.argument(kOperation) & FUTEX_CMD_MASK & UINT32_MAX;
      const bool inherits = command == FUTEX_LOCK_PI || command == FUTEX_LOCK_PI2;
      if (waiter.thread->name.space != owner.name.space) continue;
      if (!inherits && (tracee.argument(kValue) & FUTEX_TID_MASK) != number) continue;
      // The waiter's own Tracee would return the value that it has seen.
      const auto value = Tracee(tracee.tid()).value<std::uint32_t>(waiter.word.address);
      const bool is_marked = (value & ~FUTEX_WAITERS) == FUTEX_OWNER_DIED;
      if (!is_marked && !(inherits && (value & FUTEX_TID_MASK) == number)) continue;
      if (inherits) {
        const auto heir = static_cast<std::uint32_t>(waiter.thread->name.number);
        tracee.put(waiter.word.address, heir | FUTEX_WAITERS | FUTEX_OWNER_DIED);
      }
      released.push_back(waiter.thread);
    }
  }
  for (Thread* const thread : released) {
    forget(*thread);
    end_futex_wait(supervisor, *thread);
  }
}

long Futexes::wake_and_move(Supervisor& supervisor, Thread& thread, bool compares) {
  const Tracee& tracee = thread.tracee;
  const Word from = word_of(thread, kAddress);
  const auto expected = static_cast<std::uint32_t>(tracee.argument(kThirdValue));
  if (compares && tracee.value<std::uint32_t>(from.address) != expected) return -EAGAIN;
  const long woken = wake(supervisor, from, static_cast<std::int32_t>(tracee.argument(kValue)));
  const auto most = static_cast<std::int32_t>(tracee.argument(kTimeout));  // here it is a number
  std::vector<Thread*> moved;
  while (std::ssize(moved) < most) {
    Thread* const waiting = take(from, kAllBits);
    if (waiting == nullptr) break;
    moved.push_back(waiting);
  }
  for (Thread* const waiting : moved) add(*waiting, word_of(thread, kSecondAddress));
  return woken + std::ssize(moved);
}

long Futexes::wake_and_change(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const Word second = word_of(thread, kSecondAddress);
  const auto [value, wakes] = change(tracee.value<std::uint32_t>(second.address),
                                     static_cast<std::uint32_t>(tracee.argument(kThirdValue)));
  if (!tracee.put(second.address, value)) return -EFAULT;
  const long count = wake(supervisor, word_of(thread, kAddress), count_to_wake(thread, kValue));
  return count + (wakes ? wake(supervisor, second, count_to_wake(thread, kTimeout)) : 0);
}

// A mutex whose value is the number of the thread that has it. Priorities play no part here.
Reply Futexes::lock(Supervisor& supervisor, Thread& thread, int operation) {
  const std::uint64_t address = thread.tracee.argument(kAddress);
  const auto number = static_cast<std::uint32_t>(thread.name.number);
  if (thread.woken == Woken::by_event) return 0;  // it was handed over
  if (thread.woken == Woken::by_time) {
    forget(thread);
    return -ETIMEDOUT;
  }
  const auto value = thread.tracee.value<std::uint32_t>(address);
  if ((value & FUTEX_TID_MASK) == 0) {
    return thread.tracee.put(address, number | (value & ~FUTEX_TID_MASK)) ? 0L : -EFAULT;
  }
  if ((value & FUTEX_TID_MASK) == number) return -EDEADLK;
  if ((operation & FUTEX_CMD_MASK) == FUTEX_TRYLOCK_PI) return -EAGAIN;
  thread.tracee.put(address, value | FUTEX_WAITERS);
  if (thread.woken == Woken::not_yet) add(thread, word_of(thread, kAddress));
  const bool by_time_of_day = (operation & FUTEX_CMD_MASK) == FUTEX_LOCK_PI;
  sleep(supervisor, thread, false, by_time_of_day ? Dial::time_of_day : Dial::uptime);
  return Reply::waits();
}

long Futexes::unlock(Supervisor& supervisor, Thread& thread) {
  const std::uint64_t address = thread.tracee.argument(kAddress);
  std::uint32_t held = 0;
  if (!thread.tracee.read(address, &held, sizeof held)) return -EFAULT;
  if ((held & FUTEX_TID_MASK) != static_cast<std::uint32_t>(thread.name.number)) return -EPERM;
  Thread* const next = take(word_of(thread, kAddress), kAllBits);
  if (next == nullptr) return thread.tracee.put(address, std::uint32_t{0}) ? 0L : -EFAULT;
  const auto value = static_cast<std::uint32_t>(next->name.number) | FUTEX_WAITERS;
  if (!thread.tracee.put(address, value)) return -EFAULT;
  end_futex_wait(supervisor, *next);
  return 0;
}

}  // namespace faultline::virtual_time
