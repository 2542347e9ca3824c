#include "nemeses/stop.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/faults/functions.hpp"
#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/termination_power.hpp"
#include "nemeses/victims.hpp"

namespace faultline {
namespace {

class GracefulStop final : public Nemesis {
 public:
  explicit GracefulStop(NemesisContext context)
      : context_(std::move(context)), powers_(context_.environment->powers()) {}

  std::vector<Symbol> functions() const override { return {kShutDown, kStartUp}; }

  std::optional<Op> propose(Rng& rng) const override {
    if (!down_.empty()) return healing().front();
    return invocation(kShutDown, draw_process_victims(context_, rng));
  }

  std::string objection(const Op& op) const override {
    if (op.f == kStartUp && op.value.is_nothing()) return {};
    if (!op.value.is_text()) return R"(expected nodes, as in "n1 n3", or "leader")";
    if (op.f == kShutDown && is_aimed(op)) return {};
    const auto nodes = named_by(op);
    return nodes ? "" : nodes.error().message;
  }

  Task<Op> invoke(Op op) override {
    if (const std::string why = objection(op); !why.empty()) throw std::runtime_error(why);
    Op done = completion(op, OpType::info);
    Nodes nodes;
    if (is_aimed(op)) {
      const std::optional<NodeId> node = co_await node_meant(context_, op.value.text());
      if (node) nodes.push_back(*node);
    } else {
      nodes = op.value.is_nothing() ? Nodes(down_.begin(), down_.end()) : *named_by(op);
    }
    if (op.f == kStartUp) {
      for (const NodeId node : nodes) {
        powers_.processes->start(node);
        down_.erase(node);
      }
      co_return done;
    }
    const std::string stopped = co_await shut_down(std::move(nodes));
    if (stopped.empty()) done.error = Symbol::of("no such node now");
    done.value = Value(stopped);
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (down_.empty()) return {};
    return {invocation(kStartUp, node_names(Nodes(down_.begin(), down_.end())))};
  }

 private:
  static bool is_aimed(const Op& op) {
    return op.value == Value(kLeader) || op.value == Value(kEvent);
  }

  // A schedule may have the value of a completion, with its "=killed".
  Result<Nodes> named_by(const Op& op) const {
    return parse_nodes(fmt::format("{}", fmt::join(nodes_in(op.value), " ")),
                       context_.environment->size());
  }

  // Returns the value of the completion.
  Task<std::string> shut_down(Nodes nodes) {
    constexpr Duration kInterval = 20 * kMillisecond;
    TerminationPower& power = *powers_.termination;
    Nodes ending;
    for (const NodeId node : nodes) {
      if (power.terminate(node)) ending.push_back(node);
    }
    down_.insert(ending.begin(), ending.end());
    Clock& clock = context_.environment->clock();
    const Time begin = clock.now();
    std::vector<std::string> words(ending.size());  // empty while the node is ending
    for (;;) {
      for (std::size_t i = 0; i < ending.size(); ++i) {
        if (!words[i].empty()) continue;
        const bool has_ended = power.has_terminated(ending[i]);
        const Duration period = power.grace_period(ending[i]).value_or(kShutdownTimeout);
        if (!has_ended && clock.now() < begin + period) continue;
        words[i] = node_name(ending[i]) + (has_ended ? "" : "=killed");
        power.finish_termination(ending[i]);
      }
      if (std::ranges::none_of(words, &std::string::empty)) break;
      co_await sleep_until(clock, clock.now() + kInterval);
    }
    co_return fmt::format("{}", fmt::join(words, " "));
  }

  const NemesisContext context_;
  const Powers powers_;
  std::set<NodeId> down_;
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_stop(const NemesisContext& context) {
  const Powers powers = context.environment->powers();
  if (powers.termination == nullptr || powers.processes == nullptr) {
    return Error{"stop: this environment cannot shut a node down; --env local and virtual can"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<GracefulStop>(context));
}

}  // namespace faultline
