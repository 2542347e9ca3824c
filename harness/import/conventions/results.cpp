#include "harness/import/conventions/results.hpp"

#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/returned.hpp"
#include "harness/import/conventions/jepsen_values.hpp"
#include "harness/import/conventions/number_texts.hpp"
#include "harness/import/operations/outcomes.hpp"

namespace faultline {
namespace {

struct Change {
  Op* invoked;
  Op* completed;
  Value result;
};
using Changes = std::vector<Change>;

// How well results fit the meaning that they tell the state, and not a revision or "done".
enum class Fit : std::uint8_t { none, remote, possible, certain };

bool all_return(const Changes& changes, const auto& holds) {
  return std::ranges::all_of(changes, holds, &Change::result);
}

bool are_constant(const Changes& changes) {
  return all_return(changes, [&](const Value& result) { return result == changes[0].result; });
}

bool are_echoes(const Changes& changes) {
  return std::ranges::all_of(changes, [](const Change& c) { return c.result == c.invoked->value; });
}

// A revision is a number that no object has twice.
bool may_be_revisions(const Changes& changes) {
  boost::unordered_flat_set<std::pair<Value, Value>> seen;
  return std::ranges::all_of(changes, [&](const Change& change) {
    return change.result.is_integer() && seen.emplace(change.invoked->key, change.result).second;
  });
}

bool is_yes_or_no(const Value& result) {
  return result == "true" || result == "false" || result == 0 || result == 1;
}

bool is_of_set(const Op& op) {
  return !op.is_nemesis() &&
         (op.f == f::kRead ? op.value.is_list() || op.value.is_pair()
                           : op.f.name() == "contains" || op.f.name() == "remove");
}

Fit fit_of_totals(const Changes& additions, const RecordedHistory& history) {
  if (additions.empty()) return Fit::none;
  // Some programs repeat the amount as the result, and every completion of Jepsen's does.
  if (are_echoes(additions) && !(history.results.are_there && are_constant(additions))) {
    return Fit::none;
  }
  if (std::ranges::any_of(history.ops, is_of_set)) {
    // A set may count the elements that it has added or removed, but a constant 0 means "done".
    const bool are_done = are_constant(additions) && additions[0].result == 0;
    return !are_done && all_return(additions, is_yes_or_no) ? Fit::possible : Fit::none;
  }
  if (are_constant(additions)) {
    if (formats::outcome_in(additions[0].result) == formats::Outcome::ok) return Fit::none;  // 200
    // A 1 may be the number of rows that were changed.
    const bool may_be_done = are_echoes(additions) || additions[0].result == 1;
    return additions.size() == 2 && !may_be_done ? Fit::certain : Fit::possible;
  }
  return additions[0].invoked->f == f::kAdd && may_be_revisions(additions) ? Fit::possible
                                                                           : Fit::certain;
}

Fit fit_of_previous(const Changes& changes, const boost::unordered_flat_set<Value>& written) {
  const auto is_absent = [&](const Value& result) {
    return result.is_nothing() || ((result == "" || result == 0) && !written.contains(result));
  };
  if (are_constant(changes) && !(changes.size() == 1 && written.contains(changes[0].result))) {
    return Fit::none;
  }
  const bool has_absent = std::ranges::any_of(changes, is_absent, &Change::result);
  const bool has_written =
      !all_return(changes, [&](const Value& r) { return !written.contains(r); });
  const auto is_known = [&](const Value& r) { return is_absent(r) || written.contains(r); };
  const bool has_nil = std::ranges::any_of(changes, &Value::is_nothing, &Change::result);
  if (are_echoes(changes)) return Fit::none;
  if (all_return(changes, is_known)) {
    const bool are_texts = all_return(changes, &Value::is_text);
    if (has_nil || are_texts) return Fit::certain;
    const bool are_writes = changes[0].invoked->f.name() != "delete";
    return are_writes && may_be_revisions(changes) && !has_absent ? Fit::none : Fit::possible;
  }
  return has_nil || (has_written && !may_be_revisions(changes)) ? Fit::remote : Fit::none;
}

// A delete that returns false may have been refused, and one that returns true may only be done.
Fit fit_of_found(const Changes& deletes, bool is_true_done) {
  const bool are_done = deletes[0].result == 0 || (is_true_done && deletes[0].result == "true");
  if (are_constant(deletes)) return are_done ? Fit::none : Fit::possible;
  return Fit::certain;
}

void make_cas(const Change& change, const Value& before, const Value& after) {
  change.invoked->f = change.completed->f = f::kCas;
  change.invoked->value = change.completed->value = Value::List{before, after};
  change.completed->type = OpType::ok;
  change.completed->error = {};
}

struct AllChanges {
  Changes additions;
  Changes writes;
  Changes deletes;
  boost::unordered_flat_set<Value> written;
};

// Takes the results out of the completions. Those of events may have them as their values.
AllChanges take_changes(RecordedHistory& history, bool has_meaning) {
  AllChanges all;
  const bool has_writes = history.results.are_there || has_meaning;
  for_each_completion(history.ops, [&](std::size_t from, std::size_t at) {
    Op& invoked = history.ops[from];
    Op& completed = history.ops[at];
    const std::string& f = invoked.f.name();
    const Value* const told = returned::in(completed.value, kUnexplained);
    const bool is_ok = completed.type == OpType::ok;
    const Value result = told != nullptr ? *told : is_ok ? completed.value : Value();
    if (told != nullptr) completed.value = invoked.value;
    const bool is_echo = told == nullptr && result == invoked.value;
    if (f == "increment" || f == "decrement" || f == "add" || (f == "remove" && !is_echo)) {
      if (f != "add" && invoked.value.is_nothing() && !result.is_nothing() && told == nullptr) {
        invoked.value = Value(1);
      }
      // Only an operation with both of its events tells a result by the value of its completion.
      const bool may_tell = told != nullptr || f == "remove" ||
                            (history.format != "operations" && !invoked.value.is_nothing());
      const Value total = as_number(result);
      if (total.is_integer() && may_tell) all.additions.push_back({&invoked, &completed, total});
    } else if (f == "delete") {
      if ((is_ok || told != nullptr) && returned::in(result, returned::kFound) == nullptr) {
        all.deletes.push_back({&invoked, &completed, is_echo ? Value() : result});
      }
    } else if (f == "write" || f == "put") {
      history.results.is_true_done = history.results.is_true_done || result == "true";
      if (!is_ok || !has_writes || (told == nullptr && !is_echo && !has_meaning)) return;
      all.writes.push_back({&invoked, &completed, is_echo ? Value() : result});
    }
  });
  for (const Op& op : history.ops) {
    if (all.writes.empty() && all.deletes.empty()) break;
    if (op.type != OpType::invoke || op.is_nemesis() || op.value.is_nothing()) continue;
    all.written.insert(op.f == f::kCas && !op.value.items().empty() ? op.value.items().back()
                                                                    : op.value);
  }
  return all;
}

void take_previous(const Changes& changes, const AllChanges& all, bool are_deletes) {
  for (const Change& change : changes) {
    // An object may have held a 0 at first, and so may one that held nothing.
    if (change.result == 0 && !all.written.contains(0)) continue;
    const bool is_absent = change.result == "" && !all.written.contains("");
    const Value after = are_deletes ? Value() : change.invoked->value;
    make_cas(change, is_absent ? Value() : change.result, after);
  }
}

void take_found(const AllChanges& all) {
  for (const Change& change : all.deletes) {
    if (change.result == "true" || change.result == 1) {
      change.completed->value = returned::as(returned::kFound, "true");
    } else if (change.result == "false" || !all.written.contains(0)) {
      make_cas(change, Value(), Value());
    }
  }
}

}  // namespace

void take_results(RecordedHistory& history, std::optional<Returned> meaning) {
  RecordedHistory::Results& results = history.results;
  const bool has_meaning = meaning && meaning != Returned::ignored;
  AllChanges all = take_changes(history, has_meaning);
  // Beside true and false, a missing result is no previous value.
  if (!all_return(all.deletes, [](const Value& r) { return r != "true" && r != "false"; })) {
    std::erase_if(all.deletes, [](const Change& change) { return change.result.is_nothing(); });
  }
  const bool are_flags = !all.deletes.empty() && all_return(all.deletes, is_yes_or_no);
  const Fit totals = fit_of_totals(all.additions, history);
  const Fit writes = fit_of_previous(all.writes, all.written);
  const Fit deletes = are_flags ? fit_of_found(all.deletes, results.is_true_done)
                                : fit_of_previous(all.deletes, all.written);
  const Fit best = std::max({totals, writes, deletes});
  if (!meaning && best != Fit::none) {
    results.meanings = {Returned::before};
    if (totals != Fit::none) results.meanings.push_back(Returned::after);
    const auto is_any = [&](Fit fit) { return totals == fit || writes == fit || deletes == fit; };
    results.are_likely = !is_any(Fit::remote);
    results.are_certain = results.are_likely && !is_any(Fit::possible) && !results.are_some_missing;
  }
  if (!has_meaning) return;
  // If no results fit, the user knows better.
  const auto is_meant = [&](Fit fit) { return fit != Fit::none || best == Fit::none; };
  const bool is_set = totals != Fit::none && std::ranges::any_of(history.ops, is_of_set);
  for (const Change& change : is_meant(totals) ? all.additions : Changes()) {
    if (change.invoked->value.is_nothing()) change.invoked->value = Value(1);
    change.completed->value = returned::as(
        meaning == Returned::before ? returned::kBefore : returned::kAfter, change.result);
    if (is_set) change.completed->value = change.result == 1 ? "true" : "false";
  }
  if (meaning != Returned::before || (all.writes.empty() && all.deletes.empty())) return;
  if (is_meant(writes)) take_previous(all.writes, all, false);
  if (is_meant(deletes)) are_flags ? take_found(all) : take_previous(all.deletes, all, true);
  // The model for a cas tells "" from an absent key, which the one for gets and puts does not.
  for (Op& op : history.ops) {
    if (op.f.name() == "get" && op.value == "" && !all.written.contains("")) op.value = Value();
  }
}

}  // namespace faultline
