#include "harness/cli/checkpoint_options.hpp"

#include "harness/plan/flag_values.hpp"
#include "harness/session/checkpoints.hpp"

namespace faultline::cli {

void CheckpointOptions::add_to(Command& command) {
  command.add_value("--checkpoint-memory", memory, "MB",
                    "memory for checkpoints in --env virtual; 0 turns checkpoints off "
                    "(default: half of what is free)");
}

std::uint64_t CheckpointOptions::max_bytes() const {
  constexpr std::uint64_t kMaxMegabytes = std::uint64_t{1} << 30;
  if (!memory) return Checkpoints::default_max_bytes();
  return parse_whole("--checkpoint-memory", *memory, 0, kMaxMegabytes) << 20;
}

}  // namespace faultline::cli
