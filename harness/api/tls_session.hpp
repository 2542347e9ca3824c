// TlsSession: the client's side of one TLS connection. It only produces and consumes bytes, with
// OpenSSL; the caller has the socket. One thread.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "harness/api/tls_files.hpp"

struct ssl_st;

namespace faultline::api {

class TlsSession {
 public:
  // `protocol` is offered by ALPN, such as "h2". If a file cannot be used, problem() says why.
  TlsSession(const TlsFiles& files, const std::string& address, std::string_view protocol);

  // Goes on with the handshake as far as it can, and returns whether that is complete.
  bool shake_hands();
  void write(std::string_view bytes);
  // Returns the number of bytes that have been decrypted. With `peeks`, they are left for later.
  std::size_t read(std::span<char> buffer, bool peeks = false);

  std::string take_output();  // Returns the bytes that must be sent now.
  void receive(std::string_view bytes);

  bool has_ended() const { return has_ended_; }            // by the node's wish
  const std::string& problem() const { return problem_; }  // empty while the session works

 private:
  void note_failure(int result);

  std::shared_ptr<ssl_st> session_;
  bool has_ended_ = false;
  std::string problem_;
};

}  // namespace faultline::api
