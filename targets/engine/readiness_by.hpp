// Makes a target's ReadinessPower of a function. On the event loop.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "harness/core/target.hpp"

namespace faultline {

// `ask` returns the task of a coroutine, and is no coroutine itself.
inline std::unique_ptr<ReadinessPower> readiness_by(std::function<Task<std::string>(NodeId)> ask,
                                                    Duration start_timeout) {
  struct Asking final : ReadinessPower {
    std::function<Task<std::string>(NodeId)> ask;
    Duration timeout = 0;

    Task<std::string> why_not_ready(NodeId node) override { return ask(node); }
    Duration start_timeout() const override { return timeout; }
  };
  auto power = std::make_unique<Asking>();
  power->ask = std::move(ask);
  power->timeout = start_timeout;
  return power;
}

}  // namespace faultline
