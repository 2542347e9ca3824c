#include "harness/scenario/scripted_run.hpp"

#include "harness/core/errors.hpp"
#include "harness/scenario/player/player.hpp"
#include "harness/scenario/scenario_reader.hpp"

namespace faultline::scenario {
namespace {

class ScriptedRun final : public Director {
 public:
  explicit ScriptedRun(DirectorSetup setup) : setup_(std::move(setup)) {}

  Gen main_phase() override {
    stage_.start(player_.play(scenario_, rng_for(setup_.plan, "scenario")));
    const auto ask = [this](const Context& context) {
      Next step = stage_.next(context);
      if (step.kind != Next::Kind::pending) return step;
      Next other = load_.in_background(context);
      other.wake = std::min(other.wake, step.wake);
      return other;
    };
    return stateful(ask, std::bind_front(&Load::see, &load_));
  }
  void see(const Op& op) override {
    stage_.see(op);
    player_.see(op);
  }

 private:
  const DirectorSetup setup_;
  const Scenario scenario_ = require<UsageError>(read_scenario(setup_.plan.scenario));
  Stage stage_{setup_, setup_.parts.environment->clock()};
  Load load_{setup_.plan, setup_.parts};
  Player player_{setup_, stage_, setup_.plan.time_limit, &load_};
};

}  // namespace

std::unique_ptr<Director> make_scripted_run(const DirectorSetup& setup) {
  return std::make_unique<ScriptedRun>(setup);
}

}  // namespace faultline::scenario
