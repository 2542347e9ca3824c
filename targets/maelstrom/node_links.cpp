#include "targets/maelstrom/node_links.hpp"

#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/write.hpp>
#include <string>
#include <utility>

namespace faultline::maelstrom {

using boost::system::error_code;

// The pipes of one run of a node's program.
class NodeLinks::Link : public std::enable_shared_from_this<Link> {
 public:
  using Said = std::function<void(std::string_view line)>;

  Link(const asio::any_io_executor& executor, FileDescriptor input, FileDescriptor output)
      : input_(executor, input.release()), output_(executor, output.release()) {}

  void start(Said said, std::function<void()> left) {
    said_ = std::move(said);
    left_ = std::move(left);
    read();
  }

  void send(std::string_view line) {
    queued_.append(line).push_back('\n');
    flush();
  }

  void close() {
    if (std::exchange(closed_, true)) return;
    error_code ignored;
    input_.close(ignored);
    output_.close(ignored);
  }

 private:
  void flush() {
    if (closed_ || queued_.empty() || !sending_.empty()) return;
    std::swap(queued_, sending_);
    asio::async_write(input_, asio::buffer(sending_),
                      [self = shared_from_this()](const error_code& error, std::size_t) {
                        self->sending_.clear();
                        if (!error) self->flush();
                      });
  }

  void read() {
    // With two buffers Asio calls readv(). In virtual time that needs no stop, unlike glibc's
    // read().
    const std::array<asio::mutable_buffer, 2> halves{asio::buffer(chunk_.data(), chunk_.size() / 2),
                                                     asio::buffer(chunk_) + chunk_.size() / 2};
    output_.async_read_some(halves,
                            [self = shared_from_this()](const error_code& error, std::size_t size) {
                              if (self->closed_) return;
                              if (error) return self->end();
                              self->take({self->chunk_.data(), size});
                              if (!self->closed_) self->read();
                            });
  }

  void take(std::string_view bytes) {
    for (std::size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos;) {
      const std::string line = std::exchange(unread_, {}).append(bytes.substr(0, end));
      bytes.remove_prefix(end + 1);
      if (!line.empty()) said_(line);
      if (closed_) return;
    }
    unread_.append(bytes);
  }

  void end() {
    if (!unread_.empty()) said_(std::exchange(unread_, {}));
    if (closed_) return;
    close();
    left_();
  }

  asio::posix::stream_descriptor input_;
  asio::posix::stream_descriptor output_;
  bool closed_ = false;
  Said said_;
  std::function<void()> left_;
  std::array<char, 1 << 16> chunk_{};
  std::string unread_;  // of a line that has not ended yet
  std::string queued_;
  std::string sending_;  // not empty: a write is under way
};

// A write to a node that has just ended must not end us.
NodeLinks::NodeLinks(local::StreamPower& streams, asio::any_io_executor executor, Listener listener)
    : streams_(streams),
      executor_(std::move(executor)),
      listener_(std::move(listener)),
      on_broken_pipe_(std::signal(SIGPIPE, SIG_IGN)) {
  streams_.pipe_streams([this](NodeId node, FileDescriptor input, FileDescriptor output) {
    connect(node, std::move(input), std::move(output));
  });
}

NodeLinks::~NodeLinks() {
  streams_.pipe_streams(nullptr);
  for (const auto& [node, link] : links_) link->close();
  std::signal(SIGPIPE, on_broken_pipe_);
}

// A link that is closed calls nothing any more.
void NodeLinks::connect(NodeId node, FileDescriptor input, FileDescriptor output) {
  if (const auto old = links_.find(node); old != links_.end()) {
    old->second->close();
    listener_.left(node);
  }
  const auto link = std::make_shared<Link>(executor_, std::move(input), std::move(output));
  links_[node] = link;
  link->start([this, node](std::string_view line) { listener_.said(node, line); },
              [this, node] {
                links_.erase(node);
                listener_.left(node);
              });
  listener_.joined(node);
}

void NodeLinks::send(NodeId node, std::string_view line) {
  if (const auto found = links_.find(node); found != links_.end()) found->second->send(line);
}

}  // namespace faultline::maelstrom
