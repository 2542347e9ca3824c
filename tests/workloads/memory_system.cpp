#include "tests/workloads/memory_system.hpp"

#include <algorithm>
#include <set>

#include "harness/generators/generators.hpp"
#include "tests/harness/generators/simulator.hpp"

namespace faultline {

MemorySystem::State MemorySystem::first() const {
  if (object_ == "bank") return State(8, 10);
  return object_ == "counter" || object_ == "ids" ? State{0} : State{};
}

void MemorySystem::read(Op& op, StoreFlaw fault, const State& state) const {
  if (object_ == "counter") {
    op.value = state.front() + (fault == StoreFlaw::invents ? 1000 : 0);
    return;
  }
  Value::List all(state.begin(), state.end());
  if (fault == StoreFlaw::repeats && !all.empty()) all.push_back(all.front());
  if (fault == StoreFlaw::invents) all.emplace_back(1'000'000);
  op.value = Value(std::move(all));
}

void MemorySystem::take_effect(Op& op, StoreFlaw fault, State& state) {
  if (op.f == f::kRead) {
    read(op, fault, fault == StoreFlaw::stale ? before_[op.key] : state);
    return;
  }
  const State before = state;
  if (op.f == f::kGenerate) {
    op.value = Value(state.front());
    if (fault != StoreFlaw::repeats) ++state.front();
  } else if (op.f == f::kDequeue) {
    if (state.empty()) {
      op.type = OpType::fail;
      op.error = kEmpty;
      return;
    }
    op.value = fault == StoreFlaw::invents ? Value(1'000'000) : Value(state.front());
    if (fault != StoreFlaw::repeats) state.erase(state.begin());
  } else if (op.f == f::kTransfer) {
    const Value::List& parts = op.value.list();
    std::int64_t& from = state[static_cast<std::size_t>(parts[0].integer())];
    const std::int64_t amount = parts[2].integer();
    if (from < amount && fault != StoreFlaw::invents) {
      op.type = OpType::fail;
      op.error = Symbol::of("insufficient");
      return;
    }
    from -= amount;
    if (fault != StoreFlaw::forgets) state[static_cast<std::size_t>(parts[1].integer())] += amount;
  } else if (fault != StoreFlaw::forgets) {
    if (object_ == "counter") state.front() += op.value.integer();
    if (object_ != "counter") state.push_back(op.value.integer());
  }
  before_[op.key] = before;
}

Op MemorySystem::carry_out(const Op& invocation) {
  Op op = completion(invocation, OpType::ok);
  op.time += rng_.between(kMillisecond, 5 * kMillisecond);
  const bool faulty = op.f == faulty_.f && ++calls_ % faulty_.every == 0;
  State& state = states_.try_emplace(op.key, first()).first->second;
  before_.try_emplace(op.key, first());
  const std::uint64_t fate = faulty ? 100 : rng_.below(100);
  if (fate < 3) {
    op.type = OpType::fail;
    op.error = Symbol::of("unavailable");
    return op;
  }
  const bool happens = fate != 3 && fate != 4;  // of the unknown ones half do
  if (happens) take_effect(op, faulty ? faulty_.fault : StoreFlaw::none, state);
  if (fate < 3 || fate > 6) return op;
  const Op lost = completion(invocation, op.f == f::kRead ? OpType::fail : OpType::info, kTimeout);
  op.type = lost.type;
  op.error = lost.error;
  op.value = lost.value;
  return op;
}

History run_in_memory(const Workload& workload, const FaultyOp& faulty, std::uint64_t seed,
                      int ops) {
  constexpr int kConcurrency = 6;
  MemorySystem system(std::string(workload.object()), faulty, seed);
  const auto carry_out = [&system](const Op& op) { return system.carry_out(op); };
  const Simulation options{.concurrency = kConcurrency, .seed = seed};
  History history =
      simulate(gen::clients(gen::limit(ops, workload.generator())), carry_out, options);
  std::set<Value> keys;
  Process processes = 0;
  for (const Op& op : history) {
    if (!op.key.is_nothing()) keys.insert(op.key);
    processes = std::max(processes, op.process + 1);
  }
  system.heal();
  const Time end = history.back().time;
  Op healed = invocation(f::kHealed);
  healed.process = kNemesis;
  healed.time = end;
  history.push_back(healed);
  history.push_back(completion(healed, OpType::info));
  const std::vector<Value> used(keys.begin(), keys.end());
  for (Op op : simulate(gen::clients(workload.final_generator(used)), carry_out, options)) {
    op.process += processes;
    op.time += end;
    history.push_back(op);
  }
  return history;
}

}  // namespace faultline
