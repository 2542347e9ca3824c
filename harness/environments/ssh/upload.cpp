#include "harness/environments/ssh/upload.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "harness/environments/ssh/session.hpp"

namespace faultline::ssh {
namespace {

constexpr std::size_t kPiece = std::size_t{1} << 17;  // OpenSSH takes 256 KB

}  // namespace

Result<int> Upload::begin() {
  from_ = local::FileDescriptor(::open(order_->file.c_str(), O_RDONLY | O_CLOEXEC));
  if (!from_.is_open()) return Error{fmt::format("{}: {}", order_->file, std::strerror(errno))};
  sftp_.reset(::sftp_new(session_));
  if (!sftp_ || ::sftp_init(sftp_.get()) != SSH_OK) {
    return Error{fmt::format(
        "it accepts no files by SFTP ({}); add to its sshd_config: Subsystem sftp internal-sftp",
        fault_of(session_))};
  }
  to_.reset(::sftp_open(sftp_.get(), order_->path.c_str(), O_WRONLY | O_CREAT | O_TRUNC,
                        static_cast<mode_t>(order_->mode)));
  if (!to_) return Error{fault()};
  return 0;
}

std::string Upload::fault() const {
  const int code = ::sftp_get_error(sftp_.get());
  const char* why = code == SSH_FX_PERMISSION_DENIED ? "that is not allowed"
                    : code == SSH_FX_NO_SUCH_FILE    ? "there is no such folder"
                    : code == SSH_FX_FAILURE         ? "its disk may be full"
                                                     : "the connection was lost";
  return fmt::format("{} cannot be written there: {}", order_->path, why);
}

std::optional<Result<int>> Upload::step() {
  if (!to_) {
    const Result<int> begun = begin();
    if (!begun) return begun;
  }
  std::array<char, kPiece> bytes{};
  const ssize_t size = ::read(from_.get(), bytes.data(), bytes.size());
  if (size < 0) return Error{fmt::format("{}: {}", order_->file, std::strerror(errno))};
  for (ssize_t sent = 0; sent < size;) {
    const ssize_t written =
        ::sftp_write(to_.get(), bytes.data() + sent, static_cast<std::size_t>(size - sent));
    if (written <= 0) return Error{fault()};
    sent += written;
  }
  if (size > 0) return std::nullopt;
  if (::sftp_close(to_.release()) != SSH_OK) return Error{fault()};
  return Result<int>(0);
}

}  // namespace faultline::ssh
