#include "harness/environments/linux/local_program.hpp"

#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <ctime>
#include <utility>

namespace faultline::local {
namespace {

// As write(), but a pipe that nobody reads any more is an error (EPIPE) and no signal, which would
// end us. The rest of the program may want it: `faultline list | head`.
ssize_t write_without_signal(int pipe, std::string_view bytes) {
  sigset_t broken;
  sigset_t before;
  ::sigemptyset(&broken);
  ::sigaddset(&broken, SIGPIPE);
  ::pthread_sigmask(SIG_BLOCK, &broken, &before);
  const ssize_t written = ::write(pipe, bytes.data(), bytes.size());
  const int error = errno;
  if (written < 0 && error == EPIPE) {
    constexpr timespec kNow{};
    ::sigtimedwait(&broken, nullptr, &kNow);
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  errno = error;
  return written;
}

}  // namespace

LocalProgram::LocalProgram(Guardian::ProgramEnds ends, std::shared_ptr<const LimitedLog> log,
                           std::string label, const Clock& clock)
    : ends_(std::move(ends)), log_(std::move(log)), label_(std::move(label)), clock_(clock) {}

bool LocalProgram::send(std::string_view bytes) {
  return write_without_signal(ends_.input.get(), bytes) == std::ssize(bytes);
}

bool LocalProgram::has_read() const {
  int unread = 0;
  return ::ioctl(ends_.input.get(), FIONREAD, &unread) == 0 && unread == 0;
}

std::optional<RunningProgram::End> LocalProgram::ended() {
  pollfd wanted{ends_.channel.fd(), POLLIN, 0};
  if (end_ || ::poll(&wanted, 1, 0) != 1) return end_;
  const Result<Message> message = ends_.channel.receive();
  if (!message) {
    throw GuardianGone("the guardian of the nodes has ended: " + message.error().message);
  }
  end_ = End{message->body.at("status"), message->body.at("last_lines")};
  return end_;
}

void LocalProgram::note(std::string_view line) {
  if (log_) log_->note(clock_, label_, line);
}

}  // namespace faultline::local
