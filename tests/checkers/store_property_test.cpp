// The checker of a store with revisions against brute force: is there any way to give revisions to
// the changes of unknown outcome that explains every answer?
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "checkers/store/store.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/settings.hpp"

namespace faultline::store_property_test {
namespace {

using Revision = std::int64_t;
struct Held {
  std::int64_t value;
  Revision changed;
};
using State = std::map<std::int64_t, Held>;  // by key
using States = std::vector<State>;           // by revision

Value entries_of(const State& state) {
  Value::List entries;
  for (const auto& [key, held] : state) {
    entries.push_back(Value::List{Value(key), Value(held.value), Value(held.changed)});
  }
  return Value(std::move(entries));
}

Value held_at(const State& state, std::int64_t key) {
  const auto found = state.find(key);
  if (found == state.end()) return {};
  return Value::List{Value(found->second.value), Value(found->second.changed)};
}

bool holds(const State& state, const Value& conditions) {
  return std::ranges::all_of(conditions.items(), [&](const Value& each) {
    const Value::List parts = each.items();
    const auto found = state.find(parts[0].integer());
    return found == state.end() ? parts[1].is_nothing() : parts[1] == Value(found->second.value);
  });
}

// Carries out what an invocation asks for, and returns the answer that it should have.
Value carry_out(const Op& op, Revision revision, State& state) {
  static const Symbol kDelete = Symbol::of("delete");
  static const Symbol kTxn = Symbol::of("txn");
  if (op.f == kDelete) {
    const auto deleted = static_cast<std::int64_t>(state.erase(op.value.integer()));
    return Value::List{Value(revision), Value(deleted)};
  }
  if (op.f != kTxn) {
    const Value::List parts = op.value.items();
    state[parts[0].integer()] = {parts[1].integer(), revision};
    return Value(revision);
  }
  const Value::List parts = op.value.list();
  const bool held = holds(state, parts[0]);
  Value::List results;
  for (const Value& step : parts[held ? 1 : 2].items()) {
    const Value::List words = step.items();
    const std::int64_t key = words[1].integer();
    if (words[0] == Value("put")) {
      state[key] = {words[2].integer(), revision};
      results.emplace_back();
    } else if (words[0] == Value("delete")) {
      results.emplace_back(static_cast<std::int64_t>(state.erase(key)));
    } else {
      results.push_back(held_at(state, key));
    }
  }
  return Value::List{Value(revision), Value(held ? 1 : 0), Value(std::move(results))};
}

Value::List events_between(const States& states, Revision from, Revision to) {
  Value::List events;
  for (Revision r = std::max<Revision>(1, from); r <= to; ++r) {
    const State& before = states[static_cast<std::size_t>(r - 1)];
    const State& after = states[static_cast<std::size_t>(r)];
    for (std::int64_t key = 0; key < 3; ++key) {
      if (held_at(before, key) == held_at(after, key)) continue;
      const Value was = held_at(before, key).is_nothing() ? Value() : Value(before.at(key).value);
      const Value is = held_at(after, key).is_nothing() ? Value() : Value(after.at(key).value);
      events.push_back(Value::List{Value(r), Value(key), is, was});
    }
  }
  return events;
}

bool is_write(const Op& op) {
  static const std::vector<Symbol> kWrites{Symbol::of("put"), Symbol::of("delete"),
                                           Symbol::of("txn")};
  return std::ranges::count(kWrites, op.f) > 0;
}

// What happens on a store that works, with members that lag behind.
class SmallRun {
 public:
  explicit SmallRun(std::uint64_t seed) : rng_(seed) {}

  History record() {
    for (int left = 16; left > 0; --left) step(static_cast<Process>(rng_.below(4)));
    return history_;
  }

  // Falsifies a number somewhere in an answer, or leaves out a part of it.
  void spoil(History& history) {
    std::vector<Op*> answers;
    for (Op& op : history) {
      if (op.type == OpType::ok) answers.push_back(&op);
    }
    if (answers.empty()) return;
    Op& op = *answers[rng_.below(answers.size())];
    op.value = spoiled(op.value);
  }

 private:
  struct Client {
    std::optional<Op> open;
    Revision asked = 0;  // the newest revision when it was invoked
    Revision told = 0;   // by its watch
    std::optional<Value> answer;
  };

  Value spoiled(const Value& value) {
    if (value.is_integer()) return Value(value.integer() + rng_.between(-2, 2));
    Value::List items = value.items();
    if (items.empty()) return value;
    Value& item = items[rng_.below(items.size())];
    const bool has_parts = !item.items().empty() && !item.is_integer();
    if (has_parts && rng_.chance(1, 4)) {
      item = Value(Value::List{});
    } else {
      item = spoiled(item);
    }
    return Value(std::move(items));
  }

  Revision now() const { return std::ssize(states_) - 1; }

  Op draw_op(Process process) {
    const auto key = static_cast<std::int64_t>(rng_.below(3));
    const auto other = (key + 1) % 3;
    const Value absent_or_last =
        rng_.chance(1, 3) ? Value() : Value(std::max<std::int64_t>(1, values_ - 1));
    Op op;
    switch (rng_.below(process == 3 ? 9 : 7)) {
      case 0:
      case 1: op = invocation(Symbol::of("put"), Value(key, ++values_)); break;
      case 2: op = invocation(Symbol::of("delete"), Value(key)); break;
      case 3:
        op = invocation(
            Symbol::of("txn"),
            Value::List{Value::List{Value::List{Value(key), absent_or_last}},
                        Value::List{Value::List{Value("put"), Value(key), Value(++values_)},
                                    Value::List{Value("delete"), Value(other)}},
                        Value::List{Value::List{Value("get"), Value(key)}}});
        break;
      case 4: op = invocation(Symbol::of("get"), Value(key)); break;
      case 5:
        op = invocation(Symbol::of("range"), Value::List{Value(0), Value(2), Value(2)});
        break;
      case 6: op = invocation(Symbol::of("dump")); break;
      default: op = invocation(Symbol::of("watch")); break;
    }
    op.process = process;
    return op;
  }

  void step(Process process) {
    if (rng_.chance(1, 8)) states_.push_back(states_.back());  // other keys have changed
    if (!lost_.empty() && rng_.chance(1, 3)) {
      apply(lost_.back());
      lost_.pop_back();
    }
    Client& client = clients_[process];
    if (!client.open) {
      client.open = draw_op(process);
      client.answer = std::nullopt;
      client.asked = now();
      history_.push_back(*client.open);
      if (rng_.chance(1, 2)) return;
    }
    const bool writes = is_write(*client.open);
    if (!client.answer) {
      const std::uint64_t fate = writes ? rng_.below(6) : 6;
      if (fate < 2) {  // nobody hears what came of it, or whether it will ever happen
        if (fate == 0) lost_.push_back(*client.open);
        history_.push_back(completion(*client.open, OpType::info));
        client.open = std::nullopt;
        return;
      }
      client.answer = writes ? apply(*client.open) : read(client);
      if (writes && rng_.chance(1, 3)) return;  // it is told later
    }
    Op done = completion(*client.open, OpType::ok);
    done.value = *client.answer;
    history_.push_back(done);
    client.open = std::nullopt;
  }

  Value apply(const Op& op) {
    State state = states_.back();
    Value answer = carry_out(op, now() + 1, state);
    if (entries_of(states_.back()) == entries_of(state)) return carry_out(op, now(), state);
    states_.push_back(std::move(state));
    return answer;
  }

  Value read(Client& client) {
    const Op& op = *client.open;
    if (op.f == Symbol::of("watch")) {
      const Revision from = client.told + 1;
      client.told = rng_.between(client.told, now());
      return Value::List{Value(from), Value(client.told),
                         Value(events_between(states_, from, client.told))};
    }
    const bool is_dump = op.f == Symbol::of("dump");
    const Revision at = rng_.between(is_dump ? 0 : client.asked, now());
    const State& state = states_[static_cast<std::size_t>(at)];
    if (op.f == Symbol::of("get")) {
      Value::List answer{Value(at)};
      for (const Value& part : held_at(state, op.value.integer()).items()) answer.push_back(part);
      return Value(std::move(answer));
    }
    Value::List entries = entries_of(state).items();
    const auto count = std::ssize(entries);
    if (!is_dump && count > 2) entries.resize(2);
    return Value::List{Value(at), Value(count), Value(std::move(entries))};
  }

  Rng rng_;
  History history_;
  States states_{State()};
  std::map<Process, Client> clients_;
  std::vector<Op> lost_;  // that happen later
  std::int64_t values_ = 0;
};

// Tries every revision for every change of unknown outcome.
class BruteForce {
 public:
  explicit BruteForce(const History& history) {
    std::map<Process, std::size_t> open;
    for (std::size_t i = 0; i < history.size(); ++i) {
      const Op& op = history[i];
      if (op.type == OpType::invoke) {
        open[op.process] = i;
        continue;
      }
      Call call{history[open[op.process]], open[op.process], i, {}};
      if (op.type == OpType::ok) call.answer = op.value;
      if (op.type == OpType::ok || is_write(op)) calls_.push_back(std::move(call));
      open.erase(op.process);
    }
    for (const auto& [process, at] : open) {
      if (is_write(history[at])) calls_.push_back({history[at], at, SIZE_MAX, {}});
    }
    for (const Call& call : calls_) {
      if (call.answer) top_ = std::max(top_, revision_of(call));
      if (!call.answer) ++lost_;
    }
    top_ += lost_;
  }

  // With more there are too many ways.
  bool is_small() const { return lost_ <= 3; }

  bool explains() {
    if (top_ > 40) return false;  // a revision that was made up: changes are not that many
    std::map<Revision, const Call*> changes;
    for (const Call& call : calls_) {
      if (!call.answer || !has_changed(call)) continue;
      if (!changes.try_emplace(revision_of(call), &call).second) return false;
    }
    return place(0, changes);
  }

 private:
  struct Call {
    Op op;
    std::size_t from = 0;
    std::size_t to = 0;
    std::optional<Value> answer;
  };

  static Revision revision_of(const Call& call) {
    const Value& answer = *call.answer;
    if (answer.is_integer()) return answer.integer();
    const Value::List parts = answer.items();
    return parts[call.op.f == Symbol::of("watch") ? 1 : 0].integer();
  }

  // By its answer; which may be wrong, but then it does not fit.
  static bool has_changed(const Call& call) {
    if (!is_write(call.op)) return false;
    if (call.op.f == Symbol::of("put")) return true;
    const Value::List parts = call.answer->items();
    if (call.op.f == Symbol::of("delete")) return parts[1] != Value(0);
    return parts[1] != Value(0);  // the txns here put something if their condition holds
  }

  bool place(std::size_t call, std::map<Revision, const Call*>& changes) {
    while (call < calls_.size() && calls_[call].answer) ++call;
    if (call == calls_.size()) return fits(changes);
    if (place(call + 1, changes)) return true;  // it never happened
    for (Revision r = 1; r <= top_; ++r) {
      if (!changes.try_emplace(r, &calls_[call]).second) continue;
      if (place(call + 1, changes)) return true;
      changes.erase(r);
    }
    return false;
  }

  bool fits(const std::map<Revision, const Call*>& changes) const {
    States states(static_cast<std::size_t>(top_ + 1));
    for (Revision r = 1; r <= top_; ++r) {
      State& state = states[static_cast<std::size_t>(r)];
      state = states[static_cast<std::size_t>(r - 1)];
      const auto change = changes.find(r);
      if (change == changes.end()) continue;
      const Value answer = carry_out(change->second->op, r, state);
      if (change->second->answer && answer != *change->second->answer) return false;
    }
    for (const Call& call : calls_) {
      if (!call.answer) continue;
      if (!has_changed(call) && !fits(call, states)) return false;
      // What was invoked after that answer is newer, or at least not older.
      for (const auto& [revision, later] : changes) {
        if (later->from > call.to && revision <= revision_of(call)) return false;
      }
      for (const Call& later : calls_) {
        const bool is_fresh = later.op.f != Symbol::of("dump") && later.op.f != Symbol::of("watch");
        if (!later.answer || !is_fresh || later.from < call.to) continue;
        if (revision_of(later) < revision_of(call)) return false;
      }
    }
    return true;
  }

  static bool fits(const Call& call, const States& states) {
    const Revision at = revision_of(call);
    const Value::List parts = call.answer->items();
    const bool tells_nothing = call.op.f == Symbol::of("watch") && at < parts[0].integer();
    if (at < 0 || tells_nothing) return tells_nothing && parts[2].items().empty();
    State state = states[static_cast<std::size_t>(at)];
    if (call.op.f == Symbol::of("watch")) {
      return parts[2].items() == events_between(states, parts[0].integer(), at);
    }
    if (call.op.f == Symbol::of("get")) {
      const Value held = held_at(state, call.op.value.integer());
      return Value::List(parts.begin() + 1, parts.end()) == held.items();
    }
    if (is_write(call.op)) {
      const Value before = entries_of(state);
      return carry_out(call.op, at, state) == *call.answer && entries_of(state) == before;
    }
    Value::List entries = entries_of(state).items();
    const Value count(std::ssize(entries));
    if (call.op.f == Symbol::of("range") && entries.size() > 2) entries.resize(2);
    return parts[1] == count && parts[2].items() == entries;
  }

  std::vector<Call> calls_;
  int lost_ = 0;  // changes of unknown outcome
  Revision top_ = 0;
};

TEST(StoreChecker, AgreesWithBruteForce) {
  int valid = 0;
  int invalid = 0;
  const std::uint64_t histories = histories_per_model(6000);
  for (std::uint64_t i = 1; i <= histories; ++i) {
    SmallRun run(seed() + i);
    History history = run.record();
    if (i % 2 == 0) run.spoil(history);
    BruteForce truth(history);
    if (!truth.is_small()) continue;
    const Report report = checked(*make_store(kSecond), history);
    const bool explained = truth.explains();
    if (i % 2 == 1) {
      ASSERT_TRUE(explained) << "history " << i << ":\n" << print(history);
    }
    if (report.verdict == Verdict::unknown) continue;  // nothing was written, or cannot be read
    ASSERT_EQ(report.verdict == Verdict::invalid, !explained)
        << "history " << i << ": " << report.reason << "\n"
        << print(history);
    (explained ? valid : invalid) += 1;
  }
  EXPECT_GT(valid, static_cast<int>(histories) / 4);
  EXPECT_GT(invalid, static_cast<int>(histories) / 10);
}

}  // namespace
}  // namespace faultline::store_property_test
