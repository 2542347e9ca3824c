#include "harness/import/judgement/weakest_reading.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "checkers/models/models.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/import/conventions/jepsen_values.hpp"
#include "harness/import/judgement/check_inputs.hpp"
#include "harness/import/judgement/other_readings.hpp"
#include "harness/import/operations/outcomes.hpp"

namespace faultline {
namespace {

// Returns the kind of a value, and of a text also its kinds of characters, as bits.
unsigned shape_of(const Value& value) {
  if (value.is_integer()) {
    return value < 0 ? 16 : formats::outcome_in(value) == formats::Outcome::info ? 32 : 64;
  }
  if (!value.is_text()) return 128;
  unsigned signs = formats::outcome_in(value) == formats::Outcome::other ? 0 : 256;
  for (const char c : value.text()) {
    signs |= c >= '0' && c <= '9' ? 1 : c >= 'a' && c <= 'z' ? 2 : c >= 'A' && c <= 'Z' ? 4 : 8;
  }
  return (signs & 1) == 0 ? signs | 512 : signs;
}

// Returns the reads whose answer is unlike all written values, such as "?" or [7 1] among numbers.
std::vector<std::size_t> odd_reads(const History& ops, std::string_view model) {
  const auto written = written_values(ops);
  std::set<unsigned> shapes;
  boost::unordered_flat_set<Value> parts;  // a write of ["a","NX"] may have written "a"
  for (const Value& value : written) {
    shapes.insert(shape_of(value) | (value.is_list() || value.is_pair() ? 0 : 64));
    if (value.is_list()) parts.insert(value.list().begin(), value.list().end());
  }
  const auto is_odd = [&](const Value& answer) {
    if (answer.is_nothing() || written.contains(answer)) return false;
    const auto covers = [&](unsigned shape) { return (shape_of(answer) & ~shape) == 0; };
    return parts.contains(answer) || std::ranges::none_of(shapes, covers);
  };
  const bool appends = std::ranges::count(ops, Symbol::of("append"), &Op::f) > 0;
  std::vector<std::size_t> odd;
  for (std::size_t i = 0; i < ops.size() && !written.empty() && model != "counter"; ++i) {
    const Value& answer = ops[i].value;
    if (!is_reported_result(ops[i]) || (answer == "" && model == "kv-append") ||
        (appends && shape_of(answer) < 256 && answer.is_text()))
      continue;
    if (model == "set" ? std::ranges::any_of(
                             answer.items(),
                             [&](const Value& item) { return !item.is_integer() && is_odd(item); })
                       : is_odd(answer))
      odd.push_back(i);
  }
  return odd;
}

// Returns the writes that returned false, unless that only says what a map's put says: the first
// one to each key replaced nothing, or the others created nothing. A read must have seen one, too.
std::vector<std::size_t> writes_that_may_be_refused(const History& ops) {
  constexpr unsigned kAsked = formats::kOnlyReturns | formats::kMayRefuse;
  if (std::ranges::count(ops, kReturnedFalse, &Op::error) == 0) return {};
  std::vector<std::size_t> refused;
  boost::unordered_flat_set<Value> keys;
  boost::unordered_flat_set<Value> values;
  std::set<bool> patterns;  // whether a write returned false exactly if it was the first
  bool are_all = true;
  for_each_completion(ops, [&](std::size_t from, std::size_t at) {
    const Op& op = ops[at];
    const bool is_false =
        op.error == kReturnedFalse && (formats::traits_of(op.f.name()) & kAsked) == 0;
    if (is_false) refused.push_back(at);
    if (op.type == OpType::ok && op.f.name() == "delete") keys.erase(op.key);
    if (op.type != OpType::ok || !leaves_values(op.f)) return;
    if (is_false) values.insert(ops[from].value);
    patterns.insert(keys.insert(op.key).second == is_false);
    are_all = are_all && is_false;
  });
  const auto sees_one = [&](const Op& op) {
    return is_reported_result(op) && values.contains(op.value);
  };
  if ((are_all || patterns.size() == 1) && std::ranges::any_of(ops, sees_one)) refused.clear();
  return refused;
}

// Weakens the calls that may be attempts of one request: the first answer belongs to the first
// attempt, and the other attempts may take effect at any time or never.
void join_attempts(RecordedHistory& history) {
  struct Request {
    Process first = kNemesis;  // of its attempts
    Process last = kNemesis;
    bool is_answered = false;
  };
  std::map<std::uint32_t, std::uint32_t> first_lines;
  for (const auto& [name, lines] : history.retries) first_lines.insert(lines.begin(), lines.end());
  // A line may have many operations.
  std::map<std::tuple<std::uint32_t, std::uint16_t, Value, Value>, Request> requests;
  std::map<Process, Request*> open;
  Process next = 0;
  for (const Op& op : history.ops) next = std::max(next, op.process + 1);
  std::size_t kept = 0;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    Op op = history.ops[i];
    if (op.type == OpType::invoke && !op.is_nemesis() && first_lines.contains(history.lines[i])) {
      Request& request = requests[{first_lines[history.lines[i]], op.f.id(), op.key, op.value}];
      open[op.process] = &request;
      history.clients[next] = history.client_of(op.process);
      op.process = request.last = next++;
      if (request.first == kNemesis) request.first = op.process;
    } else if (const auto call = open.extract(op.process)) {
      Request& request = *call.mapped();
      const bool only_reads = (formats::traits_of(op.f.name()) & formats::kChanges) == 0;
      if (op.type != OpType::ok || (request.is_answered && !only_reads)) continue;
      op.process = std::exchange(request.is_answered, true) ? request.last : request.first;
    }
    history.ops[kept] = std::move(op);
    history.lines[kept++] = history.lines[i];
  }
  history.ops.resize(kept);
  history.lines.resize(kept);
}

// Returns whether programs have this value where nothing was set.
bool is_zero_value(const Value& value) {
  if (value.is_text())
    return is_one_of(value.text(), {"", "0", "-1", "false"}) ||
           formats::tells_of_absence(value.text());
  return value == 0 || value == -1 || (value.is_list() && value.list().empty());
}

// Returns what a read returned or a cas expected, and nil for other ops.
Value state_seen(const Op& op) {
  if (op.f == f::kCas && op.value.items().size() == 2) return op.value.items().front();
  return is_reported_result(op) ? op.value : Value();
}

// Returns a zero value if a read or a cas saw it before its key had been changed. Returns nullopt
// if there is none, or if a read shows that a key was absent at first.
std::optional<Value> possible_first_state(const RecordedHistory& history) {
  boost::unordered_flat_set<Value> changed;           // keys
  boost::unordered_flat_map<Process, bool> is_early;  // its open operation
  std::optional<Value> state;
  for (const Op& op : history.ops) {
    if (op.type == OpType::invoke) is_early[op.process] = !changed.contains(op.key);
    if (op.type != OpType::ok || op.is_nemesis() || !is_early[op.process]) continue;
    const bool reads = returns_values(op.f);
    if (reads && op.value.is_nothing() && !history.nil_read_unconstrained) return std::nullopt;
    if (!state && is_zero_value(state_seen(op))) state = state_seen(op);
    if (!reads) changed.insert(op.key);
  }
  return state;
}

// Marks what a condition or an expiry of the changes that are `meant` could explain. A write may
// have done nothing, unless its value was read, and a read may have found nothing or a mixed value.
// The state of any object other than a register is unknown after such a change.
void open_effects(const History& ops, const std::vector<bool>& meant, std::vector<bool>& is_open) {
  const auto writes = [](const Op& op) { return is_one_of(op.f.name(), {"write", "put"}); };
  std::map<Value, std::size_t> expiring;  // by key: the first such invocation
  std::map<Value, std::size_t> unknown;
  std::map<std::pair<Value, Value>, std::size_t> writers;  // by key and value
  boost::unordered_flat_set<std::pair<Value, Value>> seen;
  std::vector<bool> is_marked = meant;
  for_each_completion(ops, [&](std::size_t from, std::size_t at) { is_marked[from] = meant[at]; });
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const Op& op = ops[i];
    if (op.type == OpType::invoke && !op.value.items().empty())
      ++writers[{op.key, op.f == f::kCas ? op.value.items().back() : op.value}];
    if (is_reported_result(op)) seen.emplace(op.key, op.value);
    const bool is_of_register =
        writes(op) || is_one_of(op.f.name(), {"cas", "delete", "get", "read"});
    if (is_marked[i]) (is_of_register ? expiring : unknown).emplace(op.key, i);
    if (unknown.contains(op.key)) is_open[i] = true;
  }
  for_each_completion(ops, [&](std::size_t from, std::size_t at) {
    const Op& op = ops[at];
    const bool follows = expiring.contains(op.key) && expiring.at(op.key) < at;
    const std::pair state(op.key, writes(op) ? ops[from].value : op.value);
    const std::size_t count = writers.contains(state) ? writers.at(state) : 0;
    const bool is_explained = writes(op)
                                  ? meant[at] && (count != 1 || !seen.contains(state))
                                  : meant[at] || (follows && (count == 0 || !returns_values(op.f)));
    is_open[at] = is_open[at] || is_explained;
  });
}

std::vector<std::size_t> odd_reads_unless_told(const History& ops, const HowToJudge& how,
                                               std::string_view model) {
  if (find_model(model) == nullptr || (how.model && how.given.has(Role::result))) return {};
  std::vector<std::size_t> odd = odd_reads(ops, model);
  // A model does not say which member of an object is the value.
  if (how.model) std::erase_if(odd, [&](std::size_t read) { return !is_object(ops[read].value); });
  return odd;
}

// Returns the reads for which a recorder may not tell a value such as 0 from an absent key: it left
// the value out, or it has no other word for a deleted key or an empty queue.
std::vector<std::size_t> reads_of_zero_or_nothing(const RecordedHistory& history,
                                                  const HowToJudge& how) {
  const History& ops = history.ops;
  const auto found_nothing = [](const Op& op) {
    return is_reported_result(op) && op.value.is_nothing();
  };
  const auto removes = [](const Op& op) {
    return is_one_of(op.f.name(), {"delete", "dequeue", "pop"});
  };
  const bool may_mean_nothing = !how.model && !history.nil_read_unconstrained &&
                                std::ranges::none_of(ops, found_nothing) &&
                                std::ranges::any_of(ops, removes);
  if (!may_mean_nothing && history.reads_without_value.empty()) return {};
  const Result<Value> initial = find_model("register")->parse_initial(how.initial.value_or("nil"));
  if (!(initial && is_zero_value(*initial)) &&
      std::ranges::none_of(written_values(ops), is_zero_value))
    return {};
  std::vector<std::size_t> reads;
  for (std::size_t i = 0; i < ops.size(); ++i) {
    if (may_mean_nothing
            ? is_reported_result(ops[i]) && is_zero_value(ops[i].value)
            : found_nothing(ops[i]) &&
                  std::ranges::binary_search(history.reads_without_value, history.lines[i]))
      reads.push_back(i);
  }
  return reads;
}

// Names the option for results such as {"empty":false,"item":4}, of which one member is the value.
std::string question_on_objects(const RecordedHistory& history,
                                const std::vector<std::size_t>& odd) {
  const auto written = written_values(history.ops);
  const std::string object(
      history.schema.first(history.schema.has(Role::result) ? Role::result : Role::value));
  Schema members;
  for (const std::size_t read : odd) {
    const std::string path = path_to_written(history.ops[read].value, written).value_or("");
    if (!path.empty() && !object.empty()) members = members.with(object + path, Role::result);
  }
  if (members.fields.empty()) return "";
  return fmt::format(
      "reads returned objects that nobody wrote: if a member is the value, name it with {}",
      typed_options(members));
}

std::string question_on_values(const RecordedHistory& history, const HowToJudge& how,
                               std::string_view model) {
  if (const auto odd = odd_reads_unless_told(history.ops, how, model); !odd.empty()) {
    if (std::string question = question_on_objects(history, odd); !question.empty())
      return question;
    return fmt::format(
        "if {} says how a read ended, and not what it returned, the history is valid: record it as "
        "the \"type\" or \"error\" instead; if it is a value in another form, record arguments and "
        "results in the same form; if it is a wrong value, use --model {}{}",
        history.ops[odd[0]].value.to_string(), model,
        is_object(history.ops[odd[0]].value)
            ? "; if a member is the value, use --field result=FIELD.MEMBER"
            : "");
  }
  if (!writes_that_may_be_refused(history.ops).empty()) {
    return "if a write that returned false was refused, the history is valid: give it the type "
           "\"info\" in that case, or \"ok\" if false is only what it returns";
  }
  if (const auto reads = reads_of_zero_or_nothing(history, how); !reads.empty()) {
    return fmt::format(
        "the read on line {} may have found nothing, or a value such as 0: record the value that "
        "it found, or null if it found nothing",
        history.lines[reads[0]]);
  }
  return "";
}

}  // namespace

std::vector<std::size_t> blamed_events(const Report& report) {
  const auto part = std::ranges::find(report.parts, Verdict::invalid, &Report::verdict);
  return part == report.parts.end() || part->findings.empty() ? std::vector<std::size_t>()
                                                              : part->findings.front().events;
}

std::vector<bool> completions_on(const boost::unordered_flat_set<std::uint32_t>& lines,
                                 const RecordedHistory& history) {
  std::vector<bool> are_on;
  for (const std::uint32_t line : history.lines) are_on.push_back(lines.contains(line));
  for_each_completion(history.ops, [&](std::size_t from, std::size_t at) {
    are_on[at] = are_on[at] || are_on[from];
    are_on[from] = false;
  });
  return are_on;
}

std::optional<Weakest> judge_weakest(const std::string& file, const RecordedHistory& history,
                                     HowToJudge how, std::string_view model) {
  boost::unordered_flat_set<std::uint32_t> ends;
  boost::unordered_flat_set<std::uint32_t> effects;
  for (const auto& [name, field] : history.unused_fields) {
    if (field.reach != FieldReach::effect) ends.insert(field.lines.begin(), field.lines.end());
    if (field.reach >= FieldReach::effect) effects.insert(field.lines.begin(), field.lines.end());
  }
  for (const auto& [word, of_word] : history.unclear_ends)
    ends.insert(of_word.begin(), of_word.end());
  std::vector<bool> is_open = completions_on(ends, history);
  if (!effects.empty()) open_effects(history.ops, completions_on(effects, history), is_open);
  for (const std::size_t i : writes_that_may_be_refused(history.ops)) is_open[i] = true;
  for (const std::size_t i : odd_reads_unless_told(history.ops, how, model)) is_open[i] = true;
  for (const std::size_t i : reads_of_zero_or_nothing(history, how)) is_open[i] = true;
  const bool is_weaker =
      std::ranges::count(is_open, true) > 0 ||
      std::ranges::any_of(history.retries, [](const auto& field) { return !field.second.empty(); });
  const bool may_begin_otherwise =
      !how.model && !how.initial &&
      is_one_of(model, {"register", "cas-register", "kv", "kv-append"});
  const auto first = may_begin_otherwise ? possible_first_state(history) : std::nullopt;
  if (!is_weaker && !first) return std::nullopt;
  Weakest weakest{.history = history, .question = question_on_values(history, how, model)};
  forget_endings(weakest.history.ops, [&](std::size_t i) { return is_open[i]; });
  join_attempts(weakest.history);
  try {
    weakest.judgement = judge_but_cut_end(file, weakest.history, how);
    const auto sees_first = [&](std::size_t event) {
      return state_seen(weakest.history.ops[event]) == *first;
    };
    if (!first || std::ranges::none_of(blamed_events(weakest.judgement.report), sees_first))
      return weakest;
    weakest.initial = how.initial = first->to_string();
    weakest.question = fmt::format(
        "if the object held {} at first, the history may be valid: use --initial {} in that case; "
        "if it was empty, --initial {}",
        *how.initial, shell_word(*how.initial), model == "kv-append" ? "empty" : "nil");
    weakest.judgement = judge_but_cut_end(file, weakest.history, how);
  } catch (const UsageError&) {
    weakest.judgement = {};  // which is unknown
  }
  return weakest;
}

}  // namespace faultline
