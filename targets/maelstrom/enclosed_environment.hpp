// EnclosedEnvironment: an environment whose nodes talk over a network of the target's own. Faults
// of links strike that one, and the run's directory gets what there is to tell of its messages. All
// else is the environment's.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/environment.hpp"
#include "targets/maelstrom/network.hpp"

namespace faultline::maelstrom {

class EnclosedEnvironment final : public Environment {
 public:
  EnclosedEnvironment(std::unique_ptr<Environment> environment, std::shared_ptr<Network> network)
      : environment_(std::move(environment)), network_(std::move(network)) {}

  int size() const override { return environment_->size(); }
  Clock& clock() override { return environment_->clock(); }
  Powers powers() override;
  Result<void> prepare(const std::string& directory) override;
  Task<Result<void>> settled() override { return environment_->settled(); }
  std::vector<BrokenPromise> take_broken_promises() override {
    return environment_->take_broken_promises();
  }
  std::map<NodeId, std::uint64_t> take_lost_writes() override {
    return environment_->take_lost_writes();
  }
  bool hears_logs() const override { return environment_->hears_logs(); }
  std::vector<LogLine> take_log_lines() override { return environment_->take_log_lines(); }
  std::optional<Duration> take_processor_waits() override {
    return environment_->take_processor_waits();
  }
  void reseed(std::uint64_t seed) override;
  void run(Task<> main) override;
  std::vector<std::string> node_log(NodeId node) override { return environment_->node_log(node); }

 private:
  // The network has callbacks in the environment's clock: it goes first.
  const std::unique_ptr<Environment> environment_;
  const std::shared_ptr<Network> network_;
};

}  // namespace faultline::maelstrom
