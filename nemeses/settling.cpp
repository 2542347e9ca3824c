#include "nemeses/settling.hpp"

#include <algorithm>
#include <utility>

namespace faultline {
namespace {

class Settling final : public Nemesis {
 public:
  Settling(std::unique_ptr<Nemesis> nemesis, Environment& environment)
      : nemesis_(std::move(nemesis)), environment_(environment) {}

  std::vector<Symbol> functions() const override { return nemesis_->functions(); }
  const Nemesis& part_with(Symbol f) const override { return nemesis_->part_with(f); }
  std::string objection(const Op& op) const override { return nemesis_->objection(op); }
  std::optional<Op> propose(Rng& rng) const override { return nemesis_->propose(rng); }

  std::vector<Op> healing() const override {
    std::vector<Op> all = nemesis_->healing();
    for (const Op& cure : failed_) {
      if (std::ranges::find(all, cure) == all.end()) all.push_back(cure);
    }
    return all;
  }

  Task<Op> invoke(Op op) override {
    const Op asked = invocation(op.f, op.value);
    std::vector<Op> cures = healing();  // the nemesis knows only until then what they are
    std::erase_if(cures, [&asked](const Op& each) { return each.f != asked.f; });
    Op done = co_await nemesis_->invoke(std::move(op));
    const Result<void> settled = co_await environment_.settled();
    if (settled) {
      std::erase(failed_, asked);
    } else {
      std::erase_if(failed_, [&asked](const Op& each) { return each.f == asked.f; });
      failed_.insert(failed_.end(), cures.begin(), cures.end());
      if (done.error.empty()) done.error = Symbol::of(settled.error().message);
    }
    co_return done;
  }

 private:
  const std::unique_ptr<Nemesis> nemesis_;
  Environment& environment_;
  std::vector<Op> failed_;  // cures that the environment could not carry out
};

}  // namespace

std::unique_ptr<Nemesis> settling(std::unique_ptr<Nemesis> nemesis, Environment& environment) {
  return std::make_unique<Settling>(std::move(nemesis), environment);
}

}  // namespace faultline
