#include "harness/run/fresh_keys.hpp"

#include <chrono>
#include <utility>

namespace faultline {
namespace {

const Symbol kTransaction = Symbol::of("txn");

// Of a transaction: [["r", key, value], ...].
Value shifted(const Value& transaction, std::int64_t by) {
  if (!transaction.is_list()) return transaction;
  Value::List steps = transaction.list();
  for (Value& step : steps) {
    if (!step.is_list() || step.list().size() < 2 || !step.list()[1].is_integer()) continue;
    Value::List parts = step.list();
    parts[1] = Value(parts[1].integer() + by);
    step = Value(std::move(parts));
  }
  return Value(std::move(steps));
}

class FreshKeys final : public Client {
 public:
  FreshKeys(std::unique_ptr<Client> client, std::int64_t first)
      : client_(std::move(client)), first_(first) {}

  Task<Op> invoke(Op op) override {
    const Value key = op.key;
    op = with_shifted_keys(std::move(op), first_);
    Op done = co_await client_->invoke(std::move(op));
    done.key = key;
    if (done.f == kTransaction) done.value = shifted(done.value, -first_);
    co_return done;
  }

 private:
  const std::unique_ptr<Client> client_;
  const std::int64_t first_;
};

}  // namespace

std::int64_t first_fresh_key() {
  using std::chrono::milliseconds;
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<milliseconds>(now).count();
}

std::vector<Value> keys_named_by(const Op& op) {
  if (op.f != kTransaction) return {op.key};
  std::vector<Value> keys;
  for (const Value& step : op.value.items()) {
    if (step.is_list() && step.list().size() >= 2) keys.push_back(step.list()[1]);
  }
  return keys;
}

Op with_shifted_keys(Op op, std::int64_t by) {
  if (op.key.is_integer()) op.key = Value(op.key.integer() + by);
  if (op.f == kTransaction) op.value = shifted(op.value, by);
  return op;
}

std::unique_ptr<Client> with_fresh_keys(std::unique_ptr<Client> client, std::int64_t first) {
  return std::make_unique<FreshKeys>(std::move(client), first);
}

}  // namespace faultline
