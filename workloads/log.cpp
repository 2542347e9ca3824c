#include "workloads/log.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "checkers/log.hpp"
#include "harness/generators/generators.hpp"
#include "workloads/independent_keys.hpp"
#include "workloads/keys_in_use.hpp"
#include "workloads/replicated.hpp"

namespace faultline {
namespace {

Value all_logs(std::int64_t count) {
  Value::List logs;
  for (std::int64_t log = 0; log < count; ++log) logs.emplace_back(log);
  return logs;
}

// Half of the ops send, the others poll; now and then a client changes what it polls.
class LogGenerator final : public Generator {
 public:
  explicit LogGenerator(KeysInUse logs) : logs_(std::move(logs)) {}

  Next next(const Gen& self, const Context& context) const override {
    if (context.free().empty()) return Next::wait(self);
    KeysInUse logs = logs_;
    Op op = draw(context.rng(), logs);
    Gen rest = std::make_shared<LogGenerator>(std::move(logs));
    return fill_in(std::move(op), self, std::move(rest), context);
  }

 private:
  static Op draw(Rng& rng, KeysInUse& logs) {
    constexpr std::uint32_t kOpsPerAssignment = 16;
    if (rng.chance(1, kOpsPerAssignment)) {
      Value::List some;
      for (std::int64_t log = 0; log < logs.known(); ++log) {
        if (rng.chance(2, 3)) some.emplace_back(log);
      }
      return invocation(log_ops::kAssign, std::move(some));
    }
    if (rng.chance(1, 2)) return invocation(log_ops::kPoll);
    const std::size_t place = logs.draw(rng);
    const std::int64_t log = logs.name(place);
    return invocation(log_ops::kSend, logs.write(place), log);
  }

  const KeysInUse logs_;
};

// The logs with acknowledged messages that nobody has polled yet. A plain value.
class UnpolledLogs {
 public:
  void see(const Op& done) {
    if (done.f == log_ops::kSend) {
      Log& log = at(done.key.integer());
      log.sent = std::max(log.sent, done.value.pair().first);
    } else {
      for (const Value& of_log : done.value.items()) {
        const Value::List parts = of_log.items();
        Log& log = at(parts[0].integer());
        for (const Value& entry : parts[1].items()) {
          log.polled = std::max(log.polled, entry.pair().first);
        }
      }
    }
    std::erase_if(logs_, [](const Log& log) { return log.polled >= log.sent; });
  }

  Value::List names_with(std::int64_t other) const {
    Value::List names{Value(other)};
    for (const Log& log : logs_) {
      if (log.name != other) names.emplace_back(log.name);
    }
    return names;
  }

 private:
  struct Log {
    std::int64_t name = 0;
    std::int64_t sent = -1;  // the highest offsets
    std::int64_t polled = -1;
  };

  Log& at(std::int64_t name) {
    const auto found = std::ranges::find(logs_, name, &Log::name);
    return found == logs_.end() ? logs_.emplace_back(Log{name}) : *found;
  }

  std::vector<Log> logs_;
};

// The generator of jepsen.tests.kafka in Maelstrom 0.2.3, which Fly.io's challenges use. One op in
// 8 (later versions: in 64) assigns one of the logs in use, and a third of these also all logs with
// messages that nobody has polled. Half of the others send, and half poll.
class FewLogsGenerator final : public Generator {
 public:
  FewLogsGenerator(KeysInUse logs, std::shared_ptr<const UnpolledLogs> unpolled)
      : logs_(std::move(logs)), unpolled_(std::move(unpolled)) {}

  Next next(const Gen& self, const Context& context) const override {
    constexpr std::uint32_t kOpsPerAssignment = 8;
    if (context.free().empty()) return Next::wait(self);
    Rng& rng = context.rng();
    const std::size_t place = logs_.draw(rng);
    const std::int64_t log = logs_.name(place);
    if (rng.chance(1, kOpsPerAssignment)) {
      Value::List some = rng.chance(1, 3) ? unpolled_->names_with(log) : Value::List{Value(log)};
      return fill_in(invocation(log_ops::kAssign, std::move(some)), self, self, context);
    }
    if (rng.chance(1, 2)) return fill_in(invocation(log_ops::kPoll), self, self, context);
    KeysInUse logs = logs_;
    Op send = invocation(log_ops::kSend, logs.write(place), log);
    Gen rest = std::make_shared<FewLogsGenerator>(std::move(logs), unpolled_);
    return fill_in(std::move(send), self, std::move(rest), context);
  }

  Gen update(const Gen& self, const Context&, const Op& event) const override {
    const bool has_offsets = event.f == log_ops::kSend || event.f == log_ops::kPoll;
    if (event.type != OpType::ok || !has_offsets) return self;
    auto unpolled = std::make_shared<UnpolledLogs>(*unpolled_);
    unpolled->see(event);
    return std::make_shared<FewLogsGenerator>(logs_, std::move(unpolled));
  }

 private:
  const KeysInUse logs_;
  const std::shared_ptr<const UnpolledLogs> unpolled_;
};

// Polls until nothing comes any more.
Gen polls_to_the_end() {
  const auto react = [](const Gen& gen, const Context&, const Op& event) -> Gen {
    const bool is_end =
        event.f == log_ops::kPoll && event.type == OpType::ok && event.value.items().empty();
    return is_end ? nullptr : gen;
  };
  return gen::on_update(react, gen::delay(kAskAgainAfter, gen::repeat(invocation(log_ops::kPoll))));
}

class LogWorkload final : public Workload {
 public:
  explicit LogWorkload(const LogOptions& options) : options_(options) {}

  std::string_view object() const override { return "log"; }
  std::vector<Symbol> functions() const override {
    return {log_ops::kSend, log_ops::kPoll, log_ops::kAssign, log_ops::kRewind};
  }

  Gen generator() const override {
    const KeysInUse logs(options_.logs, options_.messages_per_log);
    if (options_.assigns_few) {
      return std::make_shared<FewLogsGenerator>(logs, std::make_shared<UnpolledLogs>());
    }
    const Op first = invocation(log_ops::kAssign, all_logs(options_.logs));
    return gen::then(gen::each_thread(gen::once(first)), std::make_shared<LogGenerator>(logs));
  }

  // A process that fails on its way begins again from the beginning. It waits before its first
  // poll, or no time would pass while each poll fails at once.
  Gen final_generator(const std::vector<Value>& logs) const override {
    if (logs.empty()) return nullptr;
    const Op rewind = invocation(log_ops::kRewind, Value::List(logs));
    const auto until_it_works = gen::until_ok(gen::delay(kAskAgainAfter, gen::repeat(rewind)));
    return gen::then(
        until_it_works,
        gen::sequence({gen::sleep(kReplicasAgree),
                       gen::each_process(gen::sequence(
                           {gen::once(rewind), gen::sleep(kAskAgainAfter), polls_to_the_end()}))}));
  }

  std::unique_ptr<Checker> checker() const override { return make_log(kReplicasAgree); }

 private:
  const LogOptions options_;
};

}  // namespace

std::unique_ptr<Workload> make_log_workload(const LogOptions& options) {
  return std::make_unique<LogWorkload>(options);
}

}  // namespace faultline
