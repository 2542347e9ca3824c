// Futexes: waiting, waking, moving, and mutexes with priority inheritance.
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <ctime>

#include "tests/harness/environments/virtual/probes/probe.hpp"

namespace faultline::virtual_time::probes {
namespace {

using Word = std::uint32_t;

long futex(void* word, int operation, long value = 0, const timespec* limit = nullptr,
           void* second = nullptr, Word third = 0) {
  return ::syscall(SYS_futex, word, operation, value, limit, second, third);
}

// For the operations that take a second count instead of a time.
long futex_of_two(void* word, int operation, long count, long more, void* second, Word third) {
  return ::syscall(SYS_futex, word, operation, count, more, second, third);
}

PROBE(AFutexWaitEndsByAWakeATimeOrASignal) {
  Word word = 5;
  const timespec moment{0, 2'000'000};
  const timespec hour{3600, 0};
  GIVES(futex(&word, FUTEX_WAIT, 4), -EAGAIN);
  const long begin = now_ms();
  GIVES(futex(&word, FUTEX_WAIT, 5, &moment), -ETIMEDOUT);
  HOLDS(now_ms() - begin >= 2);
  GIVES(futex(&word, FUTEX_WAKE, 1), 0);
  GIVES_AFTER(GIVES(futex(&word, FUTEX_WAKE, 9), 1), futex(&word, FUTEX_WAIT, 5), 0);
  catch_signal(SIGUSR1, SA_RESTART);
  GIVES_AFTER(interrupt(), futex(&word, FUTEX_WAIT, 5, &hour), -EINTR);
  GIVES_AFTER((interrupt(), settle(), futex(&word, FUTEX_WAKE, 1)), futex(&word, FUTEX_WAIT, 5), 0);
}

PROBE(AWakeWithBitsLeavesOtherWaitersAlone) {
  Word word = 0;
  const auto wake = [&] {
    GIVES(futex(&word, FUTEX_WAKE_BITSET, 1, nullptr, nullptr, 2), 0);
    GIVES(futex(&word, FUTEX_WAKE_BITSET, 1, nullptr, nullptr, 3), 1);
  };
  GIVES_AFTER(wake(), futex(&word, FUTEX_WAIT_BITSET, 0, nullptr, nullptr, 1), 0);
}

PROBE(WaitersAreMovedToAnotherFutex) {
  Word first = 0;
  Word second = 0;
  const auto move = [&](int operation) {
    GIVES(futex_of_two(&first, FUTEX_CMP_REQUEUE, 0, 5, &second, 1), -EAGAIN);
    GIVES(futex_of_two(&first, operation, 0, 5, &second, 0), 1);
    GIVES(futex(&first, FUTEX_WAKE, 1), 0);
    GIVES(futex(&second, FUTEX_WAKE, 1), 1);
  };
  GIVES_AFTER(move(FUTEX_CMP_REQUEUE), futex(&first, FUTEX_WAIT, 0), 0);
  GIVES_AFTER(move(FUTEX_REQUEUE), futex(&first, FUTEX_WAIT, 0), 0);
}

PROBE(WakeOpChangesAWordAndWakesByItsOldValue) {
  Word first = 0;
  Word second = 1;
  const auto change = [&](void* word, Word how) {
    return futex_of_two(&first, FUTEX_WAKE_OP, 1, 1, word, how);
  };
  GIVES(change(nowhere(), FUTEX_OP(FUTEX_OP_ADD, 1, FUTEX_OP_CMP_EQ, 0)), -EFAULT);
  const auto wake = [&] {
    GIVES(change(&second, FUTEX_OP(FUTEX_OP_ADD, 2, FUTEX_OP_CMP_EQ, 0)), 0);
    constexpr Word kSetBit = FUTEX_OP_OR | FUTEX_OP_OPARG_SHIFT;
    GIVES(change(&second, FUTEX_OP(kSetBit, 4, FUTEX_OP_CMP_EQ, 3)), 1);
  };
  GIVES_AFTER(wake(), futex(&second, FUTEX_WAIT, 1), 0);
  GIVES(second, 19);
}

PROBE(AMutexWithInheritanceIsHandedOver) {
  Word word = 0;
  GIVES(futex(nowhere(), FUTEX_LOCK_PI), -EFAULT);
  GIVES(futex(&word, FUTEX_LOCK_PI), 0);
  GIVES(word, ::gettid());
  GIVES(futex(&word, FUTEX_LOCK_PI), -EDEADLK);
  const auto wait = [&] {
    const timespec long_ago{1, 0};
    GIVES(futex(&word, FUTEX_TRYLOCK_PI), -EAGAIN);
    GIVES(futex(&word, FUTEX_LOCK_PI, 0, &long_ago), -ETIMEDOUT);
    GIVES(futex(&word, FUTEX_LOCK_PI), 0);
    GIVES(word & FUTEX_TID_MASK, ::gettid());
    GIVES(futex(&word, FUTEX_UNLOCK_PI), 0);
  };
  {
    const Later other(wait);
    while ((__atomic_load_n(&word, __ATOMIC_SEQ_CST) & FUTEX_WAITERS) == 0) sleep_ms(20);
    settle();
    GIVES(futex(&word, FUTEX_UNLOCK_PI), 0);
  }
  GIVES(word, 0);
}

PROBE(AFutexInSharedMemoryWakesAnotherProcess) {
  void* const word = ::mmap(nullptr, 4, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  const pid_t waiter = child([&] { GIVES(futex(word, FUTEX_WAIT), 0); });
  settle();
  GIVES(futex(word, FUTEX_WAKE, 1), 1);
  GIVES(end_of(waiter), 0);
}

// A program wakes without a stop if the supervisor has told it who waits where.
long wake_one(Word& word) {
  return ask<SYS_futex>(reinterpret_cast<long>(&word), FUTEX_WAKE_PRIVATE, 1);
}

PROBE(AWaiterThatGaveUpIsNotWoken) {
  Word word = 0;
  const timespec moment{0, 1'000'000};
  GIVES(futex(&word, FUTEX_WAIT_PRIVATE, 0, &moment), -ETIMEDOUT);
  for (int i = 0; i < 20; ++i) GIVES(wake_one(word), 0);
}

VIRTUAL_PROBE(FutexesThatShareASlotAreToldApart) {
  auto* const words = static_cast<Word*>(std::aligned_alloc(1 << 14, 1 << 15));
  Word& first = words[1] = 0;
  Word& second = words[4096] = 0;  // see KnownAnswers::slot_at();
  const auto wait_at_first = [&] { futex(&first, FUTEX_WAIT); };
  const auto wait_at_second = [&] { futex(&second, FUTEX_WAIT); };
  const Later one(wait_at_first);
  sleep_ms(10);
  const Later other(wait_at_second);
  sleep_ms(10);
  GIVES(futex(&first, FUTEX_WAKE, 1), 1);
  for (int i = 0; i < 20; ++i) GIVES(wake_one(first), 0);
  GIVES(wake_one(second), 1);
}

PROBE(AMutexInReadOnlyMemoryCannotBeHandedOver) {
  void* const word = ::mmap(nullptr, 4, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  GIVES(futex(word, FUTEX_LOCK_PI), 0);
  const pid_t waiter = child([&] { futex(word, FUTEX_LOCK_PI); });
  settle();
  ::mprotect(word, 4, PROT_READ);
  GIVES(futex(word, FUTEX_UNLOCK_PI), -EFAULT);
  ::kill(waiter, SIGKILL);
}

Word* map_words(int file, int flags = MAP_SHARED) {
  return static_cast<Word*>(::mmap(nullptr, 8192, PROT_READ | PROT_WRITE, flags, file, 0));
}

// Both are addresses of the same two pages.
void wake_through(Word* waker, Word* waiter) {
  const pid_t other = child([&] {
    for (int i = 0; i < 3; ++i) GIVES(futex(waiter, FUTEX_WAIT), 0);
  });
  settle();
  GIVES(futex(waker + 1024, FUTEX_WAKE, 1), 0);
  GIVES(futex(waker, FUTEX_WAKE_PRIVATE, 1), 0);
  GIVES(ask<SYS_futex>(reinterpret_cast<long>(waker), FUTEX_WAKE, 1), 1);
  settle();
  GIVES(futex_of_two(waker, FUTEX_CMP_REQUEUE, 0, 1, waker + 1, 0), 1);
  GIVES(futex(waiter + 1, FUTEX_WAKE, 1), 1);
  settle();
  GIVES(futex_of_two(waker + 1, FUTEX_WAKE_OP, 1, 1, waker, 0), 1);
  GIVES(end_of(other), 0);
}

PROBE(ASharedFutexIsKnownByItsPage) {
  for (const int file : {make_file("words"), ::memfd_create("words", 0)}) {
    GIVES(::ftruncate(file, 8192), 0);
    wake_through(map_words(file), map_words(file));
  }
  const int segment = ::shmget(IPC_PRIVATE, 8192, 0600);
  auto* const one = static_cast<Word*>(::shmat(segment, nullptr, 0));
  auto* const other = static_cast<Word*>(::shmat(segment, nullptr, 0));
  ::shmctl(segment, IPC_RMID, nullptr);
  wake_through(one, other);
}

PROBE(AForkHasFutexesOfItsOwn) {
  Word word = 0;
  const pid_t waiter = child([&] { futex(&word, FUTEX_WAIT); });
  settle();
  GIVES(futex(&word, FUTEX_WAKE, 1), 0);
  GIVES(wake_one(word), 0);
  ::kill(waiter, SIGKILL);
}

PROBE(ARobustMutexOutlivesItsOwner) {
  for (const int protocol : {PTHREAD_PRIO_NONE, PTHREAD_PRIO_INHERIT}) {
    auto* const mutex =
        reinterpret_cast<pthread_mutex_t*>(map_words(-1, MAP_SHARED | MAP_ANONYMOUS));
    pthread_mutexattr_t kind{};
    ::pthread_mutexattr_init(&kind);
    ::pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
    ::pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
    ::pthread_mutexattr_setprotocol(&kind, protocol);
    GIVES(::pthread_mutex_init(mutex, &kind), 0);
    const pid_t owner = child([&] { ::pthread_mutex_lock(mutex), ::pause(); });
    settle();
    GIVES_AFTER(::kill(owner, SIGKILL), ::pthread_mutex_lock(mutex), EOWNERDEAD);
    GIVES(end_of(owner), 128 + SIGKILL);
  }
}

PROBE(FutexCallsCheckTheirArguments) {
  std::array<Word, 2> words{};
  const timespec wrong{0, -1};
  GIVES(futex(nowhere(), FUTEX_WAIT), -EFAULT);
  GIVES(futex(reinterpret_cast<char*>(words.data()) + 1, FUTEX_WAIT), -EINVAL);
  GIVES(futex(words.data(), FUTEX_WAIT, 0, &wrong), -EINVAL);
  GIVES(futex(words.data(), FUTEX_WAIT_BITSET), -EINVAL);
  GIVES(futex(words.data(), FUTEX_WAKE_BITSET, 1), -EINVAL);
  GIVES(futex(words.data(), FUTEX_UNLOCK_PI), -EPERM);
}

}  // namespace
}  // namespace faultline::virtual_time::probes
