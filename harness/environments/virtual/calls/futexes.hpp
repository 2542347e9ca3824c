// Futexes: the threads that wait at a word of memory until another wakes them. As in Linux, a word
// in a shared mapping is known by its place in the file, whatever its address is in each process.
// One thread.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>

#include "harness/environments/virtual/calls/reply.hpp"
#include "harness/environments/virtual/loading/known_answers.hpp"

namespace faultline::virtual_time {

struct Process;
struct Thread;
class Supervisor;

class Futexes {
 public:
  struct Word {
    const Process* process = nullptr;
    std::uint64_t address = 0;
    bool is_private = false;  // The call has promised that no other process uses it.
  };

  explicit Futexes(KnownAnswers& answers) : answers_(answers) {}
  Reply answer(Supervisor& supervisor, Thread& thread);
  // Wakes up to `most` threads, and returns how many.
  long wake(Supervisor& supervisor, const Word& word, long most, std::uint32_t bits = kAllBits);
  void forget(Thread& thread);
  // Wakes the threads that wait for a robust or inheriting mutex which this one held when it ended.
  // The kernel must be done with the thread.
  void release_mutexes_of(Supervisor& supervisor, const Thread& owner);

 private:
  static constexpr std::uint32_t kAllBits = ~0U;

  struct Waiter {
    Thread* thread = nullptr;
    Word word;
    std::size_t slot = 0;  // of KnownAnswers::futexes
  };

  // Removes and returns the thread that has waited longest at the word, or null.
  Thread* take(const Word& word, std::uint32_t bits);
  Reply wait(Supervisor& supervisor, Thread& thread, int operation);
  Reply lock(Supervisor& supervisor, Thread& thread, int operation);
  long unlock(Supervisor& supervisor, Thread& thread);
  long wake_and_move(Supervisor& supervisor, Thread& thread, bool compares);
  long wake_and_change(Supervisor& supervisor, Thread& thread);

  void add(Thread& thread, const Word& word);
  void note_left(const Waiter& waiter);

  // By the offset in the page, which is the same in every mapping. No waiter holds the identity of
  // a file, since that changes when a checkpoint is restored.
  std::map<std::uint64_t, std::deque<Waiter>> waiting_;
  KnownAnswers& answers_;
  std::array<std::uint32_t, KnownAnswers::kSlots> counts_{};  // of those who wait, by slot
};

}  // namespace faultline::virtual_time
