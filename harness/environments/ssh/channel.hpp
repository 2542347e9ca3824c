// Channel: one command under way on a session that does not block. For the connection's thread.
#pragma once

#include <libssh/callbacks.h>
#include <libssh/libssh.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "harness/environments/ssh/order.hpp"

namespace faultline::ssh {

class Channel {
 public:
  // What came of the command, to be told to whoever gave the order.
  struct Told {
    std::function<void(std::string_view bytes)> output;
    std::function<void(std::string_view bytes)> errors;
  };

  // `session` outlives it.
  Channel(ssh_session session, std::shared_ptr<Order> order, Told told);
  ~Channel();  // a command that still runs is killed, if sshd can do that: not for root
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  // Goes on as far as it can without waiting. Its end, if that has come.
  std::optional<RemoteResult<int>> step();
  const std::shared_ptr<Order>& order() const { return order_; }
  // The machine has too many commands under way already; this one may be asked for again.
  bool was_refused() const { return state_ == State::opening; }

 private:
  enum class State { opening, asking, running };

  std::optional<RemoteResult<int>> begin();
  void send();
  bool take(bool errors);  // false: there was nothing

  static void on_status(ssh_session session, ssh_channel channel, int status, void* self);
  static void on_signal(ssh_session session, ssh_channel channel, const char* signal, int core,
                        const char* text, const char* language, void* self);

  ssh_session session_;
  std::shared_ptr<Order> order_;
  Told told_;
  ssh_channel_callbacks_struct callbacks_{};
  ssh_channel channel_;
  State state_ = State::opening;
  bool input_ended_ = false;
  std::optional<int> status_;
};

}  // namespace faultline::ssh
