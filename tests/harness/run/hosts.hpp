// A cluster for the tests of what the controller watches: three hosts in virtual time, whose
// programs end when a test says so, and a target that says what the test wants.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/target.hpp"
#include "harness/environments/sim/sim_environment.hpp"
#include "targets/engine/readiness_by.hpp"
#include "tests/noop.hpp"

namespace faultline::watched {

class Hosts final : public Environment, private LaunchingPower, private ProcessPower {
 public:
  std::vector<std::string> deaths{"", "", ""};
  bool die_again = false;  // in the same way, as soon as they are started

  int size() const override { return inner_.size(); }
  Clock& clock() override { return inner_.clock(); }
  Powers powers() override { return {nullptr, this, nullptr, nullptr, this}; }
  void run(Task<> main) override { inner_.run(std::move(main)); }
  std::vector<std::string> node_log(NodeId) override { return {}; }

 private:
  Result<void> launch(NodeId, std::vector<std::string>) override { return {}; }
  std::string death(NodeId node) override { return deaths[static_cast<std::size_t>(node)]; }
  bool start(NodeId node) override {
    std::string& death = deaths[static_cast<std::size_t>(node)];
    if (death.empty()) return false;
    if (!die_again) death.clear();
    return true;
  }
  bool kill(NodeId) override { return false; }
  bool pause(NodeId) override { return false; }
  bool resume(NodeId) override { return false; }
  std::string address(NodeId) const override { return "127.0.0.1"; }
  std::string directory(NodeId) const override { return "/nowhere"; }
  Result<int> open_socket() override { return Error{"there is no network"}; }

  sim::SimEnvironment inner_{3, {}, Rng(1)};
};

class LedTarget final : public Target {
 public:
  std::function<std::optional<Leader>(Time)> leader_at = [](Time) { return std::nullopt; };
  std::function<std::string(NodeId, Time)> why_not_ready;  // null: nodes cannot be asked
  std::vector<ReportedTerm> terms;
  bool restarts = false;

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment& environment) override {
    co_return leader_at(environment.clock().now());
  }
  std::vector<ReportedTerm> take_terms() override { return std::exchange(terms, {}); }
  bool restarts_nodes() const override { return restarts; }
  std::unique_ptr<ReadinessPower> readiness(Environment& environment) override {
    if (!why_not_ready) return nullptr;
    return readiness_by([&](NodeId node) { return ask(node, environment.clock().now()); },
                        60 * kSecond);
  }

 private:
  Task<std::string> ask(NodeId node, Time now) const { co_return why_not_ready(node, now); }
};

}  // namespace faultline::watched
