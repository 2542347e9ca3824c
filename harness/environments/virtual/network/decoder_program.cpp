#include "harness/environments/virtual/network/decoder_program.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>

#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/linux/start_process.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/virtual/disk/inodes.hpp"

namespace faultline::virtual_time {

DecoderProgram::~DecoderProgram() {
  if (pid_ == 0) return;
  ::kill(-pid_, SIGKILL);
  while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) continue;
}

Result<void> DecoderProgram::start() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return local::system_failure("the decoder cannot be started");
  socket_ = FileDescriptor(ends[0]);
  const FileDescriptor its(ends[1]);
  errors_ = FileDescriptor(::memfd_create("errors", MFD_CLOEXEC));
  const Result<pid_t> started = local::start_process({.directory = ".",
                                                      .argv = argv_,
                                                      .input = its.get(),
                                                      .output = its.get(),
                                                      .errors = errors_.get()});
  if (!started) return Error{"the decoder cannot be started: " + started.error().message};
  pid_ = *started;
  return {};
}

Error DecoderProgram::failure(std::string_view what) const {
  constexpr off_t kMaxShown = 200;
  const off_t length = length_of(errors_);
  const off_t begin = std::max<off_t>(0, length - kMaxShown);
  const std::string said = read_extent(errors_, {begin, length});
  const std::string_view end =
      trimmed(std::string_view(said).substr(0, said.find_last_not_of("\r\n") + 1));
  return Error{fmt::format("the decoder {}{}{}", what, end.empty() ? "" : "; it said: ",
                           printable(end.substr(end.rfind('\n') + 1)))};
}

Result<std::string> DecoderProgram::answer(std::string_view lines) {
  constexpr int kPatienceMs = 30'000;
  constexpr std::size_t kMaxAnswers = std::size_t{1} << 30;
  if (const Result<void> started = pid_ == 0 ? start() : Result<void>(); !started)
    return started.error();
  std::string answers;
  std::string bytes(std::size_t{1} << 16, '\0');
  for (auto missing = std::ranges::count(lines, '\n'); missing > 0;) {
    pollfd asked{socket_.get(), static_cast<short>(lines.empty() ? POLLIN : POLLIN | POLLOUT), 0};
    if (::poll(&asked, 1, kPatienceMs) == 0)
      return failure("has printed no line for 30 s; it must flush its output after each line");
    const ssize_t sent = lines.empty() ? 0
                                       : ::send(socket_.get(), lines.data(), lines.size(),
                                                MSG_DONTWAIT | MSG_NOSIGNAL);
    lines.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(sent, 0)));
    const ssize_t size = ::recv(socket_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT);
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) continue;
    if (size <= 0) return failure("has ended before it had answered all lines");
    missing -= std::count(bytes.begin(), bytes.begin() + size, '\n');
    answers.append(bytes, 0, static_cast<std::size_t>(size));
    if (missing < 0 || answers.size() > kMaxAnswers)
      return failure("prints more than it is asked for");
  }
  return {boost::system::in_place_value, std::move(answers)};
}

}  // namespace faultline::virtual_time
