#include "harness/environments/ssh/channel.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <utility>

#include "harness/environments/ssh/session.hpp"

namespace faultline::ssh {
namespace {

// By the names of RFC 4254.
constexpr std::pair<std::string_view, int> kSignals[] = {
    {"ABRT", SIGABRT}, {"ALRM", SIGALRM}, {"FPE", SIGFPE},   {"HUP", SIGHUP},   {"ILL", SIGILL},
    {"INT", SIGINT},   {"KILL", SIGKILL}, {"PIPE", SIGPIPE}, {"QUIT", SIGQUIT}, {"SEGV", SIGSEGV},
    {"TERM", SIGTERM}, {"USR1", SIGUSR1}, {"USR2", SIGUSR2}};

}  // namespace

Channel::Channel(ssh_session session, std::shared_ptr<Order> order, Told told)
    : session_(session),
      order_(std::move(order)),
      told_(std::move(told)),
      channel_(::ssh_channel_new(session)) {
  callbacks_.userdata = this;
  callbacks_.channel_exit_status_function = on_status;
  callbacks_.channel_exit_signal_function = on_signal;
  ssh_callbacks_init(&callbacks_);
  ::ssh_set_channel_callbacks(channel_, &callbacks_);
}

Channel::~Channel() {
  ::ssh_remove_channel_callbacks(channel_, &callbacks_);
  if (state_ == State::running && !status_ && ::ssh_is_connected(session_) != 0) {
    ::ssh_channel_request_send_signal(channel_, "KILL");
  }
  ::ssh_channel_free(channel_);
}

void Channel::on_status(ssh_session, ssh_channel, int status, void* self) {
  static_cast<Channel*>(self)->status_ = status;
}

void Channel::on_signal(ssh_session, ssh_channel, const char* signal, int, const char*, const char*,
                        void* self) {
  const auto known = std::ranges::find(kSignals, std::string_view(signal),
                                       &std::pair<std::string_view, int>::first);
  static_cast<Channel*>(self)->status_ = 128 + (known == std::end(kSignals) ? 0 : known->second);
}

std::optional<RemoteResult<int>> Channel::begin() {
  if (state_ == State::opening) {
    const int opened = ::ssh_channel_open_session(channel_);
    if (opened == SSH_ERROR) {
      return Error{fmt::format("it accepts no command: {}", fault_of(session_))};
    }
    if (opened == SSH_OK) state_ = State::asking;
  }
  if (state_ == State::asking) {
    const int asked = ::ssh_channel_request_exec(channel_, order_->command.c_str());
    if (asked == SSH_ERROR) {
      return Error{fmt::format("it does not run the command: {}", fault_of(session_))};
    }
    if (asked == SSH_OK) state_ = State::running;
  }
  return std::nullopt;
}

std::optional<RemoteResult<int>> Channel::step() {
  if (auto failed = begin()) return failed;
  if (state_ != State::running) return std::nullopt;
  send();
  while (take(false) || take(true)) {
  }
  if (::ssh_channel_is_closed(channel_) == 0) return std::nullopt;
  while (take(false) || take(true)) {
  }
  if (!status_) {
    return Failure(Failure::Cause::connection_lost,
                   "the connection was lost before the command had ended");
  }
  return RemoteResult<int>(*status_);
}

void Channel::send() {
  if (input_ended_ || ::ssh_channel_is_open(channel_) == 0) return;
  const bool was_last = order_->send_input([this](std::string_view bytes) -> std::size_t {
    const std::size_t room = ::ssh_channel_window_size(channel_);
    const auto size = static_cast<std::uint32_t>(std::min(bytes.size(), room));
    const int sent = size == 0 ? 0 : ::ssh_channel_write(channel_, bytes.data(), size);
    return sent < 0 ? bytes.size() : static_cast<std::size_t>(sent);  // nobody reads it any more
  });
  if (!was_last) return;
  ::ssh_channel_send_eof(channel_);
  input_ended_ = true;
}

bool Channel::take(bool errors) {
  std::array<char, 1 << 15> bytes{};
  const int size =
      ::ssh_channel_read_nonblocking(channel_, bytes.data(), bytes.size(), errors ? 1 : 0);
  if (size <= 0) return false;
  (errors ? told_.errors : told_.output)({bytes.data(), static_cast<std::size_t>(size)});
  return true;
}

}  // namespace faultline::ssh
