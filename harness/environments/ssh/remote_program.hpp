// RemoteProgram: a program that runs on a node's machine beside the node's own. On the event loop.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/ssh/connection.hpp"

namespace faultline::ssh {

class RemoteProgram final : public RunningProgram {
 public:
  using Log = std::function<void(std::string_view line)>;

  // Error: there are no pipes left.
  static Result<std::unique_ptr<RunningProgram>> start(Connection& connection,
                                                       const std::vector<std::string>& argv,
                                                       Log log);
  ~RemoteProgram() override;  // perhaps after the connection's

  bool send(std::string_view bytes) override;
  bool has_read() const override;
  void close_input() override;
  int output() const override;
  std::optional<End> ended() override;
  void note(std::string_view line) override;

 private:
  struct State;
  RemoteProgram(Connection& connection, std::shared_ptr<Order> order, std::shared_ptr<State> state);

  Connection& connection_;
  const std::weak_ptr<const void> connection_life_;
  std::shared_ptr<Order> order_;
  std::shared_ptr<State> state_;
};

}  // namespace faultline::ssh
