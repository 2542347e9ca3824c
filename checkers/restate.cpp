#include "checkers/restate.hpp"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
#include <utility>

#include "checkers/models/models.hpp"
#include "checkers/split_drains.hpp"

namespace faultline {
namespace {

bool knows(const Model& model, Symbol f) {
  return std::find(model.functions.begin(), model.functions.end(), f.name()) !=
         model.functions.end();
}

// As if they had returned nothing.
void tell_of_empty_queues(History& history, const Model& model) {
  for (Op& op : history) {
    const bool found_none = op.type == OpType::fail && op.error == kEmpty && op.f == f::kDequeue;
    if (op.is_nemesis() || !found_none || !knows(model, op.f)) continue;
    op.type = OpType::ok;
    op.value = Value();
    op.error = Symbol();
  }
}

// What is called a set may be a list, in which an element is as often as it was added: such reads
// list it once. If it is there more often, they stay as they are, which no set explains.
void list_once_what_was_added_again(History& history, const Value& initial) {
  const Symbol add = Symbol::of("add");
  boost::unordered_flat_map<Value, boost::unordered_flat_map<Value, std::size_t>> added;  // by key
  for (const Op& op : history) {
    if (!op.is_nemesis() && op.type == OpType::invoke && op.f == add) ++added[op.key][op.value];
  }
  for (const Value& item : initial.items()) {
    for (auto& [key, items] : added) ++items[item];
  }
  for (Op& op : history) {
    if (op.is_nemesis() || op.type != OpType::ok || op.f != f::kRead) continue;
    Value::List items = op.value.items();
    std::ranges::sort(items);
    Value::List once;
    bool is_explained = true;
    for (auto at = items.begin(); at != items.end() && is_explained;) {
      const auto end =
          std::find_if(at, items.end(), [&](const Value& item) { return item != *at; });
      is_explained = end - at == 1 || static_cast<std::size_t>(end - at) <= added[op.key][*at];
      once.push_back(*at);
      at = end;
    }
    if (is_explained && once.size() < items.size()) op.value = Value(std::move(once));
  }
}

bool name_owners(const History& history) {
  boost::unordered_flat_set<Value> of_acquires;
  boost::unordered_flat_set<Value> of_releases;
  std::size_t acquires = 0;
  std::size_t releases = 0;
  for (const Op& op : history) {
    if (op.is_nemesis() || op.type != OpType::invoke) continue;
    const bool is_release = op.f == Symbol::of("release");
    ++(is_release ? releases : acquires);
    if (!op.value.is_nothing()) (is_release ? of_releases : of_acquires).insert(op.value);
  }
  const bool in_common = std::any_of(of_acquires.begin(), of_acquires.end(),
                                     [&](const Value& v) { return of_releases.contains(v); });
  if (in_common || releases == 0) return true;
  if (of_acquires.empty() || of_releases.empty()) return false;
  // One that is used again belongs to somebody, even if nobody released with it.
  return acquires == 1 || of_acquires.size() < acquires;
}

// Without the values; what an acquire returned may still be its token.
void let_processes_own(History& history) {
  const std::vector<std::size_t> completions = completions_in(history);
  for (std::size_t i = 0; i < history.size(); ++i) {
    Op& op = history[i];
    if (op.is_nemesis() || op.type != OpType::invoke || op.value.is_nothing()) continue;
    const Value value = std::exchange(op.value, Value());
    if (completions[i] == SIZE_MAX) continue;
    Value& told = history[completions[i]].value;
    if (told == value) told = Value();
  }
}

// A queue may be pushed and popped, and a stack enqueued and dequeued.
void name_as_known(History& history, const Model& model) {
  const Symbol push = Symbol::of("push");
  const Symbol pop = Symbol::of("pop");
  const Symbol enqueue = Symbol::of("enqueue");
  const bool is_stack = knows(model, push) && !knows(model, enqueue);
  const bool is_queue = knows(model, enqueue) && !knows(model, push);
  if (!is_stack && !is_queue) return;
  for (Op& op : history) {
    if (op.is_nemesis()) continue;
    if (op.f == (is_stack ? enqueue : push)) op.f = is_stack ? push : enqueue;
    if (op.f == (is_stack ? f::kDequeue : pop)) op.f = is_stack ? pop : f::kDequeue;
  }
}

// Returns how many subkeys each read lists, or 0 if the history has another form.
std::size_t count_subkeys(const History& history) {
  std::size_t count = 0;
  for (const Op& op : history) {
    if (op.is_nemesis()) continue;
    const Value::List parts = op.value.items();
    if (op.f != f::kRead && (op.f != f::kWrite || parts.size() > 1)) return 0;
    if (op.f != f::kRead || op.type != OpType::ok) continue;
    if (parts.size() != 2 || !parts[1].is_list()) return 0;
    const Value::List& found = parts[1].list();
    if (count != 0 && count != found.size()) return 0;
    count = found.size();
    const std::string key = parts[0].is_text() ? parts[0].text() : parts[0].to_string();
    for (std::size_t i = 0; i < count; ++i) {
      if (!found[i].is_nothing() && found[i] != key + '_' + std::to_string(count - 1 - i)) return 0;
    }
  }
  return count;
}

}  // namespace

void restate(History& history, std::vector<std::uint32_t>& lines, const Model& model,
             const Circumstances& circumstances) {
  name_as_known(history, model);
  if (!circumstances.failures_say_nothing) tell_of_empty_queues(history, model);
  if (model.name == "set") list_once_what_was_added_again(history, circumstances.initial);
  const auto drains = [](const Op& op) { return op.f == kDrain && !op.is_nemesis(); };
  if (knows(model, f::kDequeue) && std::any_of(history.begin(), history.end(), drains)) {
    join_split_drains(history, lines);
    take_drains_apart(history, lines, model, circumstances.initial);
  }
  if (model.by_process && !name_owners(history)) let_processes_own(history);
}

void restate_final_drains(History& history, std::vector<std::uint32_t>& lines) {
  const auto first = std::ranges::find(history, kDrain, &Op::f);
  if (first == history.end()) return;
  Op mark = invocation(f::kHealed);
  mark.process = kNemesis;
  mark.time = first->time;
  const auto line = lines.begin() + (first - history.begin());
  lines.insert(line, 2, std::uint32_t{*line});
  history.insert(first, {mark, completion(mark, OpType::info)});
  // A dequeue that failed may have given up waiting, so only a drain shows an empty queue.
  for (Op& op : history) {
    if (op.type == OpType::fail && op.error == kEmpty) op.error = {};
  }
  restate(history, lines, *find_model("bag"));
}

bool take_subkeys_apart(History& history, std::vector<std::uint32_t>& lines) {
  const std::size_t count = count_subkeys(history);
  if (count == 0) return false;
  const std::vector<std::size_t> completions = completions_in(history);
  const History whole = std::exchange(history, {});
  const std::vector<std::uint32_t> whole_lines = std::exchange(lines, {});
  Process spare = std::ranges::max(whole, {}, &Op::process).process;
  for (std::size_t i = 0; i < whole.size(); ++i) {
    Op step = whole[i];
    const bool writes = step.f == f::kWrite;
    if (step.is_nemesis() || step.type != (writes ? OpType::invoke : OpType::ok)) continue;
    // A write that did not succeed may have inserted some subkeys, but its process need not see
    // them.
    if (writes && (completions[i] == SIZE_MAX || whole[completions[i]].type != OpType::ok))
      step.process = ++spare;
    const Value key = writes ? step.value : step.value.list()[0];
    for (std::size_t n = 0; n < count; ++n) {
      step.type = OpType::invoke;
      step.key = (key.is_text() ? key.text() : key.to_string()) + '_' +
                 std::to_string(writes ? n : count - 1 - n);
      step.value = writes ? 1 : Value();
      history.push_back(step);
      step.type = OpType::ok;
      if (!writes && !whole[i].value.list()[1].list()[n].is_nothing()) step.value = 1;
      history.push_back(step);
      lines.insert(lines.end(), 2, whole_lines[i]);
    }
  }
  return true;
}

}  // namespace faultline
