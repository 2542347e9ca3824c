#include "harness/environments/virtual/command/command_streams.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

#include <algorithm>
#include <csignal>

#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

bool are_streams_passed = false;

// Whoever shares the stream with us may have made it non-blocking. The watchdog's alarm interrupts
// each call that waits.
template <class Transfer>
long transfer_patiently(int stream, short event, const Transfer& transfer) {
  for (;;) {
    const long done = transfer();
    if (done >= 0) return done;
    if (errno != EINTR && errno != EAGAIN) return -errno;
    pollfd wanted{stream, event, 0};
    ::poll(&wanted, 1, -1);
  }
}

// The whole world waits while it reads, so input takes no virtual time.
class CommandInput final : public File {
 public:
  explicit CommandInput(std::string path) : path_(std::move(path)) {}

  std::uint32_t ready() const override { return kReadable; }
  int access_mode() const override { return O_RDONLY; }
  std::uint32_t mode() const override { return S_IFIFO | S_IRUSR | S_IWUSR; }
  long read(std::string& to, std::size_t most) override {
    constexpr std::size_t kPipeSize = 65536;
    if (path_.empty() && !are_streams_passed) return 0;
    std::string bytes(std::min(most, kPipeSize), '\0');
    const FileDescriptor file(path_.empty() ? -1 : ::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
    const long size = transfer_patiently(STDIN_FILENO, POLLIN, [&] {
      return path_.empty() ? ::read(STDIN_FILENO, bytes.data(), bytes.size())
                           : ::pread(file.get(), bytes.data(), bytes.size(), offset_);
    });
    if (size <= 0) return size;
    to.append(bytes, 0, static_cast<std::size_t>(size));
    offset_ += size;
    return size;
  }

 private:
  const std::string path_;
  off_t offset_ = 0;
};

class CommandOutput final : public File {
 public:
  CommandOutput(Supervisor& supervisor, std::shared_ptr<FileDescriptor> log, int stream)
      : supervisor_(supervisor), log_(std::move(log)), stream_(stream) {}

  std::uint32_t ready() const override { return kWritable; }
  int access_mode() const override { return O_WRONLY; }
  std::uint32_t mode() const override { return S_IFIFO | S_IRUSR | S_IWUSR; }
  long write(std::string_view bytes) override {
    constexpr std::size_t kMaxLogged = 100'000'000;
    if ((written_ += bytes.size()) <= kMaxLogged)
      log_->write(bytes);  // A full disk ends only the log.
    supervisor_.debugging.log_times.look_at(0, supervisor_.run_time());
    for (std::string_view rest = bytes; are_streams_passed && !rest.empty();) {
      const long size = transfer_patiently(
          stream_, POLLOUT, [&] { return ::write(stream_, rest.data(), rest.size()); });
      if (size < 0) return size;
      rest.remove_prefix(static_cast<std::size_t>(size));
    }
    return std::ssize(bytes);
  }

 private:
  Supervisor& supervisor_;
  const std::shared_ptr<FileDescriptor> log_;
  const int stream_;
  std::size_t written_ = 0;
};

}  // namespace

void pass_streams_through() {
  are_streams_passed = true;
}

std::vector<std::shared_ptr<File>> command_streams(Supervisor& supervisor, const std::string& input,
                                                   FileDescriptor log) {
  std::signal(SIGPIPE, SIG_IGN);  // It is the command that has lost its reader.
  const auto shared = std::make_shared<FileDescriptor>(std::move(log));
  return {std::make_shared<CommandInput>(input),
          std::make_shared<CommandOutput>(supervisor, shared, STDOUT_FILENO),
          std::make_shared<CommandOutput>(supervisor, shared, STDERR_FILENO)};
}

}  // namespace faultline::virtual_time
