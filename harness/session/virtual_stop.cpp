#include "harness/session/virtual_stop.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>

#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

Time moment_to_stop = kNever;
int socket_of_debugger = -1;

void wait_for_enter() {
  constexpr int kInterval = 100;  // ms
  pollfd input{STDIN_FILENO, POLLIN, 0};
  while (!interrupted()) {
    if (::poll(&input, 1, kInterval) <= 0) continue;
    char c = 0;
    if (::read(STDIN_FILENO, &c, 1) <= 0 || c == '\n') return;
  }
}

}  // namespace

void stop_virtual_runs_at(Time moment) {
  moment_to_stop = moment;
}

Time virtual_stop() {
  return moment_to_stop;
}

void debug_virtual_runs(int socket) {
  socket_of_debugger = socket;
}

int virtual_debugger() {
  return socket_of_debugger;
}

void show_standstill(const std::string& directory, pid_t guardian) {
  const std::string folder = directory + "/stopped";
  const std::string root = fmt::format("/proc/{}/root", guardian);
  fmt::print(stderr, "\nAll programs stand still at {:.6f} s.\n\n", to_seconds(moment_to_stop));
  std::ifstream programs(folder + "/programs.txt");
  const bool has_images = std::filesystem::exists(root + "/mnt/volumes");
  std::map<std::string, std::string> folders;  // of the hosts
  std::string node;
  std::string number;
  std::string program;
  std::string core;
  while (std::getline(programs, node, '\t') && std::getline(programs, number, '\t') &&
         std::getline(programs, program, '\t') && std::getline(programs, core)) {
    folders.try_emplace(node, has_images ? fmt::format("{}/proc/{}/root", root, number)
                                         : fmt::format("{}/mnt/{}", root, node));
    const std::string path = std::filesystem::exists(program) ? program : root + program;
    fmt::print(stderr, "  {}: gdb {} {}/{}\n", node, printable(path), folder, core);
  }
  for (const auto& [host, files] : folders) fmt::print(stderr, "  files of {}: {}\n", host, files);
  if (has_images) fmt::print(stderr, "  volumes: {}/mnt/volumes\n", root);
  fmt::print(stderr, "  all sockets: {}/sockets.txt\n\nPress Enter to go on.\n", folder);
  wait_for_enter();
}

}  // namespace faultline
