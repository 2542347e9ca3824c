#include "harness/environments/ssh/connection_worker.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <iterator>
#include <optional>

namespace faultline::ssh {
namespace {

using local::FileDescriptor;

constexpr int kIdleMs = 1'000;            // at most, until it looks around again
constexpr int kRetryMs = 300;             // after an attempt to connect that failed
constexpr int kRefusedMs = 50;            // until a command that was refused is asked for again,
constexpr int kMostRefusals = 40;         // so often in a row, unless others take its room
constexpr std::size_t kMostChannels = 8;  // sshd allows 10 by default

Failure lost_connection() {
  return {Failure::Cause::connection_lost, "the connection was lost"};
}

}  // namespace

ConnectionWorker::ConnectionWorker(asio::io_context& loop, Login login)
    : login(std::move(login)),
      loop_(loop),
      alive_(std::make_shared<bool>(true)),
      wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      thread_([this] { work(); }) {}

ConnectionWorker::~ConnectionWorker() {
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
  }
  shut_socket();
  wake();
  thread_.join();
}

void ConnectionWorker::work() {
  sigset_t broken_pipe;  // which libssh does not keep away
  ::sigemptyset(&broken_pipe);
  ::sigaddset(&broken_pipe, SIGPIPE);
  ::pthread_sigmask(SIG_BLOCK, &broken_pipe, nullptr);
  while (!is_over()) {
    take_orders();
    if (session_ == nullptr && waiting_.empty()) {
      wait(kIdleMs);
    } else if (session_ == nullptr) {
      if (!connect()) wait(kRetryMs);
    } else {
      step();
    }
  }
  lose(Error{"the connection was closed"});
}

// Also forgets those that nobody waits for any more.
void ConnectionWorker::take_orders() {
  {
    const std::lock_guard lock(mutex_);
    std::ranges::move(orders_, std::back_inserter(waiting_));
    orders_.clear();
  }
  for (std::size_t i = 0; i < waiting_.size();) {
    if (!waiting_[i]->is_dropped()) {
      ++i;
      continue;
    }
    let_go(std::move(waiting_[i]));
    waiting_.erase(waiting_.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

void ConnectionWorker::wait(int milliseconds) {
  pollfd wanted{wake_.get(), POLLIN, 0};
  ::poll(&wanted, 1, milliseconds);
  clear_wake();
}

void ConnectionWorker::clear_wake() {
  std::uint64_t count = 0;
  [[maybe_unused]] const ssize_t size = ::read(wake_.get(), &count, sizeof count);
  ++wakes_;
}

bool ConnectionWorker::connect() {
  Opening opening = open_session(login, [this](int socket) {
    const std::lock_guard lock(mutex_);
    socket_ = FileDescriptor(::fcntl(socket, F_DUPFD_CLOEXEC, 0));
    if (is_over_) ::shutdown(socket, SHUT_RDWR);
  });
  {
    const std::lock_guard lock(mutex_);
    fault_ = opening.fault;
    if (opening.session == nullptr) socket_.close();
  }
  if (opening.session == nullptr) {
    if (!opening.is_lasting) return false;
    for (auto& order : std::exchange(waiting_, {})) end(std::move(order), Error{opening.fault});
    return false;
  }
  session_ = std::move(opening.session);
  ::ssh_set_blocking(session_.get(), 0);
  ::ssh_set_counters(session_.get(), nullptr, &traffic_);
  event_.reset(::ssh_event_new());
  ::ssh_event_add_session(event_.get(), session_.get());
  // libssh looks at this whenever it waits for anything.
  const auto woken = [](socket_t, int, void* self) {
    static_cast<ConnectionWorker*>(self)->clear_wake();
    return 0;
  };
  ::ssh_event_add_fd(event_.get(), wake_.get(), POLLIN, woken, this);
  return true;
}

void ConnectionWorker::lose(const Failure& why) {
  Orders lost;
  if (upload_ != nullptr) lost.push_back(upload_->order());
  for (const auto& channel : channels_) lost.push_back(channel->order());
  upload_.reset();
  channels_.clear();
  for (auto& order : lost) end(std::move(order), why);
  if (session_ != nullptr) ::ssh_event_remove_session(event_.get(), session_.get());
  event_.reset();
  session_.reset();
  const std::lock_guard lock(mutex_);
  socket_.close();
}

Channel::Told ConnectionWorker::told(const std::shared_ptr<Order>& order) {
  const std::weak_ptr<Order> weak = order;
  return {[this, weak](std::string_view bytes) {
            tell(weak.lock(),
                 [text = std::string(bytes)](const OrderEvents& events) { events.output(text); });
          },
          [this, weak](std::string_view bytes) {
            tell(weak.lock(),
                 [text = std::string(bytes)](const OrderEvents& events) { events.errors(text); });
          }};
}

void ConnectionWorker::begin_orders() {
  Orders later;
  for (auto& order : std::exchange(waiting_, {})) {
    if (order->command.empty() && upload_ == nullptr) {
      upload_ = std::make_unique<Upload>(session_.get(), std::move(order));
    } else if (!order->command.empty() && channels_.size() < kMostChannels) {
      Channel::Told events = told(order);
      channels_.push_back(
          std::make_unique<Channel>(session_.get(), std::move(order), std::move(events)));
    } else {
      later.push_back(std::move(order));
    }
  }
  waiting_ = std::move(later);
}

// False: there is none.
bool ConnectionWorker::step_upload() {
  if (upload_ == nullptr) return false;
  ::ssh_set_blocking(session_.get(), 1);
  std::optional<Result<int>> ended = upload_->step();
  if (!ended && !upload_->order()->is_dropped()) {
    ::ssh_set_blocking(session_.get(), 0);
    return true;
  }
  std::shared_ptr<Order> order = upload_->order();
  upload_.reset();
  ::ssh_set_blocking(session_.get(), 0);
  if (ended) {
    end(std::move(order), std::move(*ended));
  } else {
    let_go(std::move(order));
  }
  return true;
}

// Goes on with each command. True: one has ended, so another may begin.
bool ConnectionWorker::step_channels() {
  const std::size_t before = channels_.size();
  if (!std::ranges::all_of(channels_, &Channel::was_refused)) refusals_ = 0;
  for (auto& channel : channels_) {
    std::optional<RemoteResult<int>> ended = channel->step();
    std::shared_ptr<Order> order = channel->order();
    const bool is_connected = ::ssh_is_connected(session_.get()) != 0;
    if (order->is_dropped()) {
      channel.reset();
      let_go(std::move(order));
    } else if (ended && !*ended && is_connected && channel->was_refused() &&
               refusals_++ < kMostRefusals) {
      channel.reset();
      waiting_.push_back(std::move(order));
      ask_again_ = SteadyClock::now() + std::chrono::milliseconds(kRefusedMs);
    } else if (ended) {
      channel.reset();
      end(std::move(order), is_connected || *ended ? std::move(*ended) : lost_connection());
    }
  }
  std::erase(channels_, nullptr);
  return channels_.size() < before;
}

void ConnectionWorker::step() {
  if (SteadyClock::now() >= ask_again_) begin_orders();
  const auto news = [this] { return traffic_.in_packets + wakes_; };
  const std::uint64_t before = news();
  const bool uploads = step_upload();
  const bool has_room = step_channels();
  if (::ssh_is_connected(session_.get()) == 0) return lose(lost_connection());
  int wait_ms = waiting_.empty() ? kIdleMs : kRefusedMs;
  // While one command was looked at, something may have come for those before it.
  if (uploads || has_room || news() != before) wait_ms = 0;
  if (::ssh_event_dopoll(event_.get(), wait_ms) == SSH_ERROR) lose(lost_connection());
}

}  // namespace faultline::ssh
