#include "harness/core/tools/deadline_watch.hpp"

#include <boost/asio/execution_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <optional>

namespace faultline {

class DeadlineWatch::Queue final : public boost::asio::execution_context::service {
 public:
  using Key = std::pair<Deadline, std::uint64_t>;
  static inline boost::asio::execution_context::id id;

  explicit Queue(boost::asio::execution_context& context) : service(context) {}

  static Queue& of(const boost::asio::any_io_executor& executor) {
    auto& context = boost::asio::query(executor, boost::asio::execution::context);
    Queue& queue = boost::asio::use_service<Queue>(context);
    if (!queue.timer_) queue.timer_.emplace(executor);
    return queue;
  }

  Key add(Deadline deadline, std::function<void()> ring) {
    const Key key(deadline, ++count_);
    rings_.emplace(key, std::move(ring));
    if (deadline < armed_for_) arm();
    return key;
  }

  // A timer that waits would keep the loop from ending.
  void remove(const Key& key) {
    if (rings_.erase(key) == 0 || !rings_.empty() || !timer_) return;
    timer_->cancel();
    armed_for_ = Deadline::max();
  }

  void ring_due() {
    if (rings_.empty()) return;
    const Deadline now = std::chrono::steady_clock::now();
    while (!rings_.empty() && rings_.begin()->first.first <= now)
      rings_.extract(rings_.begin()).mapped()();
  }

 private:
  void shutdown() override { timer_.reset(); }

  void arm() {
    armed_for_ = rings_.begin()->first.first;
    timer_->expires_at(armed_for_);
    timer_->async_wait([this](const boost::system::error_code& error) {
      if (error) return;
      ring_due();
      armed_for_ = Deadline::max();
      if (!rings_.empty()) arm();
    });
  }

  std::optional<boost::asio::steady_timer> timer_;
  std::map<Key, std::function<void()>> rings_;
  Deadline armed_for_ = Deadline::max();
  std::uint64_t count_ = 0;
};

DeadlineWatch::DeadlineWatch(const boost::asio::any_io_executor& executor, Deadline deadline,
                             std::function<void()> ring)
    : queue_(Queue::of(executor)), key_(queue_.add(deadline, std::move(ring))) {}

DeadlineWatch::~DeadlineWatch() {
  queue_.remove(key_);
}

void DeadlineWatch::ring_due(const boost::asio::any_io_executor& executor) {
  Queue::of(executor).ring_due();
}

}  // namespace faultline
