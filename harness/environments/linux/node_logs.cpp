#include "harness/environments/linux/node_logs.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <utility>

#include "harness/core/tools/log_note.hpp"
#include "harness/environments/linux/system_failure.hpp"

namespace faultline::local {

Result<NodeLogs> NodeLogs::open(const std::string& directory, int nodes) {
  NodeLogs logs(directory);
  for (NodeId node = 0; node < nodes; ++node) {
    const std::string path = logs.path(node);
    FileDescriptor file(::open(path.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0644));
    if (!file.is_open()) return system_failure(path + " cannot be written");
    logs.files_.push_back(std::move(file));
    logs.taken_.push_back(0);
  }
  return logs;
}

std::string NodeLogs::path(NodeId node) const {
  // clients.log is for the programs that carry out operations.
  return fmt::format("{}/{}.log", directory_,
                     node == kClients ? "client-service" : node_name(node));
}

void NodeLogs::note(NodeId node, const Clock& clock, std::string_view what) const {
  note(node, {clock.now(), std::string(what)});
}

void NodeLogs::note(NodeId node, const LogNote& note) const {
  const std::string line = note.line() + "\n";
  // A log on a full disk goes without it.
  if (node != kClients && node < std::ssize(files_)) {
    files_[static_cast<std::size_t>(node)].write(line);
  } else {
    std::ofstream(path(node), std::ios::app) << line;
  }
}

std::vector<std::string> NodeLogs::lines(NodeId node) const {
  std::vector<std::string> lines;
  std::ifstream file(path(node));
  for (std::string line; std::getline(file, line);) lines.push_back(std::move(line));
  return lines;
}

std::vector<LogLine> NodeLogs::take_lines() {
  std::array<char, 1 << 14> buffer{};  // what is longer is several lines
  std::vector<LogLine> lines;
  for (NodeId node = 0; node < std::ssize(files_); ++node) {
    off_t& taken = taken_[static_cast<std::size_t>(node)];
    for (;;) {
      const ssize_t read = ::pread(fd(node), buffer.data(), buffer.size(), taken);
      std::string_view text(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(0, read)));
      const std::size_t end = text.rfind('\n');
      if (end != std::string_view::npos) text = text.substr(0, end + 1);
      if (end == std::string_view::npos && text.size() < buffer.size()) break;
      taken += std::ssize(text);
      while (!text.empty()) {
        const std::string_view line = text.substr(0, text.find('\n'));
        lines.push_back({node, std::string(line)});
        text.remove_prefix(std::min(text.size(), line.size() + 1));
      }
    }
  }
  return lines;
}

}  // namespace faultline::local
