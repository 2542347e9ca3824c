// ExplainingNemesis: wraps the nemesis of a run that follows a schedule. On the run's event loop.
#pragma once

#include <fmt/format.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/nemesis.hpp"

namespace faultline {

// Turns an error of the nemesis into one that names the operation of the schedule, which may have
// been written by hand.
class ExplainingNemesis final : public Nemesis {
 public:
  explicit ExplainingNemesis(std::unique_ptr<Nemesis> nemesis) : nemesis_(std::move(nemesis)) {}

  std::vector<Symbol> functions() const override { return nemesis_->functions(); }
  std::string objection(const Op& op) const override { return nemesis_->objection(op); }
  std::optional<Op> propose(Rng& rng) const override { return nemesis_->propose(rng); }
  std::vector<Op> healing() const override { return nemesis_->healing(); }

  Task<Op> invoke(Op op) override {
    std::string reason;
    try {
      Op done = co_await nemesis_->invoke(op);
      co_return done;
    } catch (const EnvironmentLost&) {
      throw;
    } catch (const std::exception& e) {
      reason = e.what();
    }
    throw UsageError(fmt::format("schedule: [{}] cannot be done: {}", to_string(op), reason));
  }

 private:
  std::unique_ptr<Nemesis> nemesis_;
};

}  // namespace faultline
