#include "harness/run/key_reader.hpp"

#include <set>
#include <utility>

#include "harness/generators/generators.hpp"
#include "harness/run/fresh_keys.hpp"

namespace faultline {
namespace {

// The final reads of a workload of transactions leave out most keys.
Gen reads_of_keys(const Workload& workload, const std::vector<Value>& keys) {
  constexpr Duration kBetweenReads = 2 * kMillisecond;
  if (workload.object() != "txn") return workload.final_generator(keys);
  gen::Gens reads;
  for (const Value& key : keys) {
    Value::List steps;
    steps.emplace_back(Value::List{"r", key, Value()});
    reads.push_back(gen::once(invocation(Symbol::of("txn"), Value(std::move(steps)))));
  }
  return gen::delay(kBetweenReads, gen::sequence(std::move(reads)));
}

}  // namespace

KeyReader::KeyReader(const TestPlan& plan, Parts& parts)
    : plan_(plan), parts_(parts), interpreter_(setup(), rng_for(plan, "old-keys")) {}

InterpreterSetup KeyReader::setup() {
  InterpreterSetup setup;
  setup.clock = &parts_.environment->clock();
  setup.concurrency = plan_.concurrency;
  setup.connect = [this](Process process) {
    const NodeId node = parts_.target->layout(plan_.nodes).node_of(process);
    return parts_.target->connect(*parts_.environment, node, process);
  };
  setup.record = [this](const Op& op) { reads_.push_back(op); };
  return setup;
}

Task<History> KeyReader::read(std::vector<Value> keys) {
  const Clock& clock = parts_.environment->clock();
  const Time deadline = clock.now() + 2 * plan_.recovery_bound;
  while (!keys.empty() && clock.now() < deadline) {
    Gen ops = gen::clients(reads_of_keys(*parts_.workload, keys));
    co_await interpreter_.run(gen::time_limit(deadline - clock.now(), std::move(ops)));
    std::set<Value> answered;
    for (const Op& op : reads_) {
      if (op.type != OpType::ok) continue;
      for (const Value& key : keys_named_by(op)) answered.insert(key);
    }
    std::erase_if(keys, [&](const Value& key) { return answered.contains(key); });
  }
  co_return std::move(reads_);
}

}  // namespace faultline
