#include "harness/session/checkpoints.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/core/tools/stable_hash.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/linux/memory_limit.hpp"
#include "harness/environments/virtual/checkpoints/shelf.hpp"
#include "harness/plan/options.hpp"
#include "harness/planning/assembly.hpp"
#include "harness/registry/registry.hpp"

namespace faultline {
namespace {

const Checkpoints::Use* current_use = nullptr;

// Leaves out what has no effect before the cluster is up.
TestPlan deciding_the_start(const TestPlan& whole) {
  TestPlan plan = with_only(plan_of_start(whole), ~options_with(PlanOption::after_start));
  std::erase_if(plan.nemeses, [](const std::string& name) {
    const auto entry = std::ranges::find(nemeses(), name, &NemesisEntry::name);
    return entry == nemeses().end() || !entry->changes_start;
  });
  std::ranges::sort(plan.nemeses);
  if (plan.lean) plan.concurrency = whole.clients_at_start(plan.nodes);
  // Only the target's own commands are told when the main phase ends.
  if (!has_stated_workload(plan)) plan.time_limit = TestPlan().time_limit;
  return plan;
}

}  // namespace

Checkpoints::Checkpoints(std::uint64_t max_bytes, std::size_t jobs)
    : shelf_(max_bytes == 0 ? nullptr : std::make_unique<virtual_time::Shelf>(max_bytes, jobs)) {}

Checkpoints::~Checkpoints() = default;

std::uint64_t Checkpoints::default_max_bytes() {
  constexpr std::uint64_t kSmallMachine = std::uint64_t{2} << 30;
  return local::free_memory().value_or(kSmallMachine) / 2;
}

std::string Checkpoints::summary() const {
  if (!shelf_ || shelf_->counts().resumed == 0) return {};
  return fmt::format("{} of {} runs went on from a checkpoint; {}", shelf_->counts().resumed.load(),
                     shelf_->counts().runs.load(), costs());
}

std::string Checkpoints::costs() const {
  if (!shelf_ || shelf_->counts().restores == 0) return "none was restored";
  const virtual_time::Shelf::Counts& counts = shelf_->counts();
  const auto mean = [](Duration sum, std::uint64_t count) {
    return sum / static_cast<Duration>(count) / kMillisecond;
  };
  return fmt::format("{} saved in {} ms each, {} restored in {} ms each", counts.saves.load(),
                     mean(counts.saving, counts.saves), counts.restores.load(),
                     mean(counts.restoring, counts.restores));
}

void Checkpoints::print_notes() {
  const std::string why = shelf_ ? shelf_->obstacle() : "";
  if (why.empty() || !printed_.insert(why).second) return;
  fmt::print(stderr, "note: runs are repeated instead of going on from a checkpoint: {}\n",
             printable(why));
}

Checkpoints::Use::Use(Checkpoints& checkpoints, std::vector<Time> saves,
                      std::optional<SharedPast> past)
    : checkpoints_(checkpoints),
      saves_(std::move(saves)),
      past_(std::move(past)),
      outer_(std::exchange(current_use, this)) {}

Checkpoints::Use::~Use() {
  current_use = outer_;
}

const Checkpoints::Use* Checkpoints::Use::current() {
  return current_use;
}

std::uint64_t Checkpoints::Use::restores() {
  virtual_time::Shelf* const shelf = current_use == nullptr ? nullptr : current_use->shelf();
  return shelf == nullptr ? 0 : shelf->own_restores();
}

bool may_have_checkpoints(const TestPlan& plan) {
  return can_reseed(plan) && plan.data.empty() && !plan.keep_data;
}

std::string key_of_past(const TestPlan& plan, const Schedule* schedule, Time moment) {
  if (moment == Checkpoints::kStart) {
    return fmt::format("{:016x}", stable_hash(to_json(deciding_the_start(plan)).dump()));
  }
  if (schedule != nullptr && schedule->main.end <= moment) return {};
  TestPlan past = plan;
  std::erase_if(past.reseeds, [moment](const Reseed& one) { return one.time > moment; });
  std::erase_if(past.lost_messages, [moment](const LostMessage& one) { return one.time > moment; });
  if (past.start_seed == past.seed) past.start_seed.reset();
  std::string text = to_json(past).dump();
  if (schedule != nullptr) {
    text += "scheduled";
    for (const Op& op : schedule->main.ops) {
      if (op.time <= moment) text += fmt::format("\n{} {}", op.time, to_string(op));
    }
  }
  return fmt::format("{:016x}", stable_hash(text));
}

}  // namespace faultline
