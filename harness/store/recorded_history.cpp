#include "harness/store/recorded_history.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <utility>

namespace faultline {
namespace {

constexpr std::string_view kUnknownClients = "unknown";

}  // namespace

void take_for_values(const Value& initial, RecordedHistory& history) {
  for (const Value& value : initial.items()) {
    if (!value.is_text() || !history.words_for_errors.contains(value.text())) continue;
    const Symbol error = Symbol::of(value.text());
    for (Op& op : history.ops) {
      if (op.type != OpType::fail || op.error != error || !op.value.is_nothing()) continue;
      op.type = OpType::ok;
      op.value = value;
      op.error = {};
    }
  }
}

namespace {

// A user's model gets a client by the name that it has in the file, and results stay as they are.
void name_owners_literally(RecordedHistory& history) {
  for (Op& op : history.ops) {
    if (op.is_nemesis() || op.type != OpType::invoke || !op.value.is_nothing()) continue;
    const Process client = history.client_of(op.process);
    const auto name = history.process_names.find(client);
    op.value = name == history.process_names.end() ? Value(client) : Value(name->second);
  }
}

}  // namespace

void let_clients_own(RecordedHistory& history) {
  if (history.schema.operations) return name_owners_literally(history);
  if (history.clients.empty() && history.clients_are_told) return;
  std::map<Process, Value> owners;  // of what is under way, if we name them
  for (Op& op : history.ops) {
    if (op.is_nemesis()) continue;
    if (op.type != OpType::invoke) {
      // A fencing token, and not the owner again, though it is the same number.
      const auto owner = owners.extract(op.process);
      if (owner && owner.mapped() == op.value)
        op.value = Value::List{Value::List{"token", op.value}};
      continue;
    }
    if (!op.value.is_nothing()) continue;
    const auto client = history.clients.find(op.process);
    if (client != history.clients.end()) op.value = Value(client->second);
    if (!history.clients_are_told) op.value = Value(0);
    if (!op.value.is_nothing()) owners[op.process] = op.value;
  }
}

void join_clients(RecordedHistory& history) {
  std::map<Process, std::size_t> unknown;  // by process: the invocation of its last op, if it is so
  Process next = 0;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    next = std::max(next, op.process + 1);
    if (op.type == OpType::invoke) unknown[op.process] = i;
    if (op.type == OpType::ok || op.type == OpType::fail) unknown.erase(op.process);
  }
  const auto is_unknown = [&](std::size_t i) {
    const auto last = unknown.find(history.ops[i].process);
    return last != unknown.end() && i >= last->second;
  };
  std::map<Process, Process> clients = history.clients;
  for (const auto& [process, client] : history.clients) clients[client] = client;
  std::set<Process> busy;
  std::set<Process> several_at_once;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const auto client = clients.find(history.ops[i].process);
    if (client == clients.end() || is_unknown(i)) continue;
    const bool begins = history.ops[i].type == OpType::invoke;
    if (begins && !busy.insert(client->second).second) several_at_once.insert(client->second);
    if (!begins) busy.erase(client->second);
  }
  std::erase_if(clients, [&](const auto& of) { return several_at_once.contains(of.second); });
  std::map<Process, Process> alone;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    Op& op = history.ops[i];
    const auto client = clients.find(op.process);
    if (client == clients.end()) continue;
    if (is_unknown(i)) {
      const auto [known, is_new] = alone.emplace(op.process, next);
      if (is_new) ++next;
      op.process = known->second;
    } else {
      op.process = client->second;
    }
  }
}

void reserve_ops(History& ops, std::size_t count) {
  constexpr std::size_t kHugePage = std::size_t{2} << 20;
  ops.reserve(count);
  void* begin = ops.data();
  std::size_t bytes = ops.capacity() * sizeof(Op);
  if (std::align(kHugePage, 4 * kHugePage, begin, bytes) == nullptr) return;
  (void)::madvise(begin, bytes / kHugePage * kHugePage, MADV_HUGEPAGE);
}

std::size_t expected_ops(std::string_view text) {
  constexpr std::size_t kShortest = 12;  // of an op, however many lines are empty
  std::size_t count = 1;
  for (std::size_t at = 0; (at = text.find('\n', at)) != std::string_view::npos; ++at) ++count;
  return std::min(count, text.size() / kShortest + 1);
}

void RecordedHistory::expect_op_a_line(std::string_view text) {
  const std::size_t most = expected_ops(text);
  reserve_ops(ops, most);
  lines.reserve(most);
}

std::size_t RecordedHistory::last_event_in_file() const {
  return static_cast<std::size_t>(lines.rend() - std::max_element(lines.rbegin(), lines.rend())) -
         1;
}

Value RecordedHistory::told_of_clients() const {
  if (!clients_are_told) return Value(kUnknownClients);
  if (clients.empty()) return {};
  Value::List pairs;
  for (const auto& [process, client] : clients) pairs.emplace_back(process, client);
  return Value(std::move(pairs));
}

bool RecordedHistory::take_clients(const Value& told) {
  if (told == Value(kUnknownClients)) {
    clients_are_told = false;
    return true;
  }
  const auto is_process = [](std::int64_t number) {
    return number >= 0 && number <= std::numeric_limits<Process>::max();
  };
  for (const Value& each : told.items()) {
    if (!each.is_pair()) return false;
    const auto [process, client] = each.pair();
    if (!is_process(process) || !is_process(client)) return false;
    clients.emplace(static_cast<Process>(process), static_cast<Process>(client));
  }
  return true;
}

}  // namespace faultline
