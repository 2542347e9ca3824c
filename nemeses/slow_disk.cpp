#include "nemeses/slow_disk.hpp"

#include <charconv>
#include <set>
#include <stdexcept>
#include <utility>

#include "harness/core/slow_disk_op.hpp"

namespace faultline {
namespace {

class SlowDisks final : public Nemesis {
 public:
  SlowDisks(NemesisContext context, SlowDiskPower& power)
      : context_(std::move(context)), power_(power) {}

  std::vector<Symbol> functions() const override { return {kSlowDisk, kSpeedUpDisks}; }

  std::optional<Op> propose(Rng& rng) const override {
    if (!slow_.empty()) return invocation(kSpeedUpDisks);
    const NodeId node = rng.pick(context_.victims());
    return draw_slow_disk(node, rng);
  }

  std::string objection(const Op& op) const override {
    if (op.f == kSpeedUpDisks || parse(op.value)) return {};
    return "expected one of the nodes and 1 to 2000 milliseconds, as in \"n1=500\"";
  }

  Task<Op> invoke(Op op) override {
    if (op.f == kSpeedUpDisks) {
      for (const NodeId node : std::exchange(slow_, {})) power_.slow_down_disk(node, 0);
    } else if (const std::optional<Slowness> slowness = parse(op.value)) {
      slow_.insert(slowness->node);
      power_.slow_down_disk(slowness->node, slowness->longest_sync);
    } else {
      throw std::runtime_error(objection(op));
    }
    co_return completion(op, OpType::info);
  }

  std::vector<Op> healing() const override {
    if (slow_.empty()) return {};
    return {invocation(kSpeedUpDisks)};
  }

 private:
  struct Slowness {
    NodeId node;
    Duration longest_sync;
  };

  std::optional<Slowness> parse(const Value& value) const {
    const std::string text = value.is_text() ? value.text() : "";
    const std::size_t equals = text.find('=');
    if (equals == std::string::npos) return std::nullopt;
    const std::optional<NodeId> node = node_named(text.substr(0, equals));
    if (!node || *node >= context_.environment->size()) return std::nullopt;
    int ms = 0;
    const char* const end = text.data() + text.size();
    const bool is_number = std::from_chars(text.data() + equals + 1, end, ms).ptr == end;
    if (!is_number || ms < 1 || ms > kMaxSyncMs) return std::nullopt;
    return Slowness{*node, ms * kMillisecond};
  }

  NemesisContext context_;
  SlowDiskPower& power_;
  std::set<NodeId> slow_;
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_slow_disk(const NemesisContext& context) {
  auto* const power = dynamic_cast<SlowDiskPower*>(context.environment->powers().processes);
  if (power == nullptr) {
    return Error{"slow-disk: this environment cannot slow a disk down; --env virtual can"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<SlowDisks>(context, *power));
}

}  // namespace faultline
