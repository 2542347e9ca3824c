#include "harness/environments/linux/limited_log.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include "harness/core/tools/log_note.hpp"
#include "harness/environments/linux/system_failure.hpp"

namespace faultline::local {

Result<LimitedLog> LimitedLog::open(const std::string& path) {
  FileDescriptor file(::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644));
  if (!file.is_open()) return system_failure(path + " cannot be written");
  return LimitedLog(std::move(file));
}

void LimitedLog::append(std::string_view lines) const {
  struct stat status {};
  if (!file_.is_open() || ::fstat(file_.get(), &status) != 0) return;
  if (status.st_size >= kMostBytes) return;
  const auto room = static_cast<std::size_t>(kMostBytes - status.st_size);
  if (lines.size() < room) {
    file_.write(lines);
    return;
  }
  const std::string last =
      fmt::format("{}\n{}\n", lines.substr(0, room), end_of_cut_log(kMostBytes >> 20));
  file_.write(last);
}

void LimitedLog::note(const Clock& clock, std::string_view label, std::string_view line) const {
  const std::string what = fmt::format("{}{}{}", label, label.empty() ? "" : ": ", line);
  append(LogNote{clock.now(), what}.line() + "\n");
}

}  // namespace faultline::local
