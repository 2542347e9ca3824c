#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/formats/etcd_calls.hpp"
#include "harness/import/formats/etcd_json.hpp"
#include "harness/import/formats/formats.hpp"
#include "harness/import/formats/json_objects.hpp"
#include "harness/store/order/interval_history.hpp"

namespace faultline::formats {
namespace {

constexpr std::size_t kNone = std::string_view::npos;

// What looks like a report of etcd's tests, and is none that can be read.
std::string_view advice_on(std::string_view operation) {
  if (operation.find("\"Type\"") == kNone) {
    return ". Is it a list of Porcupine's operations? Only the model in your program knows what "
           "Input and Output mean: give Input the exported fields Op, Key and Value. If Op is a "
           "number, say what it means, as in --function get=0,put=1,append=2";
  }
  if (operation.find("\"WithPrefix\"") != kNone) {
    return ". It is a report of etcd's tests as they were until 2023: run newer ones";
  }
  return {};
}

// The operations of a file, one after the other.
class Operations {
 public:
  explicit Operations(const Source& source) : source_(source), objects_(source) {}

  enum class Outcome { operation, end, fault };
  Outcome next(EtcdOperation& out) {
    std::string_view object;
    const auto found = objects_.next(object);
    if (found == JsonObjects::Outcome::end) return Outcome::end;
    if (found == JsonObjects::Outcome::fault) {
      const bool begins = source_.text().substr(objects_.offset()).starts_with('{');
      return fail(begins ? kUnclosed : R"(expected an operation, {"ClientId":...})");
    }
    auto outcome = reader_.read(object, out);
    if (outcome == EtcdJsonReader::Outcome::no_json) {
      if (!objects_.widen(object)) return fail(kUnclosed);
      outcome = reader_.read(object, out);
    }
    if (outcome == EtcdJsonReader::Outcome::good) return Outcome::operation;
    if (outcome == EtcdJsonReader::Outcome::bad) {
      return fail(
          fmt::format("in this operation: expected {}{}", reader_.expected(), advice_on(object)));
    }
    const Fault fault = fault_of_json(object);
    return fail("expected an operation, a JSON object" + fault.what, fault.offset);
  }

  std::uint32_t line() const { return objects_.line(); }  // of the operation, from 1
  Error error() const { return source_.error(objects_.offset() + place_, expected_); }

 private:
  static constexpr const char* kUnclosed = "expected a '}' that closes this object, found the end";

  Outcome fail(std::string_view what, std::size_t place = 0) {
    expected_ = what;
    place_ = place;
    return Outcome::fault;
  }

  const Source& source_;
  JsonObjects objects_;
  EtcdJsonReader reader_;
  std::string expected_;
  std::size_t place_ = 0;  // in the operation, of what was found instead
};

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

std::optional<std::int64_t> only_client(std::string_view text) {
  if (!looks_like_operations_json(text)) return std::nullopt;
  constexpr std::string_view kName = "\"ClientI";  // ClientId, or ClientID
  std::optional<std::int64_t> only;
  for (std::size_t at = 0; (at = text.find(kName, at)) != kNone; at += kName.size()) {
    const std::size_t digits = text.find_first_not_of("dD\": \t", at + kName.size());
    std::int64_t client = 0;
    if (digits == kNone) return std::nullopt;
    const char* const end = text.data() + text.size();
    if (std::from_chars(text.data() + digits, end, client).ec != std::errc{}) return std::nullopt;
    if (only && *only != client) return std::nullopt;
    only = client;
  }
  return only;
}

Result<RecordedHistory> read_operations_json(const Source& source) {
  // A list that is taken apart by its keys must not fill the memory.
  constexpr std::size_t kMostCalls = 100'000'000;
  EtcdCalls etcd;
  EtcdOperation operation;
  Operations all(source);
  Operations::Outcome outcome = all.next(operation);
  for (; outcome == Operations::Outcome::operation; outcome = all.next(operation))
    etcd.learn(operation);
  if (outcome == Operations::Outcome::fault) return all.error();

  IntervalHistory intervals;
  std::vector<EtcdCall> calls;
  Operations again(source);
  while (again.next(operation) == Operations::Outcome::operation) {
    calls.clear();
    etcd.translate(operation, calls);
    for (EtcdCall& call : calls) {
      call.invocation.time = operation.call;
      Op invoked = call.invocation;
      Op completed = completion_of(operation, std::move(call));
      intervals.add(static_cast<Process>(operation.client), std::move(invoked),
                    std::move(completed), again.line());
    }
    if (intervals.size() > kMostCalls) {
      return source.error(0, fmt::format("expected no more than {} operations on keys, of which a "
                                         "list has one for each key in it",
                                         kMostCalls));
    }
  }
  RecordedHistory history;
  history.format = "operations-json";
  history.order_is_told = true;
  std::move(intervals).finish(history);
  for (std::string& note : etcd.notes()) history.notes.push_back(std::move(note));
  history.notes.emplace_back(
      "each key is judged for itself: its values, and not the revisions that etcd gave");
  return history;
}

}  // namespace faultline::formats
