// Order: what a connection is to do for somebody on the event loop, and how that hears of it.
// Shared by the loop's thread and the connection's.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "harness/environments/ssh/failure.hpp"

namespace faultline::ssh {

// All are called on the event loop, `ended` last and once.
struct OrderEvents {
  std::function<void(std::string_view bytes)> output = [](std::string_view) {};
  std::function<void(std::string_view bytes)> errors = [](std::string_view) {};
  // The exit status, or 128 and more if a signal ended it. Error: it did not run, or nobody knows
  // how it ended.
  std::function<void(RemoteResult<int> status)> ended = [](const RemoteResult<int>&) {};
};

class Order {
 public:
  // A command for the login shell.
  Order(std::string command, OrderEvents events)
      : command(std::move(command)), events(std::move(events)) {}
  // A file of this machine, to be put there, with that mode.
  Order(std::string file, std::string path, int mode, OrderEvents events)
      : file(std::move(file)), path(std::move(path)), mode(mode), events(std::move(events)) {}

  const std::string command;  // empty: a file
  const std::string file;
  const std::string path;
  const int mode = 0;
  const OrderEvents events;  // for the event loop alone

  // The rest: any thread.
  void add_input(std::string_view bytes) {
    const std::lock_guard lock(mutex_);
    input_ += bytes;
  }
  void end_input() {
    const std::lock_guard lock(mutex_);
    input_ends_ = true;
  }
  // Nobody wants to hear of it any more; a command that runs is killed.
  void drop() {
    const std::lock_guard lock(mutex_);
    is_dropped_ = true;
  }
  bool is_dropped() const {
    const std::lock_guard lock(mutex_);
    return is_dropped_;
  }
  std::size_t unsent() const {
    const std::lock_guard lock(mutex_);
    return input_.size();
  }
  // Hands `send` what is to be sent; it returns how much of that it took. True: that was the last.
  template <class Send>
  bool send_input(const Send& send) {
    const std::lock_guard lock(mutex_);
    if (!input_.empty()) input_.erase(0, send(std::string_view(input_)));
    return input_ends_ && input_.empty();
  }

 private:
  mutable std::mutex mutex_;
  std::string input_;
  bool input_ends_ = false;
  bool is_dropped_ = false;
};

}  // namespace faultline::ssh
