#include "nemeses/disk.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "harness/core/disk_power.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/point_power.hpp"
#include "nemeses/grudge.hpp"

namespace faultline {
namespace {

constexpr Duration kTimeToThaw = 2 * kSecond;  // for a node to get ready again by itself

struct Failure {
  std::string node;  // its name, or kLeader
  DiskFault fault = DiskFault::none;
};
using Failures = std::vector<Failure>;

std::string describe(const Failures& failures) {
  std::string text;
  for (const Failure& failure : failures) {
    text += fmt::format("{}{}={}", text.empty() ? "" : " ", failure.node, name_of(failure.fault));
  }
  return text;
}

// Nothing: describe() did not write it.
std::optional<Failures> parse_failures(const std::string& text) {
  Failures failures;
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    const std::size_t equals = std::min(word.find('='), word.size() - 1);
    const auto fault = parse_disk_fault(std::string_view(word).substr(equals + 1));
    if (!fault || *fault == DiskFault::none) return std::nullopt;
    failures.push_back({word.substr(0, equals), *fault});
  }
  if (failures.empty()) return std::nullopt;
  return failures;
}

class Disks final : public Nemesis {
 public:
  Disks(NemesisContext context, DiskPower& power) : context_(std::move(context)), power_(power) {}

  std::vector<Symbol> functions() const override { return {kFailDisk, kRestoreDisk}; }

  std::optional<Op> propose(Rng& rng) const override {
    if (!bad_.empty()) return invocation(kRestoreDisk);
    const std::size_t kind = 1 + rng.below(kDiskFaults.size() - 1);
    const auto fault = static_cast<DiskFault>(kind);
    if (rng.chance(1, 2)) {
      return invocation(kFailDisk, Value(describe({{leader_or_any(context_, rng), fault}})));
    }
    Nodes nodes = context_.victims();
    const int size = static_cast<int>(nodes.size());
    rng.shuffle(nodes);
    const int count = rng.chance(1, 2) ? 1 : std::max(1, size - majority(size));
    nodes.resize(static_cast<std::size_t>(rng.chance(1, 4) ? majority(size) : count));
    std::ranges::sort(nodes);
    Failures failures;
    for (const NodeId node : nodes) failures.push_back({node_name(node), fault});
    return invocation(kFailDisk, Value(describe(failures)));
  }

  std::string objection(const Op& op) const override {
    if (op.f == kRestoreDisk) return {};
    const auto failures = op.value.is_text() ? parse_failures(op.value.text()) : std::nullopt;
    if (!failures) {
      return fmt::format("expected nodes and their disk faults, as in \"n1=full\"; known are {}",
                         fmt::join(kDiskFaults.begin() + 1, kDiskFaults.end(), ", "));
    }
    for (const Failure& failure : *failures) {
      if (failure.node == kLeader) continue;
      const auto nodes = parse_nodes(failure.node, context_.environment->size());
      if (!nodes) return nodes.error().message;
      if (nodes->size() != 1) return "a disk's failure names no node";
    }
    return {};
  }

  Task<Op> invoke(Op op) override {
    Op done = completion(op, OpType::info);
    if (op.f == kRestoreDisk) {
      const Nodes started = co_await restore();
      done.value = started.empty() ? Value() : Value(node_names(started));
      co_return done;
    }
    if (const std::string wrong = objection(op); !wrong.empty()) throw std::runtime_error(wrong);
    Failures failures = *parse_failures(op.value.text());
    for (Failure& failure : failures) {
      if (failure.node != kLeader) continue;
      const auto leader = co_await node_meant(context_, kLeader);
      if (!leader) {
        done.error = Symbol::of("no leader known");
        co_return done;
      }
      failure.node = node_name(*leader);
    }
    for (const Failure& failure : failures) {
      const NodeId node = parse_nodes(failure.node, context_.environment->size())->front();
      bad_[node] = bad_[node] || failure.fault != DiskFault::slow;
      power_.impair(node, failure.fault);
    }
    done.value = Value(describe(failures));
    co_return done;
  }

  std::vector<Op> healing() const override {
    if (bad_.empty()) return {};
    return {invocation(kRestoreDisk)};
  }

 private:
  // Many programs end if their disk fails, and others refuse to serve until they are restarted.
  // Either is correct. Returns the nodes that were started again.
  Task<Nodes> restore() {
    Nodes started;
    Nodes running;  // Their disks had errors.
    for (const auto& [node, had_errors] : std::exchange(bad_, {})) {
      power_.impair(node, DiskFault::none);
      if (has_ended(node) && processes().start(node)) {
        started.push_back(node);
      } else if (had_errors) {
        running.push_back(node);
      }
    }
    const Time deadline = context_.environment->clock().now() + kTimeToThaw;
    for (const NodeId node : running) {
      const bool is_frozen = co_await stays_unready(node, deadline);
      if (is_frozen && restart(node)) started.push_back(node);
    }
    std::ranges::sort(started);
    co_return started;
  }

  // A program that ends meanwhile does not count: the controller must first see how it ended.
  Task<bool> stays_unready(NodeId node, Time deadline) {
    const auto readiness = context_.target->readiness(*context_.environment);
    Clock& clock = context_.environment->clock();
    while (readiness != nullptr) {
      const std::string why = co_await readiness->why_not_ready(node);
      if (why.empty() || has_ended(node)) break;
      if (clock.now() >= deadline) co_return true;
      co_await sleep_until(clock, clock.now() + kTimeToThaw / 4);
    }
    co_return false;
  }

  // The node loses no write. If another nemesis has killed or paused it, it stays so.
  bool restart(NodeId node) {
    auto* const points = dynamic_cast<PointPower*>(&processes());
    if (points == nullptr) return false;
    const bool was_paused = processes().resume(node);
    const bool is_restarted = points->kill_processes(node) && processes().start(node);
    if (was_paused) processes().pause(node);
    return is_restarted;
  }

  ProcessPower& processes() const { return *context_.environment->powers().processes; }
  bool has_ended(NodeId node) const {
    LaunchingPower* const launching = context_.environment->powers().launching;
    return launching != nullptr && !launching->death(node).empty();
  }

  NemesisContext context_;
  DiskPower& power_;
  std::map<NodeId, bool> bad_;  // These disks fail: with errors if true, else they are only slow.
};

}  // namespace

Result<std::unique_ptr<Nemesis>> make_disk(const NemesisContext& context) {
  auto* const power = dynamic_cast<DiskPower*>(context.environment->powers().processes);
  if (power == nullptr) {
    return Error{"disk: this environment cannot inject disk faults; --env virtual can"};
  }
  return std::unique_ptr<Nemesis>(std::make_unique<Disks>(context, *power));
}

}  // namespace faultline
