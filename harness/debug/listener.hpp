// Listener: where the debugger connects to us. Only the same user on the same machine is served.
// Its makers throw SystemError if the socket cannot be made. One thread.
#pragma once

#include <string>

#include "harness/core/tools/file_descriptor.hpp"

namespace faultline::debug {

class Listener {
 public:
  // This is a Unix socket that only its owner may use. It replaces one that nobody listens on.
  static Listener at_path(const std::string& path);
  static Listener on_loopback();  // It has a free port of TCP.
  ~Listener();
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  const std::string& address() const { return address_; }
  // Waits for a connection. Returns a closed one if `until` can be read first, or after a signal.
  // A port is closed after its first connection.
  FileDescriptor accept(int until);

 private:
  Listener(FileDescriptor socket, std::string address, bool has_path)
      : socket_(std::move(socket)), address_(std::move(address)), has_path_(has_path) {}

  FileDescriptor socket_;
  const std::string address_;
  const bool has_path_;
};

}  // namespace faultline::debug
