#include "harness/import/judgement/other_readings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/import/conventions/number_texts.hpp"
#include "harness/import/operations/outcomes.hpp"

namespace faultline {
namespace {

using ValueSet = boost::unordered_flat_set<Value>;

bool adds_to_a_number(const Op& op) {
  return !op.is_nemesis() && is_one_of(op.f.name(), {"add", "increment"});
}

// Go's atomic.AddInt64 returns 7, and that is recorded: add 7. Then each total comes once, and what
// was added is by how much it is more than the one before.
std::optional<OtherReading> totals_of_additions(const RecordedHistory& history,
                                                std::string_view model) {
  constexpr std::size_t kFew = 3;
  std::map<std::int64_t, std::int64_t> totals;  // and what was added
  for (const Op& op : history.ops) {
    if (!adds_to_a_number(op) || op.type != OpType::invoke) continue;
    if (!op.value.is_integer() || !totals.emplace(op.value.integer(), 0).second) return {};
  }
  if (model != "counter" || totals.size() < kFew || totals.begin()->first <= 0) return std::nullopt;
  std::int64_t before = 0;
  for (auto& [total, added] : totals) added = total - std::exchange(before, total);
  OtherReading other{history, "if the value of an add is the new total", "record what was added"};
  for (Op& op : other.history.ops) {
    if (!adds_to_a_number(op) || !op.value.is_integer()) continue;
    const auto total = totals.find(op.value.integer());
    if (total != totals.end()) op.value = Value(total->second);
  }
  return other;
}

// [version value], of updates too, which then seem to write what no other one expects.
std::optional<OtherReading> versions_before_values(const RecordedHistory& history,
                                                   std::string_view model) {
  const auto is_other = [](const Op& op) {
    const Value::List parts = op.value.items();
    const bool is_versioned = parts.size() == 2 && (parts[0].is_integer() || parts[0].is_nothing());
    return !op.is_nemesis() && !op.value.is_nothing() && !is_versioned;
  };
  const bool may_be = model == "register" || model == "cas-register";
  if (!may_be || std::ranges::any_of(history.ops, is_other)) return std::nullopt;
  return OtherReading{history, "if its values are [version value]",
                      "use --model versioned-register", "versioned-register"};
}

// "NA" or 0 where only other numbers were written, or -1 from a queue into which nobody put it.
std::optional<OtherReading> a_word_for_nothing(const RecordedHistory& history,
                                               std::string_view model) {
  if (history.nil_read_unconstrained || model == "counter") return std::nullopt;
  if (std::ranges::count(history.ops, kAppend, &Op::f) > 0) return {};  // it was put together
  const ValueSet written = written_values(history.ops);
  const bool reads_all = model == "set" || model == "bag";
  std::optional<Value> word;
  for (const Op& op : history.ops) {
    if (!is_reported_result(op) || op.value.is_nothing() || written.contains(op.value)) continue;
    const bool is_list = op.value.is_list() && (reads_all || !op.value.list().empty());
    if (is_list || (word && *word != op.value)) return std::nullopt;
    word = op.value;
  }
  if (!word) return std::nullopt;
  const bool is_sign = *word == Value(0) || *word == Value(-1) || word->is_list();
  const bool writes_texts = std::ranges::any_of(written, &Value::is_text);
  const bool is_nothing = writes_texts
                              ? word->is_list() || *word == "" || *word == "-1" ||
                                    (word->is_text() && formats::tells_of_absence(word->text()))
                              : word->is_text() || is_sign;
  if (!is_nothing) return std::nullopt;
  OtherReading other{history, fmt::format("if {} means that the key was absent", word->to_string()),
                     "record null instead"};
  if (model.ends_with("register") || model == "kv")
    other.then +=
        ", or, if the object held it at first, use --initial " + shell_word(word->to_string());
  for (Op& op : other.history.ops) {
    if (!op.is_nemesis() && returns_values(op.f) && op.value == *word) op.value = Value();
  }
  return other;
}

// A queue of Python has put and get, too. It gives each item once. Keys are those of a map rather,
// but a map seldom gives many values without one that comes twice.
std::optional<OtherReading> queue_of_puts(const RecordedHistory& history, std::string_view model) {
  constexpr std::size_t kFew = 2;
  constexpr std::size_t kFewOfAKey = 5;
  const Symbol put = Symbol::of("put");
  const Symbol get = Symbol::of("get");
  const bool has_key = model == "kv";
  if (std::ranges::count(history.schema.functions, "put", &FunctionName::known) > 0)
    return std::nullopt;
  if (!has_key && (model != "register" || !history.has_puts_without_key)) return std::nullopt;
  boost::unordered_flat_map<Value, ValueSet> taken;  // of each key
  std::size_t most = 0;
  for (const Op& op : history.ops) {
    if (has_key && !op.is_nemesis() && op.f != put && op.f != get) return std::nullopt;
    if (!is_reported_result(op) || op.value.is_nothing()) continue;
    ValueSet& items = taken[op.key];
    if (!items.insert(op.value).second) return std::nullopt;
    most = std::max(most, items.size());
  }
  if (most < (has_key ? kFewOfAKey : kFew)) return std::nullopt;
  OtherReading other{history, "if it is a queue", "use --function enqueue=put,dequeue=get",
                     "fifo-queue"};
  for (Op& op : other.history.ops) {
    if (!op.is_nemesis()) op.f = returns_values(op.f) ? f::kDequeue : f::kEnqueue;
  }
  return other;
}

// The member that was read as the key may name the node that was asked.
std::optional<OtherReading> one_object(const RecordedHistory& history, std::string_view) {
  if (!history.has_guessed_keys) return std::nullopt;
  OtherReading other{history, "if the third column does not name the object",
                     "name the columns with --columns, or in a line above them"};
  for (Op& op : other.history.ops) op.key = Value();
  return other;
}

// A last line that was torn may have written the first value that was read and that nobody wrote.
std::optional<OtherReading> torn_write(const RecordedHistory& history, std::string_view model) {
  // The last of all events cannot explain an earlier one, but operations stand in any order.
  if (!history.has_lost_operation) return std::nullopt;
  const ValueSet written = written_values(history.ops);
  std::optional<Op> write;
  Process next = 0;
  for (const Op& op : history.ops) {
    next = std::max(next, op.process + 1);
    if (write || !is_reported_result(op)) continue;
    const Symbol f = op.f == f::kDequeue           ? f::kEnqueue
                     : op.f != f::kRead            ? Symbol::of("put")
                     : model.ends_with("register") ? f::kWrite
                                                   : f::kAdd;
    for (const Value& part : f == f::kAdd ? op.value.items() : Value::List{op.value}) {
      if (!part.is_nothing() && !written.contains(part)) write = invocation(f, part, op.key);
    }
  }
  if (!write) return std::nullopt;
  write->process = next;
  OtherReading other{
      history, fmt::format("if the last line, which is torn, wrote {}", write->value.to_string()),
      "complete that line"};
  other.history.ops.insert(other.history.ops.begin(), std::move(*write));
  other.history.lines.insert(other.history.lines.begin(), 1);
  return other;
}

struct Holder {
  bool writes = false;
  int again = 0;  // how often it took the lock besides

  // Whether the op, which is ok, takes the lock again or gives that back.
  bool sees_again(const Op& op) {
    const std::string_view f = op.f.name();
    if (f.starts_with("acquire")) {
      again += writes ? 1 : 0;
      return std::exchange(writes, writes || f == "acquire-write");
    }
    // A writer that goes on as a reader releases the write lock first.
    if (again > 0 && !(writes && f == "release-write")) return again-- > 0;
    writes = false;
    return false;
  }
};

// The holder of a write lock may take it again, as in Java.
std::optional<OtherReading> locks_taken_again(const RecordedHistory& history,
                                              std::string_view model) {
  if (model != "read-write-lock" || !history.clients_are_told) return std::nullopt;
  std::map<std::pair<Process, Value>, Holder> holders;
  std::vector<bool> is_again(history.ops.size());
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis() || op.type != OpType::ok) continue;
    is_again[i] = holders[{op.process, op.key}].sees_again(op);
  }
  if (std::ranges::count(is_again, true) == 0) return std::nullopt;
  OtherReading other{history, "if the holder of the write lock may acquire it again",
                     "if it may not, use --model read-write-lock"};
  forget_endings(other.history.ops, [&](std::size_t i) { return is_again[i]; });
  return other;
}

// Returns whether the operation leaves a value other than nil.
bool leaves_a_value(const Op& op) {
  if (op.f == f::kWrite) return !op.value.is_nothing();
  return op.f == f::kCas && op.value.items().size() == 2 && !op.value.items()[1].is_nothing();
}

bool returned_nil(const Op& op) {
  return op.f == f::kRead && op.type == OpType::ok && !op.is_nemesis() && op.value.is_nothing();
}

}  // namespace

void forget_endings(History& ops, const std::function<bool(std::size_t)>& is_meant) {
  // A client that does not know how an operation ended goes on as another process.
  boost::unordered_flat_map<Process, Process> further;
  Process next = 0;
  for (const Op& op : ops) next = std::max(next, op.process + 1);
  for (std::size_t i = 0; i < ops.size(); ++i) {
    Op& op = ops[i];
    if (op.is_nemesis()) continue;
    const Process process = op.process;
    if (further.contains(process)) op.process = further.at(process);
    if (op.type == OpType::invoke || op.type == OpType::info || !is_meant(i)) continue;
    op.type = OpType::info;
    further[process] = next++;
  }
}

bool returns_values(Symbol f) {
  return is_one_of(f.name(), {"read", "get", "dequeue", "pop"});
}

bool is_reported_result(const Op& op) {
  return !op.is_nemesis() && op.type == OpType::ok && returns_values(op.f);
}

bool leaves_values(Symbol f) {
  return is_one_of(f.name(), {"write", "put", "enqueue", "push", "add", "cas"});
}

ValueSet written_values(const History& history) {
  ValueSet written;
  for (const Op& op : history) {
    if (op.is_nemesis() || op.type != OpType::invoke || !leaves_values(op.f)) continue;
    for (const Value& part : op.f == f::kCas ? op.value.items() : Value::List{op.value}) {
      written.insert(part);
    }
  }
  return written;
}

bool is_object(const Value& value) {
  const auto is_member = [](const Value& member) {
    return member.is_list() && member.list().size() == 2 && member.list()[0].is_text();
  };
  return value.is_list() && !value.list().empty() && std::ranges::all_of(value.list(), is_member);
}

std::optional<std::string> path_to_written(const Value& answer, const ValueSet& written) {
  if (written.contains(answer)) return "";
  if (!is_object(answer)) return std::nullopt;
  for (const Value& member : answer.list()) {
    if (const auto rest = path_to_written(member.list()[1], written))
      return '.' + member.list()[0].text() + *rest;
  }
  return std::nullopt;
}

const std::vector<MakeReading>& excuses() {
  static const std::vector<MakeReading> kAll{totals_of_additions, versions_before_values,
                                             a_word_for_nothing, queue_of_puts, locks_taken_again};
  return kAll;
}

const std::vector<MakeReading>& excuses_of_any_model() {
  static const std::vector<MakeReading> kAll{torn_write, clocks_apart, one_object};
  return kAll;
}

std::optional<OtherReading> absence_as_failure(const RecordedHistory& history, std::string_view) {
  const auto found_nothing = [](const Op& op) {
    return op.type == OpType::fail && !op.is_nemesis() && returns_values(op.f) &&
           formats::tells_of_absence(op.error.name());
  };
  const auto first = std::ranges::find_if(history.ops, found_nothing);
  if (history.nil_read_unconstrained || first == history.ops.end()) return std::nullopt;
  OtherReading other{
      history,
      fmt::format("if a read that failed with \"{}\" found the key absent", first->error.name()),
      "record it as ok, with null"};
  for (Op& op : other.history.ops) {
    if (!found_nothing(op)) continue;
    op.type = OpType::ok;
    op.value = Value();
  }
  return other;
}

std::string note_on_nil_reads(const RecordedHistory& history, bool begins_with_value,
                              bool must_be_new) {
  if (!history.nil_read_unconstrained) return {};
  ValueSet written;  // keys
  // Says, for the open write of a process, whether it leaves a value; and for an open read, whether
  // such a write had ended when the read began.
  boost::unordered_flat_map<Process, bool> open;
  std::size_t count = 0;
  std::uint32_t first = 0;
  const auto end = std::find_if(history.ops.rbegin(), history.ops.rend(), returned_nil).base();
  for (std::size_t i = 0; i < static_cast<std::size_t>(end - history.ops.begin()); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis()) continue;
    const bool reads = op.f == f::kRead;
    if (op.type == OpType::invoke) {
      open[op.process] = reads ? begins_with_value || written.contains(op.key) : leaves_a_value(op);
      continue;
    }
    const auto invoked = open.find(op.process);
    if (op.type != OpType::ok || invoked == open.end() || !invoked->second) continue;
    if (!reads) {
      written.insert(op.key);
    } else if (returned_nil(op) && count++ == 0) {
      first = history.lines[i];
    }
  }
  if (count == 0) return {};
  return fmt::format(
      "reads that returned nil after a write had ended: {}, the first on line {}; they are "
      "ignored, as in Jepsen. If nil means that the key was absent, they missed the write, and "
      "this {} invalid: use --nil-reads absent",
      count, first, must_be_new ? "is" : "may be");
}

bool has_late_nil_read(const RecordedHistory& history) {
  ValueSet with_value;                               // keys
  boost::unordered_flat_map<Process, bool> is_late;  // its open operation
  const auto is_late_nil = [&](const Op& op) {
    if (op.type == OpType::invoke) {
      is_late[op.process] = history.begins_with_value || with_value.contains(op.key);
    }
    if (op.type == OpType::ok && !returned_nil(op)) with_value.insert(op.key);
    return returned_nil(op) && is_late[op.process];
  };
  return std::ranges::any_of(history.ops, is_late_nil);
}

}  // namespace faultline
