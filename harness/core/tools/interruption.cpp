#include "harness/core/tools/interruption.hpp"

#include <atomic>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <initializer_list>

namespace faultline {
namespace {

// `timeout` signals the program, and then its whole group: that is asked for once.
constexpr std::int64_t kOnce = 300'000'000;  // ns

volatile std::sig_atomic_t seen = 0;
std::atomic<std::int64_t> seen_at = 0;
std::atomic<const Deadline*> current_deadline = nullptr;

std::int64_t now() {
  timespec time{};
  ::clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1'000'000'000 + time.tv_nsec;
}

void on_signal(int signal) {
  if (seen == 0) {
    seen_at = now();
    seen = 1;
  } else if (now() - seen_at > kOnce) {
    std::signal(signal, SIG_DFL);
    std::raise(signal);
  }
}

}  // namespace

void watch_signals() {
  struct sigaction action {};
  action.sa_handler = on_signal;
  action.sa_flags = SA_RESTART;
  ::sigemptyset(&action.sa_mask);
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction before {};
    // nohup, and a shell that runs the program behind it, have signals ignored.
    if (::sigaction(signal, nullptr, &before) == 0 && before.sa_handler == SIG_IGN) continue;
    ::sigaction(signal, &action, nullptr);
  }
}

bool interrupted() {
  const Deadline* const deadline = current_deadline;
  return seen != 0 || (deadline != nullptr && deadline->has_passed());
}

bool has_seen_signal() {
  return seen != 0;
}

void forget_interruption() {
  seen = 0;
}

DeferredTermination::DeferredTermination() {
  sigset_t deferred;
  ::sigemptyset(&deferred);
  ::sigaddset(&deferred, SIGTERM);
  ::pthread_sigmask(SIG_BLOCK, &deferred, &before_);
}

DeferredTermination::~DeferredTermination() {
  ::pthread_sigmask(SIG_SETMASK, &before_, nullptr);
}

Deadline::Deadline(std::chrono::steady_clock::time_point time)
    : time_(time), outer_(current_deadline.exchange(this)) {}

Deadline::~Deadline() {
  current_deadline = outer_;
}

}  // namespace faultline
