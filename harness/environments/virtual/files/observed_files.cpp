#include "harness/environments/virtual/files/observed_files.hpp"

#include <fcntl.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <string_view>

namespace faultline::virtual_time {

namespace {

volatile std::sig_atomic_t change_signals = 0;

void count_change_signal(int /*signal*/) {
  change_signals = (change_signals + 1) % SIG_ATOMIC_MAX;
}

// The kernel sends the signal during the call that makes the event, so we have it by the next stop.
bool signal_changes_of(const local::FileDescriptor& file) {
  struct sigaction action {};
  action.sa_handler = count_change_signal;
  action.sa_flags = SA_RESTART;
  sigset_t wanted;
  ::sigemptyset(&wanted);
  ::sigaddset(&wanted, SIGIO);
  return ::sigaction(SIGIO, &action, nullptr) == 0 &&
         ::sigprocmask(SIG_UNBLOCK, &wanted, nullptr) == 0 &&
         ::fcntl(file.get(), F_SETOWN, ::getpid()) == 0 &&
         ::fcntl(file.get(), F_SETFL, O_NONBLOCK | O_ASYNC) == 0;
}

}  // namespace

ChangeFile::ChangeFile(local::FileDescriptor kernels, bool wants_signal)
    : kernels_(std::move(kernels)), has_signal_(wants_signal && signal_changes_of(kernels_)) {}

// Like the kernel, it drops an event that repeats the latest one.
void ChangeFile::take_from_kernel() const {
  static std::array<char, 4096> bytes;
  const int signals = change_signals;
  if (std::exchange(seen_signals_, signals) == signals && has_signal_) return;
  for (ssize_t size = 0; (size = ::read(kernels_.get(), bytes.data(), bytes.size())) > 0;) {
    inotify_event event{};
    for (const char* at = bytes.data(); at < bytes.data() + size; at += sizeof event + event.len) {
      std::memcpy(&event, at, sizeof event);
      const std::string_view whole(at, sizeof event + event.len);
      if (!events_.empty() && events_.back() == whole) continue;
      size_ += events_.emplace_back(whole).size();
    }
  }
}

std::size_t ChangeFile::unread() const {
  take_from_kernel();
  return size_;
}

long ChangeFile::read(std::string& to, std::size_t most) {
  if (unread() == 0) return -EAGAIN;
  to.clear();
  for (; !events_.empty() && to.size() + events_.front().size() <= most; events_.pop_front()) {
    std::string& whole = events_.front();
    inotify_event event{};
    std::memcpy(&event, whole.data(), sizeof event);
    const auto next = static_cast<std::uint32_t>(cookies_.size() + 1);
    if (event.cookie != 0) event.cookie = cookies_.try_emplace(event.cookie, next).first->second;
    std::memcpy(whole.data(), &event, sizeof event);
    to += whole;
  }
  seen_ = size_ -= to.size();
  return to.empty() ? -EINVAL : std::ssize(to);
}

void ChangeFile::replace(local::FileDescriptor kernels) {
  kernels_ = std::move(kernels);
  has_signal_ = has_signal_ && signal_changes_of(kernels_);
  std::array<char, 4096> ignored{};
  while (::read(kernels_.get(), ignored.data(), ignored.size()) > 0) continue;
}

void ChangeFile::look() {
  const std::size_t now = unread();
  if (now > seen_) changed();
  seen_ = now;
}

bool ChangeFile::is_quiet() const {
  return has_signal_ && seen_signals_ == change_signals && seen_ == size_;
}

std::shared_ptr<ProcessFile> file_of(Process& process) {
  if (!process.as_file) process.as_file = std::make_shared<ProcessFile>(process);
  return process.as_file;
}

}  // namespace faultline::virtual_time
