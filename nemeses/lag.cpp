#include "nemeses/lag.hpp"

#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "harness/core/faults/functions.hpp"
#include "harness/core/op_error.hpp"
#include "nemeses/grudge.hpp"
#include "nemeses/victims.hpp"

namespace faultline {
namespace {

constexpr const char* kPause = "pause";
constexpr const char* kCut = "cut";
constexpr std::int64_t kMostEntries = 1'000'000;

class Lag final : public Nemesis {
 public:
  Lag(NemesisContext context, std::unique_ptr<LogPower> log)
      : context_(std::move(context)),
        log_(std::move(log)),
        victims_(victims_of(context_, kLag.name())) {}

  std::vector<Symbol> functions() const override { return {kLag, kCatchUp}; }

  std::optional<Op> propose(Rng& rng) const override {
    if (!how_.empty()) return invocation(kCatchUp);
    const bool pauses = can(kPause) && (!can(kCut) || rng.chance(1, 2));
    const std::uint64_t drawn = rng.below(victims_.size() + 1);
    Value node = kLeader;
    if (drawn < victims_.size()) {
      node = node_name(victims_[drawn]);
    } else if (!context_.target->has_leader()) {
      const std::int64_t any = rng.between(0, std::ssize(victims_) - 1);
      node = node_name(victims_[static_cast<std::size_t>(any)]);
    }
    return invocation(kLag, Value::List{pauses ? kPause : kCut, node, log_->enough()});
  }

  std::string objection(const Op& op) const override {
    if (op.f == kCatchUp) return {};
    const Value::List parts = op.value.items();
    const bool is_known = parts.size() == 3 && parts[0].is_text() && parts[1].is_text() &&
                          parts[2].is_integer() && parts[2].integer() >= 0 &&
                          parts[2].integer() <= kMostEntries;
    if (!is_known || (parts[0].text() != kPause && parts[0].text() != kCut)) {
      return R"(expected how, which node, and how many entries it misses, as in )"
             R"(["pause","n3",6000] or ["cut","leader",6000])";
    }
    if (!can(parts[0].text())) return "this environment cannot " + parts[0].text() + " a node";
    if (parts[1].text() == kLeader) return {};
    const auto nodes = parse_nodes(parts[1].text(), context_.environment->size());
    if (!nodes) return nodes.error().message;
    return nodes->size() == 1 ? "" : "one node is left behind at a time";
  }

  Task<Op> invoke(Op op) override {
    if (const std::string why = objection(op); !why.empty()) throw std::runtime_error(why);
    Op done = completion(op, OpType::info);
    if (op.f == kCatchUp) {
      let_go();
      co_return done;
    }
    const Value::List parts = op.value.items();
    const std::optional<NodeId> node = co_await find(parts[1].text());
    if (!node) {
      done.error = Symbol::of("no leader known");
      co_return done;
    }
    let_go();  // of another one, if the op is one of a schedule
    if (!hold(parts[0].text(), *node)) {
      done.error = Symbol::of("no such node now");
      co_return done;
    }
    const std::int64_t written = co_await log_->write(parts[2].integer(), *node);
    done.value = Value::List{parts[0], node_name(*node), written};
    if (written == 0 && parts[2].integer() > 0 && own_fault_named(context_, kLag.name())) {
      done.error = Symbol::of(unconfirmed("it failed on the other nodes; see faults.log"));
    }
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (how_.empty()) return {};
    return {invocation(kCatchUp)};
  }

 private:
  bool can(std::string_view how) const {
    return how == kPause ? context_.environment->powers().processes != nullptr
                         : context_.cuts != nullptr;
  }

  Task<std::optional<NodeId>> find(std::string name) const {
    if (name == kLeader) {
      const std::optional<NodeId> leader = co_await node_meant_among(context_, name, victims_);
      co_return leader;
    }
    co_return parse_nodes(name, context_.environment->size())->front();
  }

  // False: it does not run, or somebody else has paused it.
  bool hold(const std::string& how, NodeId node) {
    if (how == kPause && !context_.environment->powers().processes->pause(node)) return false;
    how_ = how;
    node_ = node;
    if (context_.cuts != nullptr) {
      context_.cuts->cut(kLag.name(), isolate_one(circle_of(context_, node)));
    }
    return true;
  }

  void let_go() {
    const std::string how = std::exchange(how_, "");
    if (how.empty()) return;
    if (context_.cuts != nullptr) context_.cuts->heal(kLag.name());
    if (how == kPause) context_.environment->powers().processes->resume(node_);
  }

  const NemesisContext context_;
  const std::unique_ptr<LogPower> log_;
  const Nodes victims_;
  std::string how_;  // the node is held: kPause or kCut; empty: none is
  NodeId node_ = 0;
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_lag(const NemesisContext& context) {
  std::unique_ptr<LogPower> log = context.target->log(*context.environment);
  if (log == nullptr)
    return Error{"lag: this target has no way to write to its log; see 'faults' of target.json"};
  if (context.environment->powers().processes == nullptr && context.cuts == nullptr) {
    return Error{"lag: this environment can neither pause a node nor cut it off"};
  }
  if (context.victims().size() < 3 || victims_of(context, kLag.name()).empty()) {
    return Error{"lag: it needs three nodes, so that a majority goes on while one lags"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<Lag>(context, std::move(log)));
}

}  // namespace faultline
