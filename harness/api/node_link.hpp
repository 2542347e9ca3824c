// NodeLink: one TCP connection from the clients' network to a port of a node, with or without TLS.
// On the event loop.
//
// It is closed by a reset, so that the kernel does not go on for minutes to deliver what a node
// that is cut off did not get.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "harness/api/tls_files.hpp"
#include "harness/core/environment.hpp"

namespace faultline::api {

using Tls = std::optional<TlsFiles>;  // nullopt for a plain connection

class NodeLink {
 public:
  using Deadline = std::chrono::steady_clock::time_point;

  struct Destination {
    NodeId node = 0;
    std::uint16_t port = 0;
    Tls tls = {};
    const char* protocol = "http/1.1";  // its name in ALPN
    int receive_buffer_bytes = 0;       // 0 for the system's default
  };
  struct Transfer {
    std::size_t size = 0;
    std::string error = {};  // empty after a success
    bool has_timed_out = false;
    bool is_end = false;  // The node has closed the connection in order.
  };

  NodeLink();
  ~NodeLink();

  // Returns why there is no connection, or an empty text. TCP gets `timeout`, and the handshake of
  // TLS may go on until the deadline. The references must outlive the task.
  Task<std::string> connect(LaunchingPower& launching, const Destination& destination,
                            Duration timeout, Deadline deadline);
  void expire_at(Deadline deadline);  // for the following reads and writes
  Task<Transfer> write(std::string_view bytes);
  Task<Transfer> read_some(std::span<char> buffer);
  // Does not wait. Returns the number of bytes that have come, or nullopt after the end.
  std::optional<std::size_t> read_now(std::span<char> buffer, bool peeks = false);

 private:
  struct Parts;

  Task<Transfer> send(std::string_view bytes);
  Task<Transfer> receive(std::span<char> buffer);
  Task<Transfer> exchange_records();
  std::optional<std::size_t> receive_now(std::span<char> buffer, bool peeks);

  std::unique_ptr<Parts> parts_;
};

}  // namespace faultline::api
