// Starts the user's own gdb or Delve, and serves it until it ends. The functions throw UsageError
// if the debugger is missing, and SystemError if the machine refuses something. One thread.
#pragma once

#include <string>
#include <vector>

#include "harness/debug/gdb_server.hpp"

namespace faultline::debug {

struct Session {
  GdbServer& server;
  inspection::ShownProgram program;
  std::string executable;  // a path of the program on this machine
  std::string scratch;     // Only we may enter this folder.
  int thread = 0;          // It has stopped first.

  // Copies the program out of the world, unless the machine has the same file.
  static Session of(Navigator& navigator, GdbServer& server, const std::string& scratch);
};

// `command` is the debugger with further arguments. They return its exit code.
int run_gdb(const Session& session, std::vector<std::string> command, int output = -1);
int run_delve(const Session& session, std::vector<std::string> command);
// Serves each gdb that connects to the socket, until a signal ends us.
void serve_at(const Session& session, const std::string& path);

}  // namespace faultline::debug
