// Connection: one SSH connection to a machine, on which any number of commands run at a time; made
// when there is something to do, and made anew when it is lost.
//
// A thread of its own speaks to libssh, whose handshakes and file transfers block; everything here
// is called on the event loop, and so is whatever the connection reports.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/environments/ssh/login.hpp"
#include "harness/environments/ssh/order.hpp"

namespace faultline::ssh {

class ConnectionWorker;

class Connection {
 public:
  Connection(asio::io_context& loop, Clock& clock, Login login);  // which outlive it
  ~Connection();  // nothing more is reported; commands that run are dropped
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // As long as there is no connection, it waits for one, unless it is clear that there will be
  // none. A command that was under way when the connection was lost ends with an error: whether it
  // was carried out is not known.
  void carry_out(std::shared_ptr<Order> order);
  void drop(Order& order);  // its command is killed, as Channel does; nothing more is told of it
  void add_input(Order& order, std::string_view bytes);
  void end_input(Order& order);

  // A command that gets `input` and ends, or is given up after `timeout`. Error: the reason,
  // without the name of the machine; a status other than 0 is none.
  Task<Result<Finished>> run(std::vector<std::string> argv, Duration timeout,
                             std::string input = {});
  // A file of this machine, to `path` there, with the mode.
  Task<Result<void>> put(std::string file, std::string path, int mode, Duration timeout);

  std::weak_ptr<const void> life() const { return alive_; }  // expires with it
  // Why there is no connection; empty if there is one, or none was needed yet.
  std::string fault() const;
  // It is taken to be dead, as when the machine keeps silent.
  void give_up();

 private:
  using MakeOrder = std::function<std::shared_ptr<Order>(OrderEvents events)>;

  Task<Result<Finished>> finish(MakeOrder make, Duration timeout);

  Clock& clock_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  std::unique_ptr<ConnectionWorker> worker_;
};

}  // namespace faultline::ssh
