// FaultCommands: runs the commands in the field 'faults' of a description, for the nemesis of each
// fault. On the event loop; refers to the descriptions, the target and the environment, which must
// outlive it.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/own_fault_power.hpp"
#include "harness/core/target.hpp"
#include "targets/engine/folder/asking.hpp"

namespace faultline::folder {

class FaultCommands final : public OwnFaultPower {
 public:
  FaultCommands(std::span<const FaultDescription> faults, Target& target, Asked asked)
      : faults_(faults), target_(target), asked_(asked) {}

  std::vector<OwnFault> faults() const override;
  Task<Result<void>> inject(std::string name, NodeId node) override;
  Task<Result<void>> heal(std::string name, NodeId node) override;

  // These refer to this object. They return null if the description has no command for them.
  std::unique_ptr<MaintenancePower> maintenance();
  std::unique_ptr<LogPower> log();

 private:
  class Upkeep;
  class EntryWriter;

  const FaultDescription* find(std::string_view name) const;
  Task<Result<void>> run(const Command& command, NodeId node, Duration timeout,
                         Places::More more) const;
  std::vector<NodeId> victims_of(const FaultDescription& fault) const;

  const std::span<const FaultDescription> faults_;
  Target& target_;
  const Asked asked_;
};

}  // namespace faultline::folder
