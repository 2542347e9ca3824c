// ConnectionWorker: the thread of a connection, which alone speaks to libssh. What it is told comes
// from the event loop, and what it reports goes there.
#pragma once

#include <libssh/libssh.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <chrono>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/ssh/channel.hpp"
#include "harness/environments/ssh/login.hpp"
#include "harness/environments/ssh/order.hpp"
#include "harness/environments/ssh/session.hpp"
#include "harness/environments/ssh/upload.hpp"

namespace faultline::ssh {

class ConnectionWorker {
 public:
  ConnectionWorker(asio::io_context& loop, Login login);
  ~ConnectionWorker();

  void add(std::shared_ptr<Order> order) {
    {
      const std::lock_guard lock(mutex_);
      orders_.push_back(std::move(order));
    }
    wake();
  }

  std::string fault() const {
    const std::lock_guard lock(mutex_);
    return fault_;
  }

  // Whatever the thread waits for, it learns that it waits in vain.
  void shut_socket() {
    const std::lock_guard lock(mutex_);
    if (socket_.is_open()) ::shutdown(socket_.get(), SHUT_RDWR);
  }

  void wake() const {
    const std::uint64_t one = 1;
    [[maybe_unused]] const ssize_t written = ::write(wake_.get(), &one, sizeof one);
  }

  const Login login;

 private:
  struct FreeEvent {
    void operator()(ssh_event event) const { ::ssh_event_free(event); }
  };
  using Orders = std::deque<std::shared_ptr<Order>>;
  using SteadyClock = std::chrono::steady_clock;

  bool is_over() const {
    const std::lock_guard lock(mutex_);
    return is_over_;
  }

  void work();
  void take_orders();
  bool connect();
  void lose(const Failure& why);
  void step();
  bool step_channels();
  void begin_orders();
  bool step_upload();
  void wait(int milliseconds);
  void clear_wake();

  // All that an order refers to belongs to the loop's thread: there it is let go, too.
  template <class Report>
  void tell(std::shared_ptr<Order> order, Report report) {
    asio::post(loop_, [alive = std::weak_ptr(alive_), order = std::move(order),
                       report = std::move(report)] {
      if (!alive.expired() && !order->is_dropped()) report(order->events);
    });
  }
  void end(std::shared_ptr<Order> order, RemoteResult<int> how) {
    tell(std::move(order),
         [how = std::move(how)](const OrderEvents& events) { events.ended(how); });
  }
  void let_go(std::shared_ptr<Order> order) {
    tell(std::move(order), [](const OrderEvents&) {});
  }
  Channel::Told told(const std::shared_ptr<Order>& order);

  asio::io_context& loop_;
  const std::shared_ptr<bool> alive_;
  const local::FileDescriptor wake_;

  mutable std::mutex mutex_;  // for these:
  Orders orders_;             // not seen by the thread yet
  std::string fault_;
  local::FileDescriptor socket_;  // a second descriptor of the session's
  bool is_over_ = false;

  // The thread's alone:
  Orders waiting_;
  ssh_counter_struct traffic_{};
  std::uint64_t wakes_ = 0;
  Session session_;
  std::unique_ptr<ssh_event_struct, FreeEvent> event_;
  std::vector<std::unique_ptr<Channel>> channels_;
  std::unique_ptr<Upload> upload_;
  int refusals_ = 0;                   // in a row, while no command ran
  SteadyClock::time_point ask_again_;  // after a refusal no command begins before this
  std::thread thread_;                 // last: it uses all of the above
};

}  // namespace faultline::ssh
