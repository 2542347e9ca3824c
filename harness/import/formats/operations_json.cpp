#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <utility>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/formats/etcd_calls.hpp"
#include "harness/import/formats/formats.hpp"
#include "harness/import/records/brackets.hpp"
#include "harness/import/records/records.hpp"
#include "harness/store/order/interval_history.hpp"

namespace faultline::formats {
namespace {

constexpr std::size_t kNone = std::string_view::npos;

// What looks like a report of etcd's tests, and is none that can be read.
std::string_view advice_on(std::string_view operation) {
  if (operation.find("\"Type\"") == kNone) {
    return ". Is it a list of Porcupine's operations? Only the model in your program knows what "
           "Input and Output mean: give Input the exported fields Op, Key and Value. If Op is a "
           "number, say what it means, as in --function get=0,put=1,append=2; for any other "
           "object, pass your own program with --model";
  }
  if (operation.find("\"WithPrefix\"") != kNone) {
    return ". This report has the format that etcd's tests used until 2023: run a newer version of "
           "them";
  }
  return {};
}

// Returns the operations of the file, each with its line.
Result<std::deque<std::pair<EtcdOperation, std::uint32_t>>> operations_in(const Source& source) {
  std::deque<std::pair<EtcdOperation, std::uint32_t>> all;
  const Records records = json_records(source, {}).value();
  Records::Pass pass(records);
  while (const Record* const record = pass.next()) {
    if (record->is_torn)
      return source.error(record->offset, "expected a '}' that closes this object, found the end");
    Result<EtcdOperation> operation = etcd_operation_in(record->tree);
    if (!operation) {
      return source.error(record->offset,
                          fmt::format("in this operation: expected {}{}", operation.error().message,
                                      advice_on(record->tree.source)));
    }
    all.emplace_back(std::move(*operation), record->line);
  }
  if (pass.fault()) return source.error(pass.fault()->offset, pass.fault()->what);
  return all;
}

Op completion_of(const EtcdOperation& operation, EtcdCall&& call) {
  Op op = completion(call.invocation, call.outcome, call.error);
  op.value = std::move(call.result);
  op.time = call.outcome == OpType::info ? kNever : operation.end;
  if (op.error.empty()) op.error = error_symbol(operation.error);
  return op;
}

}  // namespace

bool looks_like_operations_json(std::string_view text) {
  constexpr std::string_view kNames[] = {"ClientId", "ClientID", "Input",
                                         "Call",     "Output",   "Return"};
  text = first_json_object(text);
  const std::size_t quote = text.find_first_not_of(" \t\r\n", 1);
  if (text.empty() || quote == kNone || text[quote] != '"') return false;
  const std::string_view name = text.substr(quote + 1);
  return std::any_of(std::begin(kNames), std::end(kNames), [&](std::string_view known) {
    return name.starts_with(known) && name.substr(known.size()).starts_with('"');
  });
}

Result<RecordedHistory> read_operations_json(const Source& source) {
  // A list that is taken apart by its keys must not fill the memory.
  constexpr std::size_t kMostCalls = 100'000'000;
  EtcdCalls etcd;
  auto operations = operations_in(source);
  if (!operations) return operations.error();
  for (const auto& [operation, line] : *operations) etcd.learn(operation);
  IntervalHistory intervals;
  std::vector<EtcdCall> calls;
  for (; !operations->empty(); operations->pop_front()) {
    const auto& [operation, line] = operations->front();
    calls.clear();
    etcd.translate(operation, calls);
    for (EtcdCall& call : calls) {
      call.invocation.time = operation.call;
      Op invoked = call.invocation;
      Op completed = completion_of(operation, std::move(call));
      intervals.add(static_cast<Process>(operation.client), std::move(invoked),
                    std::move(completed), line);
    }
    if (intervals.size() > kMostCalls) {
      return source.error(0, fmt::format("expected no more than {} operations on keys, where a "
                                         "list counts once for each of its keys",
                                         kMostCalls));
    }
  }
  RecordedHistory history;
  history.format = "operations-json";
  history.order_is_told = true;
  std::move(intervals).finish(history);
  for (std::string& note : etcd.notes()) history.notes.push_back(std::move(note));
  history.notes.emplace_back(
      "each key is judged separately, by its values and not by etcd's revisions");
  return history;
}

}  // namespace faultline::formats
