#include "harness/api/api_workload.hpp"

#include <atomic>

#include "harness/api/answer_check.hpp"
#include "harness/api/draw/argument_names.hpp"
#include "harness/api/draw/call_mix.hpp"
#include "harness/core/api_driver.hpp"
#include "harness/core/avoided.hpp"
#include "harness/core/tools/utf8.hpp"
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
    return fill_in(mix_.draw_at(context.time, context.rng()), self, self, context);
  }
  Gen update(const Gen& self, const Context& /*context*/, const Op& event) const override {
    mix_.see(event);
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
  explicit ApiWorkload(CallMix mix) : mix_(std::move(mix)) {}

  std::string_view object() const override { return kApiWorkload; }
  std::vector<Symbol> functions() const override { return {kApiCall, f::kRead}; }
  Gen generator() const override { return std::make_shared<MixedCalls>(mix_); }
  Gen final_generator(const std::vector<Value>& /*keys*/) const override {
    return gen::until_ok(gen::delay(kSecond / 10, gen::repeat(invocation(f::kRead))));
  }
  std::unique_ptr<Checker> checker() const override { return make_answer_check(mix_.api().calls); }
  std::unique_ptr<Monitor> monitor() const override { return std::make_unique<AnomalyMonitor>(); }

 private:
  const CallMix mix_;
};

Result<std::shared_ptr<const TestedApi>> without_arguments(
    std::shared_ptr<const TestedApi> api, const std::vector<std::string>& avoided) {
  std::set<std::string> names;
  for (const std::string& name : avoided) {
    if (!name.starts_with(kAvoidedArgument)) continue;
    if (!has_optional_argument(*api, *names.insert(name.substr(kAvoidedArgument.size())).first)) {
      return Error{"--avoid " + printable(name) +
                   ": no write has such an optional argument; expected a name such as put/ttl"};
    }
  }
  if (names.empty()) return api;
  const auto narrower = std::make_shared<TestedApi>(*api);
  narrower->avoided_arguments = std::move(names);
  return {narrower};
}

}  // namespace

Result<std::unique_ptr<Workload>> make_api_workload(const std::shared_ptr<const TestedApi>& api,
                                                    Rng subset,
                                                    const std::vector<std::string>& avoided,
                                                    bool has_twin) {
  const auto narrower = without_arguments(api, avoided);
  if (!narrower) return narrower.error();
  CallMix mix(*narrower, subset);
  if (has_twin) mix.prepare_for_twin();
  for (const std::string& name : avoided) {
    if (!name.starts_with(kAvoidedCall)) continue;
    const auto call = std::ranges::find_if(api->calls, [&](const Call& one) {
      return !one.is_read && avoided_call(one.name) == name;
    });
    if (call == api->calls.end())
      return Error{"--avoid " + printable(name) + ": the API has no such call that writes"};
    mix.avoid(static_cast<std::size_t>(call - api->calls.begin()));
  }
  return std::unique_ptr<Workload>(std::make_unique<ApiWorkload>(std::move(mix)));
}

}  // namespace faultline::api
