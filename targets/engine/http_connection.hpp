// HttpConnection: one keep-alive HTTP/1.1 connection from the clients' network to a port of a node.
//
// It says exactly how a request ended, for on that hangs whether an op failed or is unknown. An
// answer that comes after its time cannot be taken for the answer to a later request: whatever is
// not answered in full closes the connection.
//
// One request at a time. On the event loop; refers to the power, which must outlive it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/api/node_link.hpp"

namespace faultline {

struct HttpRequest {
  std::string path;
  std::string body;         // JSON, if no header says otherwise
  std::string method = {};  // empty: POST if there is a body, else GET
  std::vector<std::pair<std::string, std::string>> headers = {};
};

struct HttpAnswer {
  enum class Kind {
    answered,   // a whole response
    refused,    // nothing of it was sent: no connection, or closed before. Certainly no effect
    lost,       // sent, at least in part, and then the connection broke or spoke no HTTP
    timed_out,  // sent, at least in part, and not answered in time
  };
  Kind kind = Kind::timed_out;
  int status = 0;           // if answered
  std::string body;         // if answered
  std::string location;     // where it sends us, if it does
  std::string reason = {};  // if not answered, in the system's words: "Connection refused"
  std::vector<std::pair<std::string, std::string>> headers = {};  // with names in lower case
};

struct HttpTimeouts {
  Duration connect = 500 * kMillisecond;  // for a connection to be made; never more than `answer`
  Duration answer = kSecond;              // from asking to the whole answer
};

class HttpConnection {
 public:
  HttpConnection(LaunchingPower& launching, NodeId node, std::uint16_t port, api::Tls tls = {});
  HttpConnection(HttpConnection&&) = delete;
  ~HttpConnection();

  // Connects if need be, sends, waits for the answer.
  Task<HttpAnswer> ask(HttpRequest request, HttpTimeouts timeouts);
  bool is_open() const { return link_ != nullptr; }  // as of the last answer

 private:
  friend class HttpStream;
  struct Link;

  // Returns why there is no connection, or an empty text.
  Task<std::string> connect(HttpTimeouts timeouts, api::NodeLink::Deadline deadline);

  LaunchingPower& launching_;
  api::NodeLink::Destination destination_;
  std::unique_ptr<Link> link_;  // null: not connected
};

// HttpStream: an answer that goes on, such as that of a watch, read bit by bit. As above.
class HttpStream {
 public:
  // A small receive buffer makes a client that seldom reads a slow one to the node, too, whose
  // messages soon wait. 0: as large as the system likes.
  HttpStream(LaunchingPower& launching, NodeId node, std::uint16_t port,
             int receive_buffer_bytes = 0);
  HttpStream(HttpStream&&) = delete;
  ~HttpStream();

  // Connects, sends, and waits for the head of the answer. False: there is none, or its status is
  // not 200. `goes_on`: so does the request, by what send() adds to its body. HTTP allows a server
  // to answer before it has read everything, and Go's goes on reading if the connection is to
  // close.
  Task<bool> open(HttpRequest request, HttpTimeouts timeouts, bool goes_on = false);
  // False: it could not be sent in time, and the stream is closed.
  Task<bool> send(std::string text, Duration timeout);
  bool is_open() const { return reading_ != nullptr; }
  // Whether it is open and read() would have to wait: neither a message nor the end has come. A
  // caller who looks first does not lose a stream that has had nothing to tell for a while.
  bool is_quiet() const;
  void close();
  // What has come since, or else what comes next. Empty: nothing in time, or never more; then it is
  // closed.
  Task<std::string> read(Duration timeout);

 private:
  struct Reading;

  HttpConnection connection_;
  std::unique_ptr<Reading> reading_;  // null: not open
};

}  // namespace faultline
