#include "harness/import/operations/record_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/operations/endings.hpp"
#include "harness/import/operations/process_names.hpp"
#include "harness/import/times/operation_times.hpp"
#include "harness/store/jsonl/op_words.hpp"
#include "harness/store/jsonl/symbol_cache.hpp"
#include "harness/store/order/interval_history.hpp"

namespace faultline::formats {
namespace {

// Says what a record without a function may be instead.
std::string found_instead(const Edn& map) {
  constexpr std::size_t kMost = 5;
  std::string names;
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    const Edn& value = map.items[i + 1];
    if (map.items[i].name() == "f" && value.is_map()) {
      return ", found an object of columns; write a line for each operation, as pandas does with "
             "to_json(orient=\"records\", lines=True)";
    }
    if (i < 2 * kMost) names += ' ' + excerpt(map.items[i].name());
  }
  return names.empty() ? "" : ", found" + names;
}

// Returns an addition for errors that speak of "call" and "return", if the file has these times
// under other names.
std::string names_of_times(const Schema& schema) {
  const RolesOfTimes roles = roles_of_times(schema);
  Schema times;
  for (const Role role : {roles.moment, roles.other}) {
    if (schema.has(role)) times = times.with(schema.first(role), role);
  }
  return times.is_plain() ? "" : fmt::format(" (read as: {})", typed_options(times));
}

class OperationReader {
 public:
  OperationReader(const Records& records, const Schema& schema, OperationTimes& times)
      : records_(records),
        schema_(schema),
        times_(times),
        pass_(records),
        finder_(schema, {Role::f, Role::process, Role::key, Role::value, Role::args, Role::type,
                         Role::error, Role::result, Role::outcome, Role::expected,
                         Role::replacement, times.roles().moment, times.roles().other}) {
    constexpr std::size_t kShortest = 16;  // an operation may also have many lines
    const std::string_view text = records.source().text();
    intervals_.reserve(std::min(expected_ops(text), text.size() / kShortest));
  }

  Result<void> read_all() {
    for (std::size_t number = 0; (record_ = pass_.next()) != nullptr; ++number) {
      times_.begin(number);
      if (record_->is_torn) {
        add_torn();
      } else if (!add_record()) {
        return records_.source().error(record_->offset, "expected " + expected_);
      }
    }
    if (!pass_.fault()) return {};
    return records_.source().error(pass_.fault()->offset, pass_.fault()->what);
  }

  Result<RecordedHistory> history() && {
    const Source& source = records_.source();
    const bool has_ends = (named_ & (bit(times_.roles().other) | bit(Role::type))) != 0;
    const std::string missing = times_.what_is_missing(finder_.fields(), has_ends);
    if (!missing.empty()) {
      return Error{fmt::format("{}: {}{}", source.name(), missing, names_of_times(schema_))};
    }
    marks_.note_in(history_, SkippedLines::kMarks);
    if (of_nemesis_ > 0) {
      history_.notes.push_back(
          fmt::format("operations of the nemesis, which is not a client: {}", of_nemesis_));
    }
    const Result<void> settled = endings_.settle(source, intervals_.ops(), history_);
    if (!settled) return settled.error();
    for (Op& op : intervals_.ops()) {
      if (op.type == OpType::info) op.time = kNever;
    }
    if (const auto one = require_one_recording(); !one) return one.error();
    history_.format = "operations";
    history_.order_is_told = true;
    std::move(intervals_).finish(history_);
    history_.schema.fields.assign(finder_.fields().all().begin(), finder_.fields().all().end());
    finder_.unused().finish(history_);
    times_.finish(history_);
    processes_.finish(history_);
    if (const auto finished = pass_.finish(history_); !finished) return finished.error();
    return std::move(history_);
  }

 private:
  bool fail(std::string expected) {
    expected_ = std::move(expected);
    return false;
  }

  bool fail_at_time(const std::string& expected) {
    return fail(expected + names_of_times(schema_));
  }

  Result<void> require_one_recording() {
    if (!history_.clients_are_told) return {};
    const std::vector<std::uint32_t> repeated = intervals_.drop_repeated(records_.source().text());
    if (!repeated.empty()) {
      history_.notes.push_back(
          fmt::format("duplicate lines of a sequential client count once: {}, the first is line {}",
                      repeated.size(), repeated.front()));
    }
    const auto second = intervals_.second_recording();
    if (!second) return {};
    return Error{
        fmt::format("{}:{}: all times go back here, so the operations of a client would overlap: "
                    "is it a second history? Put each into a file of its own",
                    records_.source().name(), *second)};
  }

  // Returns whether the record is a mark of the test, such as {"phase":"warm-up"}: it has no part
  // of an operation but perhaps a type and one time, and holds no other object that might be one.
  bool is_mark(const Parts& parts) const {
    if ((parts.named & ~(bit(Role::type) | bit(times_.roles().moment))) != 0) return false;
    bool has_text = false;
    for (std::size_t i = 1; i < record_->tree.items.size(); i += 2) {
      const Edn& value = record_->tree.items[i];
      if (value.is_map() || (!value.items.empty() && value.items[0].is_map())) return false;
      has_text = has_text || !value.name().empty();
    }
    return has_text;
  }

  bool add_record() {
    const Edn& map = record_->tree.untagged();
    if (!map.is_map()) return fail("an operation, a JSON object" + found(&map));
    Parts parts = finder_.parts_of(map);
    named_ |= parts.named;
    if (is_mark(parts)) {
      marks_.see(record_->line);
      return true;
    }
    finder_.take_arguments(parts);
    if (intervals_.size() == 0) first_ = parts;
    return add(parts, map);
  }

  // A change may have been carried out, if the line still says which one it was.
  void add_torn() {
    history_.is_torn = true;
    Parts parts = finder_.parts_of(record_->tree);
    finder_.take_arguments(parts);
    const auto is_lost = [&](Role role) {
      return first_[role] != nullptr && parts[role] == nullptr;
    };
    const bool is_known = std::ranges::none_of(
        std::array{Role::f, Role::process, Role::key, Role::value, Role::args}, is_lost);
    for (const Role role : {Role::type, Role::error, Role::result, times_.roles().other}) {
      parts.set(role, nullptr);
    }
    parts.outcome_field = nullptr;
    parts.has_flags = false;
    const bool may_change = (traits_of(finder_.function_of(parts)) & kChanges) != 0;
    const bool is_added = is_known && may_change && add(parts, record_->tree);
    history_.has_lost_operation = may_change && !is_added;
    history_.notes.push_back(
        is_added
            ? fmt::format("line {}, the last one, was torn; how its operation ended is not known",
                          record_->line)
            : torn_line(record_->line));
  }

  bool add(Parts& parts, const Edn& map) {
    const std::string_view f = finder_.function_of(parts);
    if (f.empty()) return fail(R"(a function "f", such as "write")" + found_instead(map));
    const Edn* const client = parts[Role::process];
    if (is_of_nemesis(parts, f)) {
      ++of_nemesis_;
      return true;
    }
    Process process = 0;
    if (client != nullptr && !take_process(*client, process)) {
      return fail("a \"process\" from 0 or with a name, or none" + found(client));
    }
    Op invoked;
    invoked.f = symbols_.of(f);
    invoked.key = finder_.key_of(parts, map);
    if (parts[Role::value] != nullptr) invoked.value = argument_in(*parts[Role::value], schema_);
    const Edn* const call = parts[times_.roles().moment];
    if (call == nullptr || !times_.take_call(*call, invoked.time)) {
      return fail_at_time("the time of the \"call\", a number" + found(call));
    }
    if (parts.has_unknown) times_.see_other_fields(finder_.fields(), map, *call);
    const unsigned traits = traits_.of(invoked.f);
    if ((traits & kSwaps) != 0) finder_.take_swap(map, invoked.value);
    Op completed = invoked;
    if (!complete(parts, traits, completed)) return false;
    if (completed.time < invoked.time)
      return fail_at_time("a \"return\" that is not before the \"call\"");
    if ((traits & kOnlyReturns) != 0) invoked.value = Value();
    finder_.add_unused_arguments(parts, invoked.f, traits);
    finder_.unused().end(UnusedFields::kOperation, parts, completed, traits, record_->line);
    history_.clients_are_told = history_.clients_are_told && client != nullptr;
    intervals_.add(process, std::move(invoked), std::move(completed), record_->line);
    return true;
  }

  bool take_process(const Edn& client, Process& process) {
    if (!client.name().empty()) {
      process = processes_.of(client.name());
      return true;
    }
    const std::optional<std::int64_t> number = client.integer();
    if (!number || *number < -1) return false;
    const bool is_id = *number < 0 || *number >= IntervalHistory::kMostClients;  // of a thread
    process = is_id ? processes_.of(std::to_string(*number)) : static_cast<Process>(*number);
    if (!is_id) processes_.see(process);
    return true;
  }

  // `completed` is a copy of the invocation.
  bool complete(Parts& parts, unsigned traits, Op& completed) {
    const Endings::Operation operation{static_cast<std::uint32_t>(2 * intervals_.size() + 1),
                                       record_->line};
    const Edn* const end = parts[times_.roles().other];
    const bool has_returned = end != nullptr && times_.has_returned(*end, completed.time);
    completed.type = has_returned ? OpType::ok : OpType::info;
    if (parts[Role::error] != nullptr) completed.error = symbols_.of(parts[Role::error]->name());
    if (!endings_.decide(parts, traits, operation, completed)) return fail(endings_.expected());
    if (records_.is_table && (traits & kOnlyReturns) != 0) parts.named |= bit(Role::value);
    endings_.see_fields(parts, traits, operation, completed);
    if (completed.type == OpType::info || (completed.type == OpType::fail && !has_returned)) {
      completed.time = kNever;
    } else if (end == nullptr || !times_.take_return(*end, completed.time)) {
      return fail_at_time(R"(the time of the "return", a number, unless the type is "info")" +
                          found(end));
    }
    if (!record_->unclear.empty()) endings_.doubt(operation, record_->unclear);
    if (times_.lasted_nothing()) endings_.doubt(operation, "a duration of 0");
    return true;
  }

  const Records& records_;
  const Schema& schema_;
  OperationTimes& times_;
  Records::Pass pass_;
  const Record* record_ = nullptr;
  PartFinder finder_;
  Endings endings_{schema_, finder_, records_};
  RecordedHistory history_;
  IntervalHistory intervals_;
  ProcessNames processes_;
  SymbolCache symbols_;
  TraitsCache traits_;
  SkippedLines marks_;
  std::size_t of_nemesis_ = 0;
  unsigned named_ = 0;  // the roles that any record has
  Parts first_;         // of the first operation; it only says which parts that has
  std::string expected_;
};

Result<RecordedHistory> read_with(const Records& records, const Schema& schema,
                                  OperationTimes& times) {
  for (;;) {
    OperationReader reader(records, schema, times);
    const Result<void> read = reader.read_all();
    const Result<bool> fit = times.settle_units(read.has_value());
    if (!fit) return Error{fmt::format("{}: {}", records.source().name(), fit.error().message)};
    if (*fit && !read) return read.error();
    if (*fit) return std::move(reader).history();
  }
}

}  // namespace

Result<RecordedHistory> read_operations(const Records& records, const Schema& schema) {
  auto converted = converted_times(records, schema);
  if (!converted) {
    return Error{fmt::format("{}: {}", records.source().name(), converted.error().message)};
  }
  // A field in which no operation has a duration must not be read as the time of the return.
  const bool lacks_durations = !*converted && roles_of_times(schema).other == Role::duration;
  const Schema used =
      lacks_durations ? schema.with(schema.first(Role::duration), Role::unknown) : schema;
  OperationTimes times(used, std::move(*converted));
  return read_with(records, used, times);
}

}  // namespace faultline::formats
