// GrpcSession: the client's side of one HTTP/2 connection, with one call at a time. It only
// produces and consumes bytes, with libnghttp2; the caller has the socket. One thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

struct nghttp2_session;

namespace faultline::api {

class GrpcSession {
 public:
  struct Answer {
    bool is_over = false;         // Nothing more will come.
    bool is_unprocessed = false;  // The server guarantees that it has not begun the call.
    std::string status = {};      // the number in grpc-status; empty if no whole answer came
    std::string error = {};       // grpc-message, decoded
    std::string data = {};

    // Returns the messages in `data`, which may be compressed with gzip or deflate. Returns nullopt
    // if one of them cannot be read.
    std::optional<std::vector<std::string>> messages() const;
  };

  GrpcSession();
  GrpcSession(GrpcSession&&) = delete;

  // Returns false if the last call is not finished, or if the server wants no more calls.
  bool can_call() const;
  void call(const std::vector<std::pair<std::string, std::string>>& headers,
            std::string_view message);
  std::string take_output();  // Returns the bytes that must be sent now.
  // Returns false if the connection is of no more use.
  bool receive(std::string_view bytes);
  const Answer& answer() const { return answer_; }

 private:
  struct Callbacks;

  std::shared_ptr<nghttp2_session> session_;
  int stream_ = 0;  // 0 if no stream is open
  std::string unsent_;
  std::string status_;  // It counts only once the stream has ended.
  Answer answer_;
};

}  // namespace faultline::api
