// This is a minimal HTTP server on libuv's loop. Only server.cpp includes it.
#pragma once

#include <uv.h>

#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>

namespace {

inline constexpr int kClientPort = 8000;
inline constexpr int kBacklog = 128;

// A client's connection lives until libuv has closed it, and no request waits for an answer.
struct Connection {
  uv_tcp_t stream{};
  std::string input;
  std::shared_ptr<Connection> self;  // until it is closed
};
using Asker = std::shared_ptr<Connection>;

inline void close(Connection& connection) {
  auto* const handle = reinterpret_cast<uv_handle_t*>(&connection.stream);
  if (uv_is_closing(handle) != 0) return;
  uv_close(handle,
           [](uv_handle_t* closed) { static_cast<Connection*>(closed->data)->self.reset(); });
}

// An answer is a few bytes, and a client asks one thing at a time: they always fit.
inline void answer(Connection& connection, const char* status, const std::string& body,
                   const std::string& header = "") {
  auto* const stream = reinterpret_cast<uv_stream_t*>(&connection.stream);
  if (uv_is_closing(reinterpret_cast<uv_handle_t*>(stream)) != 0) return;
  std::string text = std::string("HTTP/1.1 ") + status + "\r\n" + header +
                     "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
  const uv_buf_t buffer = uv_buf_init(text.data(), static_cast<unsigned>(text.size()));
  if (uv_try_write(stream, &buffer, 1) != static_cast<int>(text.size())) close(connection);
}

void carry_out(const Asker& asker, const std::string& path);  // The server defines it.

// Everything that is asked stands in the first line of a request; bodies are not expected.
inline void take_input(const Asker& asker, std::string_view text) {
  asker->input += text;
  const std::size_t end = asker->input.find("\r\n\r\n");
  if (end == std::string::npos) return;
  const std::string line = asker->input.substr(0, asker->input.find("\r\n"));
  asker->input.erase(0, end + 4);
  const std::size_t begin = line.find(' ') + 1;
  carry_out(asker, line.substr(begin, line.find(' ', begin) - begin));
}

inline void accept(uv_stream_t* server, int status) {
  if (status != 0) return;
  auto connection = std::make_shared<Connection>();
  uv_tcp_init(server->loop, &connection->stream);
  connection->stream.data = connection.get();
  connection->self = connection;
  auto* const stream = reinterpret_cast<uv_stream_t*>(&connection->stream);
  if (uv_accept(server, stream) != 0) return close(*connection);
  const auto give_room = [](uv_handle_t*, std::size_t, uv_buf_t* buffer) {
    static char room[4096];  // one thread, and it is copied at once
    *buffer = uv_buf_init(room, sizeof room);
  };
  uv_read_start(stream, give_room, [](uv_stream_t* from, ssize_t size, const uv_buf_t* buffer) {
    const Asker asker = static_cast<Connection*>(from->data)->self;
    if (size < 0) return close(*asker);
    take_input(asker, {buffer->base, static_cast<std::size_t>(size)});
  });
}

inline void serve_clients(uv_loop_t& loop, const std::string& host, uv_tcp_t& server) {
  sockaddr_in address{};
  uv_tcp_init(&loop, &server);
  int error = uv_ip4_addr(host.c_str(), kClientPort, &address);
  if (error == 0) error = uv_tcp_bind(&server, reinterpret_cast<sockaddr*>(&address), 0);
  if (error == 0) error = uv_listen(reinterpret_cast<uv_stream_t*>(&server), kBacklog, accept);
  if (error == 0) return;
  std::fprintf(stderr, "port %d: %s\n", kClientPort, uv_strerror(error));
  std::exit(1);
}

}  // namespace
