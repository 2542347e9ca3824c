#include "harness/debug/remote_files.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>

#include "harness/debug/packets.hpp"

namespace faultline::debug {
namespace {

// The protocol has its own numbers for errors.
constexpr const char* kNoSuchFile = "F-1,2";
constexpr const char* kBadDescriptor = "F-1,9";
constexpr const char* kReadOnly = "F-1,1e";

// gdb needs only the mode and the size. Its numbers are big-endian.
std::string remote_status(const FileDescriptor& file) {
  struct stat about {};
  ::fstat(file.get(), &about);
  const std::string digits =
      fmt::format("{:016x}{:08x}{:032x}{:016x}{:056x}", 0, about.st_mode, 0, about.st_size, 0);
  return fmt::format("F{:x};{}", digits.size() / 2, from_hex(digits).value_or(""));
}

}  // namespace

FileDescriptor open_in_world(Navigator& navigator, const std::string& path) {
  local::Message answer = navigator.ask({{"do", "open"}, {"path", path}});
  return answer.files.empty() ? FileDescriptor() : std::move(answer.files.front());
}

std::string RemoteFiles::open(std::string_view arguments) {
  const std::size_t comma = std::min(arguments.find(','), arguments.size());
  if (!arguments.substr(comma).starts_with(",0,")) return kReadOnly;
  FileDescriptor file =
      open_in_world(navigator_, from_hex(arguments.substr(0, comma)).value_or(""));
  struct stat about {};
  // Reading from a pipe or a device could take something from the program.
  if (::fstat(file.get(), &about) != 0 || !S_ISREG(about.st_mode)) return kNoSuchFile;
  files_[next_] = std::move(file);
  return fmt::format("F{:x}", next_++);
}

std::string RemoteFiles::answer(std::string_view request) {
  const std::string_view what = request.substr(0, request.find(':'));
  const std::string_view arguments = request.substr(std::min(what.size() + 1, request.size()));
  if (what == "setfs") return "F0";
  if (what == "open") return open(arguments);
  if (what != "pread" && what != "fstat" && what != "close") return "";
  const std::vector<std::uint64_t> numbers = hex_numbers(arguments, what == "pread" ? 3 : 1);
  const auto file = numbers.empty() ? files_.end() : files_.find(numbers[0]);
  if (file == files_.end()) return kBadDescriptor;
  if (what == "fstat") return remote_status(file->second);
  if (what == "close") {
    files_.erase(file);
    return "F0";
  }
  std::string bytes(std::min<std::uint64_t>(numbers[1], kMaxPacket / 2), '\0');
  const ssize_t got =
      ::pread(file->second.get(), bytes.data(), bytes.size(), static_cast<off_t>(numbers[2]));
  if (got < 0) return kBadDescriptor;
  bytes.resize(static_cast<std::size_t>(got));
  return fmt::format("F{:x};{}", got, bytes);
}

}  // namespace faultline::debug
