#include "targets/engine/folder/fault_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/core/faults/functions.hpp"
#include "harness/core/op_error.hpp"
#include "harness/core/tools/all_of.hpp"

namespace faultline::folder {

class FaultCommands::Upkeep final : public MaintenancePower {
 public:
  explicit Upkeep(const FaultCommands& commands)
      : commands_(commands),
        compaction_(commands.find("compaction")),
        defragmentation_(commands.find("defragmentation")) {}

  bool can_compact() const override { return compaction_ != nullptr; }
  bool can_defragment() const override { return defragmentation_ != nullptr; }

  Task<Result<void>> compact(std::int64_t kept) override {
    const std::vector<NodeId> nodes = co_await nodes_to_compact();
    if (nodes.empty()) co_return Error{"no leader known"};
    Places::More more;
    more["kept"] = std::to_string(kept);
    Result<void> done = co_await run(*compaction_, nodes, more);
    co_return done;
  }

  Task<Result<void>> defragment(NodeId node) override {
    return run(*defragmentation_, std::vector<NodeId>(1, node), {});
  }

 private:
  Task<std::vector<NodeId>> nodes_to_compact() {
    std::vector<NodeId> nodes = commands_.victims_of(*compaction_);
    if (compaction_->on == OwnFault::On::leader) {
      const auto leader = co_await commands_.target_.leader(*commands_.asked_.environment);
      std::erase_if(nodes, [&leader](NodeId node) {
        return !leader || (leader->node != node && std::ranges::count(leader->others, node) == 0);
      });
    }
    if (compaction_->on == OwnFault::On::all || nodes.empty()) co_return nodes;
    co_return std::vector<NodeId>(1, nodes[turn_++ % nodes.size()]);
  }

  // A command that fails may have done its work.
  Task<Result<void>> run(const FaultDescription& fault, std::vector<NodeId> nodes,
                         Places::More more) const {
    std::vector<Task<Result<void>>> all;
    for (const NodeId node : nodes) {
      all.push_back(commands_.run(fault.inject, node, fault.timeout, more));
    }
    const std::vector<Result<void>> results = co_await all_of(std::move(all));
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    for (const Result<void>& result : results) {
      if (done && !result) done = Error{unconfirmed(result.error().message)};
    }
    co_return done;
  }

  const FaultCommands& commands_;
  const FaultDescription* const compaction_;
  const FaultDescription* const defragmentation_;
  std::size_t turn_ = 0;
};

class FaultCommands::EntryWriter final : public LogPower {
 public:
  EntryWriter(const FaultCommands& commands, const FaultDescription& lag)
      : commands_(commands), lag_(lag) {}

  std::int64_t enough() const override { return lag_.entries; }

  // The node that is held back may have led. So the command is tried on the others in turn, with
  // pauses that leave time for an election.
  Task<std::int64_t> write(std::int64_t entries, NodeId without) override {
    constexpr std::size_t kRounds = 3;
    std::vector<NodeId> hosts = commands_.victims_of(lag_);
    std::erase(hosts, without);
    Clock& clock = commands_.asked_.environment->clock();
    const Time deadline = clock.now() + lag_.timeout;
    Places::More more;
    more["entries"] = std::to_string(entries);
    for (std::size_t i = 0; i < kRounds * hosts.size() && clock.now() < deadline; ++i) {
      const Result<void> written = co_await commands_.run(lag_.inject, hosts[i % hosts.size()],
                                                          deadline - clock.now(), more);
      if (written) co_return entries;
      co_await sleep_until(clock, clock.now() + kSecond / 2);
    }
    co_return 0;
  }

 private:
  const FaultCommands& commands_;
  const FaultDescription& lag_;
};

std::vector<OwnFault> FaultCommands::faults() const {
  std::vector<OwnFault> all;
  for (const FaultDescription& fault : faults_) {
    all.push_back({fault.name, fault.on, asked_.places->nodes_of(fault.role), !fault.heal.empty(),
                   fault.is_default});
  }
  return all;
}

Task<Result<void>> FaultCommands::inject(std::string name, NodeId node) {
  const FaultDescription& fault = *find(name);
  return run(fault.inject, node, fault.timeout, {});
}

Task<Result<void>> FaultCommands::heal(std::string name, NodeId node) {
  const FaultDescription& fault = *find(name);
  return run(fault.heal, node, fault.timeout, {});
}

std::unique_ptr<MaintenancePower> FaultCommands::maintenance() {
  auto upkeep = std::make_unique<Upkeep>(*this);
  if (!upkeep->can_compact() && !upkeep->can_defragment()) return nullptr;
  return upkeep;
}

std::unique_ptr<LogPower> FaultCommands::log() {
  const FaultDescription* const lag = find(kLagNemesis);
  return lag == nullptr ? nullptr : std::make_unique<EntryWriter>(*this, *lag);
}

const FaultDescription* FaultCommands::find(std::string_view name) const {
  const auto found = std::ranges::find(faults_, name, &FaultDescription::name);
  return found == faults_.end() ? nullptr : &*found;
}

Task<Result<void>> FaultCommands::run(const Command& command, NodeId node, Duration timeout,
                                      Places::More more) const {
  Asked asked = asked_;
  asked.timeout = timeout;
  asked.log = "faults.log";
  const Result<std::string> said =
      co_await run_on_node(asked, asked_.places->fill(command, node, more), node);
  Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
  if (!said) done = Error{fmt::format("{}: {}", node_name(node), said.error().message)};
  co_return done;
}

std::vector<NodeId> FaultCommands::victims_of(const FaultDescription& fault) const {
  const std::vector<NodeId> victims = target_.layout(asked_.environment->size()).victims;
  std::vector<NodeId> nodes = asked_.places->nodes_of(fault.role);
  std::erase_if(nodes, [&](NodeId node) { return std::ranges::count(victims, node) == 0; });
  return nodes;
}

}  // namespace faultline::folder
