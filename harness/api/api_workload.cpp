#include "harness/api/api_workload.hpp"

#include <atomic>

#include "harness/api/answer_check.hpp"
#include "harness/api/draw/call_mix.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/generators/generators.hpp"

namespace faultline::api {
namespace {

// The mix is too large to be copied for each event. Only events change it, and those are never
// taken back, so asking twice still gives the same result.
class MixedCalls final : public Generator {
 public:
  explicit MixedCalls(CallMix mix) : mix_(std::move(mix)) {}

  Next next(const Gen& self, const Context& context) const override {
    if (context.free().empty()) return Next::wait(self);
    return fill_in(mix_.draw(context.rng()), self, self, context);
  }
  Gen update(const Gen& self, const Context& /*context*/, const Op& event) const override {
    if (!event.is_nemesis()) mix_.see(event);
    return self;
  }

 private:
  mutable CallMix mix_;
};

class AnomalyMonitor final : public Monitor {
 public:
  void see(const Op& op) override {
    const std::optional<Outcome> outcome = Outcome::of(op);
    if (outcome && !outcome->anomalies.empty()) is_violated_ = true;
  }
  void settle() override {}
  void start() override {}
  bool violated() const override { return is_violated_; }

 private:
  std::atomic<bool> is_violated_ = false;
};

class ApiWorkload final : public Workload {
 public:
  ApiWorkload(std::shared_ptr<const TestedApi> api, Rng subset)
      : api_(std::move(api)), subset_(subset) {}

  std::string_view object() const override { return kApiWorkload; }
  std::vector<Symbol> functions() const override { return {kApiCall, f::kRead}; }
  Gen generator() const override { return std::make_shared<MixedCalls>(CallMix(api_, subset_)); }
  Gen final_generator(const std::vector<Value>& /*keys*/) const override {
    return gen::until_ok(gen::delay(kSecond / 10, gen::repeat(invocation(f::kRead))));
  }
  std::unique_ptr<Checker> checker() const override { return make_answer_check(); }
  std::unique_ptr<Monitor> monitor() const override { return std::make_unique<AnomalyMonitor>(); }

 private:
  const std::shared_ptr<const TestedApi> api_;
  const Rng subset_;
};

}  // namespace

std::unique_ptr<Workload> make_api_workload(std::shared_ptr<const TestedApi> api, Rng subset) {
  return std::make_unique<ApiWorkload>(std::move(api), subset);
}

}  // namespace faultline::api
