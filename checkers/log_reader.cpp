#include "checkers/log_reader.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "checkers/log.hpp"
#include "harness/core/invocation_flags.hpp"

namespace faultline {
namespace {

// The clients of a run send only integers, so anything else is an answer that they misread.
std::optional<LogEntry> entry_of(const Value& value, const LogStep& step) {
  if (!step.is_micro && !value.is_pair()) return std::nullopt;
  const Value::List parts = value.items();
  if (parts.size() != 2 || !parts[0].is_integer()) return std::nullopt;
  return LogEntry{parts[0].integer(), parts[1]};
}

bool read_poll(const Value& value, LogStep& step) {
  for (const Value& of_log : value.items()) {
    const Value::List parts = of_log.items();
    if (parts.size() != 2 || (!step.is_micro && !parts[0].is_integer())) return false;
    if (step.is_micro && parts[1].items().empty()) continue;
    std::vector<LogEntry>& entries = step.read[parts[0]];
    // One entry alone is [[offset, message]], a list of a pair.
    for (const Value& each : parts[1].items()) {
      const auto entry = entry_of(each, step);
      if (!entry) return false;
      entries.push_back(*entry);
    }
  }
  return true;
}

// `answer` is [offset message]. In Jepsen's form the offset may be nil or missing.
bool read_send(const Value& log, const Value& message, const Value& answer, LogStep& step) {
  step.logs = {log};
  step.message = message;
  if (step.outcome != OpType::ok) return true;
  if (step.is_micro && (answer == message || answer == Value(Value::List{Value(), message}))) {
    return true;
  }
  const auto entry = entry_of(answer, step);
  if (entry) step.read[log] = {*entry};
  return entry && entry->message == message;
}

// A poll shows what the log holds even if its transaction did not commit.
bool read_micro_ops(const Value& asked, const Value& answered, const LogStep& whole,
                    std::vector<LogStep>& steps) {
  const Value::List calls = asked.items();
  const bool is_answered = has_log_steps(answered) && answered.items().size() == calls.size();
  if (!is_answered && whole.outcome == OpType::ok) return false;
  const Value::List answers = is_answered ? answered.items() : calls;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const Value::List& call = calls[i].list();
    const Value::List& answer = answers[i].list();
    LogStep& step = steps.emplace_back(whole);
    step.is_micro = true;
    step.f = Symbol::of(call[0].text());
    const bool fits = answer[0] == call[0] &&
                      (step.f == log_ops::kPoll
                           ? answer.size() == 1 || read_poll(answer[1], step)
                           : answer[1] == call[1] && read_send(call[1], call[2], answer[2], step));
    if (!fits) return false;
  }
  return true;
}

// Returns false if the op is none that this checker knows. Only in Jepsen's form may logs have
// names.
bool read_steps(const Op& invoked, const Value& answer, bool has_names, LogStep step,
                std::vector<LogStep>& steps) {
  if (has_log_steps(invoked.value)) return read_micro_ops(invoked.value, answer, step, steps);
  // A poll that is recorded as one whole operation has only its answer.
  if (step.f == log_ops::kPoll && has_log_steps(answer))
    return read_micro_ops(answer, answer, step, steps);
  if (step.f == log_ops::kDebug) return true;
  if (step.f == log_ops::kAssign && invoked.error == kFromBeginning) step.f = log_ops::kRewind;
  bool fits = step.f == log_ops::kCrash;
  if (step.f == log_ops::kAssign || step.f == log_ops::kRewind || step.f == log_ops::kSubscribe) {
    step.logs = invoked.value.items();
    fits = has_names || std::ranges::all_of(step.logs, &Value::is_integer);
  } else if (step.f == log_ops::kPoll) {
    fits = step.outcome != OpType::ok || read_poll(answer, step);
  } else if (step.f == log_ops::kSend) {
    fits = invoked.key.is_integer() && invoked.value.is_integer() &&
           read_send(invoked.key, invoked.value, answer, step);
  }
  steps.push_back(std::move(step));
  return fits;
}

}  // namespace

bool has_log_steps(const Value& value) {
  const auto is_step = [](const Value& step) {
    if (!step.is_list() || step.list().empty() || !step.list()[0].is_text()) return false;
    const std::string& name = step.list()[0].text();
    const std::size_t size = step.list().size();
    return (name == log_ops::kSend.name() && size == 3) ||
           (name == log_ops::kPoll.name() && size <= 2);
  };
  return value.is_list() && !value.list().empty() && std::ranges::all_of(value.list(), is_step);
}

OpResult<std::vector<LogStep>> read_log_steps(const History& history) {
  const auto keys = split_by_key(history);
  if (!keys) return keys.error();
  const bool is_jepsens = std::ranges::any_of(history, has_log_steps, &Op::value);
  std::vector<LogStep> steps;
  for (const Partition& partition : *keys) {
    for (const Operation& operation : partition.operations) {
      const Op& invoked = history[operation.invocation];
      const bool has_ended = operation.completion != Operation::kOpen;
      const std::uint32_t event = has_ended ? operation.completion : operation.invocation;
      const LogStep step{operation, invoked.process, invoked.f, outcome_of(history, operation)};
      if (!read_steps(invoked, history[event].value, is_jepsens, step, steps)) {
        return OpError{
            event, "expected send, poll, assign or rewind as described in checkers/log.hpp, not " +
                       to_string(history[event])};
      }
    }
  }
  std::set<std::pair<Value, Value>> sent;
  for (const LogStep& step : steps) {
    if (step.f != log_ops::kSend || !step.is_micro ||
        sent.emplace(step.logs.front(), step.message).second)
      continue;
    return OpError{step.operation.invocation,
                   "sends " + step.message.to_string() + " to the same log for the second time"};
  }
  std::ranges::stable_sort(steps, {},
                           [](const LogStep& step) { return step.operation.completion; });
  return steps;
}

std::vector<const LogStep*> find_cycle_of_polls(const std::vector<LogStep>& steps) {
  using Transaction = std::uint32_t;  // the position of its invocation
  std::map<std::pair<Value, Value>, Transaction> senders;
  for (const LogStep& step : steps) {
    if (step.f != log_ops::kSend || !step.is_micro) continue;
    senders[{step.logs.front(), step.message}] = step.operation.invocation;
  }
  // These say for each transaction whose messages it polled, and who polled its own.
  std::map<Transaction, std::map<Transaction, const LogStep*>> sources;
  std::map<Transaction, std::set<Transaction>> readers;
  for (const auto& [message, sender] : senders) readers[sender];
  for (const LogStep& step : steps) {
    const Transaction reader = step.operation.invocation;
    if (step.f != log_ops::kPoll || step.outcome != OpType::ok || !readers.contains(reader)) {
      continue;
    }
    for (const auto& [log, entries] : step.read) {
      for (const LogEntry& entry : entries) {
        const auto sender = senders.find({log, entry.message});
        if (sender == senders.end()) continue;
        sources[reader].emplace(sender->second, &step);
        readers[sender->second].insert(reader);
      }
    }
  }
  // Take away those that can commit first, until only cycles and their readers are left.
  std::vector<Transaction> ready;
  for (const auto& [sender, its_readers] : readers) {
    if (!sources.contains(sender)) ready.push_back(sender);
  }
  for (std::size_t i = 0; i < ready.size(); ++i) {
    for (const Transaction reader : readers[ready[i]]) {
      sources[reader].erase(ready[i]);
      if (!sources[reader].empty()) continue;
      sources.erase(reader);
      ready.push_back(reader);
    }
  }
  if (sources.empty()) return {};
  std::vector<const LogStep*> path;
  std::map<Transaction, std::ptrdiff_t> places;  // in the path
  Transaction at = sources.begin()->first;
  while (places.emplace(at, std::ssize(path)).second) {
    const auto [sender, poll] = *sources[at].begin();
    path.push_back(poll);
    at = sender;
  }
  return {path.begin() + places[at], path.end()};
}

}  // namespace faultline
