#include "harness/environments/virtual/debugging/standstill_files.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <fstream>

#include "harness/environments/virtual/debugging/core_file.hpp"
#include "harness/environments/virtual/network/stream.hpp"

namespace faultline::virtual_time {
namespace {

std::string text_of(const Address& address) {
  if (!address.path.empty()) {
    const bool has_file = address.path[0] != '\0';
    return has_file ? address.path : "@" + address.path.substr(1);
  }
  std::array<char, INET_ADDRSTRLEN> text{};
  const in_addr ip{htonl(address.ip)};
  ::inet_ntop(AF_INET, &ip, text.data(), text.size());
  return fmt::format("{}:{}", text.data(), address.port);
}

std::string describe(const Socket& socket) {
  constexpr std::array<const char*, 6> kNames{"tcp",  "udp",          "netlink",
                                              "unix", "unix-packets", "unix-datagrams"};
  std::string text = kNames.at(static_cast<std::size_t>(socket.transport()));
  const auto* const stream = dynamic_cast<const Stream*>(&socket);
  if (stream != nullptr && stream->is_open())
    return text + " listens on " + text_of(socket.local());
  text += " " + text_of(socket.local());
  if (socket.peer() != Address{}) text += " with " + text_of(socket.peer());
  if (stream != nullptr && stream->is_connecting()) text += ", connecting";
  if (socket.unread() > 0) text += fmt::format(", {} bytes not read", socket.unread());
  return text;
}

}  // namespace

void write_standstill(const Supervisor& supervisor, const std::string& folder) {
  std::ofstream programs(folder + "/programs.txt");
  std::ofstream sockets(folder + "/sockets.txt");
  for (const auto& process : supervisor.processes.all) {
    if (process->ended || process->is_timeless) continue;
    const std::string node = node_name(process->host->node);
    std::error_code ignored;
    const std::string program =
        std::filesystem::read_symlink(fmt::format("/proc/{}/exe", process->number), ignored);
    for (const auto& [descriptor, file] : process->files) {
      const auto* const socket = dynamic_cast<const Socket*>(file.get());
      if (socket == nullptr) continue;
      sockets << fmt::format("{} {} {}, descriptor {}: {}\n", node,
                             std::filesystem::path(program).filename().string(), process->number,
                             descriptor, describe(*socket));
    }
    if (process->host->node == kClients) continue;
    const std::string core = fmt::format("{}-{}.core", node, process->number);
    if (!write_core(fmt::format("{}/{}", folder, core), *process)) continue;
    const std::string image = process->root ? process->root->image : "";
    programs << fmt::format("{}\t{}\t{}\t{}\n", node, process->number, image + program, core);
  }
}

}  // namespace faultline::virtual_time
