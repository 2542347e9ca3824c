// DeadlineWatch: calls a function if it still exists at a deadline. On one event loop.
//
// Asio's timers of the same moment ring in an order that depends on all its other timers. A run
// from a seed has timers that the run from its schedule lacks, so two connections that time out
// together would be closed in different orders. These watches ring in the order in which they were
// made.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <utility>

namespace faultline {

class DeadlineWatch {
 public:
  using Deadline = std::chrono::steady_clock::time_point;

  DeadlineWatch(const boost::asio::any_io_executor& executor, Deadline deadline,
                std::function<void()> ring);
  DeadlineWatch(DeadlineWatch&&) = delete;
  ~DeadlineWatch();

  // Rings those that are due. Any other timer calls this first, so that they come before it.
  static void ring_due(const boost::asio::any_io_executor& executor);

 private:
  class Queue;

  Queue& queue_;
  const std::pair<Deadline, std::uint64_t> key_;
};

}  // namespace faultline
