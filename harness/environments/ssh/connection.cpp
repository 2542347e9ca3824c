#include "harness/environments/ssh/connection.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>

#include "harness/environments/ssh/connection_worker.hpp"
#include "harness/environments/ssh/remote_words.hpp"

namespace faultline::ssh {
namespace {

// Makes libssh 0.11 and newer carry out a ProxyJump of ~/.ssh/config by the program ssh, as older
// versions always do: it then becomes a proxy command, which a session can be asked for. Sets the
// variable once, before the first connection's thread has anything to do that reads it.
void leave_jumps_to_ssh() {
  [[maybe_unused]] static const int set = ::setenv("OPENSSH_PROXYJUMP", "1", 1);
}

}  // namespace

Connection::Connection(asio::io_context& loop, Clock& clock, Login login)
    : clock_(clock), worker_(std::make_unique<ConnectionWorker>(loop, std::move(login))) {
  leave_jumps_to_ssh();
}

Connection::~Connection() = default;

std::string Connection::fault() const {
  return worker_->fault();
}

void Connection::give_up() {
  worker_->shut_socket();
}

void Connection::carry_out(std::shared_ptr<Order> order) {
  worker_->add(std::move(order));
}

void Connection::drop(Order& order) {
  order.drop();
  worker_->wake();
}

void Connection::add_input(Order& order, std::string_view bytes) {
  order.add_input(bytes);
  worker_->wake();
}

void Connection::end_input(Order& order) {
  order.end_input();
  worker_->wake();
}

Task<Result<Finished>> Connection::finish(MakeOrder make, Duration timeout) {
  struct Waiting {
    std::function<void(Result<Finished>)> resume;  // empty: it was told
    Finished finished;
  };
  auto start = [this, make = std::move(make),
                timeout](std::function<void(Result<Finished>)> resume) {
    const auto waiting = std::make_shared<Waiting>(Waiting{std::move(resume), {}});
    const auto tell = [waiting](Result<Finished> result) {
      if (const auto told = std::exchange(waiting->resume, nullptr)) told(std::move(result));
    };
    const std::shared_ptr<Order> order =
        make({[waiting](std::string_view bytes) { waiting->finished.output += bytes; },
              [waiting](std::string_view bytes) { waiting->finished.errors += bytes; },
              [waiting, tell](const Result<int>& status) {
                if (!status) return tell(status.error());
                waiting->finished.status = *status;
                tell(std::move(waiting->finished));
              }});
    carry_out(order);
    clock_.call_at(clock_.now() + timeout, [this, alive = std::weak_ptr(alive_), order, waiting,
                                            tell, timeout] {
      if (alive.expired() || !waiting->resume) return;
      drop(*order);
      const std::string why = fault();
      tell(
          Error{why.empty() ? fmt::format("no answer within {:.3g} s", to_seconds(timeout)) : why});
    });
  };
  Result<Finished> result = co_await suspend<Result<Finished>>(std::move(start));
  co_return result;
}

Task<Result<Finished>> Connection::run(std::vector<std::string> argv, Duration timeout,
                                       std::string input) {
  auto make = [command = command_for(argv), input = std::move(input)](OrderEvents events) {
    auto order = std::make_shared<Order>(command, std::move(events));
    order->add_input(input);
    order->end_input();
    return order;
  };
  Result<Finished> finished = co_await finish(std::move(make), timeout);
  co_return finished;
}

Task<Result<void>> Connection::put(std::string file, std::string path, int mode, Duration timeout) {
  auto make = [file = std::move(file), path = std::move(path), mode](OrderEvents events) {
    return std::make_shared<Order>(file, path, mode, std::move(events));
  };
  const Result<Finished> finished = co_await finish(std::move(make), timeout);
  Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
  if (!finished) done = finished.error();
  co_return done;
}

}  // namespace faultline::ssh
