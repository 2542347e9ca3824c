#include "checkers/store/records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <limits>
#include <utility>

#include "checkers/store/functions.hpp"
#include "harness/core/faults/functions.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::revisions {
namespace {

// Thrown where a value is not what store.hpp says; read_records() adds where that was.
struct WrongValue {};

std::int64_t integer_in(const Value& value) {
  if (!value.is_integer()) throw WrongValue();
  return value.integer();
}

Value::List parts_of(const Value& value, std::size_t least, std::size_t most) {
  if (!value.is_list() && !value.is_pair()) throw WrongValue();
  Value::List parts = value.items();
  if (parts.size() < least || parts.size() > most) throw WrongValue();
  return parts;
}

std::optional<std::int64_t> integer_or_nothing(const Value& value) {
  if (value.is_nothing()) return std::nullopt;
  return integer_in(value);
}

std::vector<Condition> conditions_in(const Value& value) {
  std::vector<Condition> conditions;
  for (const Value& each : parts_of(value, 0, SIZE_MAX)) {
    const Value::List parts = parts_of(each, 2, 2);
    conditions.push_back({integer_in(parts[0]), integer_or_nothing(parts[1])});
  }
  return conditions;
}

Step step_in(const Value& value) {
  const Value::List parts = parts_of(value, 2, 3);
  if (!parts[0].is_text()) throw WrongValue();
  const Key key = integer_in(parts[1]);
  const std::string& name = parts[0].text();
  if (name == kPut.name() && parts.size() == 3) {
    return {Step::Kind::put, key, integer_in(parts[2])};
  }
  if (name == kPast.name() && parts.size() == 3) return {Step::Kind::past, key, 0};
  if (name == kDelete.name() && parts.size() == 2) return {Step::Kind::erase, key, 0};
  if (name == kGet.name() && parts.size() == 2) return {Step::Kind::get, key, 0};
  throw WrongValue();
}

std::vector<Step> steps_in(const Value& value) {
  std::vector<Step> steps;
  for (const Value& each : parts_of(value, 0, SIZE_MAX)) steps.push_back(step_in(each));
  return steps;
}

void check_result(const Step& step, const Value& result) {
  if (step.kind == Step::Kind::erase) integer_in(result);
  const bool is_past = step.kind == Step::Kind::past;
  if ((step.kind != Step::Kind::get || result.is_nothing()) && !is_past) return;
  const Value::List parts = parts_of(result, is_past ? 1 : 2, is_past ? 3 : 2);
  if (parts.size() == 2 && is_past) throw WrongValue();
  std::ranges::for_each(parts, integer_in);
}

class Reader {
 public:
  Reader(const History& history, const Partition& store) : history_(history), store_(store) {}

  OpResult<Records> read() {
    for (const Operation& each : store_.operations) {
      const Op& op = history_[each.invocation];
      try {
        read(each, op);
      } catch (const WrongValue&) {
        const bool is_answer = outcome_of(history_, each) == OpType::ok;
        const std::uint32_t at = is_answer ? each.completion : each.invocation;
        return OpError{
            at, fmt::format(
                    "is a {} of {}, which is not an operation or answer of a store with revisions",
                    printable(op.f.name()), history_[at].value.to_string())};
      }
    }
    date_all();
    for (Transaction& lease : leases_) end_lease(lease);
    return std::move(records_);
  }

 private:
  // A revision that an answer told, and the position of that answer in the history.
  struct Told {
    std::uint32_t at = 0;
    Revision revision = 0;
  };

  void read(const Operation& each, const Op& op) {
    const OpType outcome = outcome_of(history_, each);
    const bool is_ok = outcome == OpType::ok;
    const Value answer = is_ok ? history_[each.completion].value : Value();
    if (op.f == kPut || op.f == kRegister || op.f == kDelete || op.f == kTxn) {
      return read_change(each, op, outcome, answer);
    }
    if (op.f == kRenew) return read_renewal(each, op, outcome);
    if (!is_ok) return;
    if (op.f == kGet) {
      read_key(each, op, answer);
    } else if (op.f == kRange || op.f == kPast || op.f == kDump) {
      read_range(each, op, answer);
    } else if (op.f == kCompact) {
      tell(each, integer_in(answer));
    } else if (op.f == kWatch) {
      const Value::List parts = parts_of(answer, 1, SIZE_MAX);
      if (parts[0].is_integer()) return read_telling(each, answer);
      for (const Value& telling : parts) read_telling(each, telling);
    } else if (op.f == kHash) {
      const Value::List parts = parts_of(answer, 3, 3);
      records_.hashes.push_back({each, integer_in(parts[0]), integer_in(parts[1]), parts[2]});
      tell(each, integer_in(parts[0]));
    } else {
      throw WrongValue();
    }
  }

  void read_change(const Operation& each, const Op& op, OpType outcome, const Value& answer) {
    Transaction change{each, outcome};
    const bool is_ok = outcome == OpType::ok;
    if (op.f != kTxn) change.held = true;
    if (op.f == kDelete) {
      change.steps = {{Step::Kind::erase, integer_in(op.value), 0}};
      if (is_ok) {
        const Value::List parts = parts_of(answer, 2, 2);
        change.revision = integer_in(parts[0]);
        change.results = {parts[1]};
      }
    } else if (op.f == kTxn) {
      const Value::List parts = parts_of(op.value, 3, 3);
      change.conditions = conditions_in(parts[0]);
      change.steps = steps_in(parts[1]);
      change.others = steps_in(parts[2]);
      if (is_ok) read_outcome(answer, change);
    } else {
      const bool has_lease = op.f == kRegister;
      const Value::List parts = parts_of(op.value, has_lease ? 3 : 2, has_lease ? 3 : 2);
      change.steps = {{Step::Kind::put, integer_in(parts[0]), integer_in(parts[1])}};
      if (is_ok) change.revision = integer_in(answer);
      if (has_lease) begin_lease(each, op, integer_in(parts[2]), change.steps.front());
    }
    if (is_ok) tell(each, change.revision);
    const bool is_read = is_ok && !has_changed(change);
    if (is_ok && !is_read && change.revision < 1) throw WrongValue();
    (is_read ? records_.reads : records_.transactions).push_back(std::move(change));
  }

  static const std::vector<Step>& done_by(const Transaction& change) {
    return change.held.value_or(true) ? change.steps : change.others;
  }

  static void read_outcome(const Value& answer, Transaction& change) {
    const Value::List told = parts_of(answer, 3, 3);
    change.revision = integer_in(told[0]);
    change.held = told[1] == Value(1);
    if (told[1] != Value(*change.held ? 1 : 0)) throw WrongValue();
    change.results = parts_of(told[2], 0, SIZE_MAX);
    const std::vector<Step>& steps = done_by(change);
    if (change.results.size() != steps.size()) throw WrongValue();
    for (std::size_t i = 0; i < steps.size(); ++i) check_result(steps[i], change.results[i]);
  }

  static bool has_changed(const Transaction& change) {
    const std::vector<Step>& steps = done_by(change);
    for (std::size_t i = 0; i < steps.size(); ++i) {
      const Step& step = steps[i];
      if (step.kind == Step::Kind::put) return true;
      if (step.kind == Step::Kind::erase && integer_in(change.results[i]) != 0) return true;
    }
    return false;
  }

  void read_key(const Operation& each, const Op& op, const Value& answer) {
    const Value::List parts = parts_of(answer, 1, 3);
    Range range{each, integer_in(op.value), integer_in(op.value)};
    if (parts.size() == 3) {
      range.entries.push_back({range.first, integer_in(parts[1]), integer_in(parts[2])});
    } else if (parts.size() != 1) {
      throw WrongValue();
    }
    range.count = std::ssize(range.entries);
    if (!parts[0].is_nothing()) return add(std::move(range), parts[0]);
    // An absent key without a revision contradicts nothing: it may be deleted at any time.
    if (range.entries.empty()) return;
    undated_.push_back(records_.ranges.size());
    add(std::move(range), parts[2]);
  }

  void read_range(const Operation& each, const Op& op, const Value& answer) {
    const Value::List parts = parts_of(answer, 3, 3);
    Range range{each, std::numeric_limits<Key>::min(), std::numeric_limits<Key>::max()};
    if (op.f != kDump) {
      const Value::List asked = parts_of(op.value, 3, 3);
      range.first = integer_in(asked[0]);
      range.last = integer_in(asked[1]);
      if (op.f == kRange) range.limit = integer_in(asked[2]);
    }
    range.count = integer_in(parts[1]);
    for (const Value& entry : parts_of(parts[2], 0, SIZE_MAX)) {
      const Value::List words = parts_of(entry, 3, 3);
      range.entries.push_back({integer_in(words[0]), integer_in(words[1]), integer_in(words[2])});
    }
    range.is_fresh = op.f == kRange;
    add(std::move(range), parts[0]);
  }

  void add(Range range, const Value& revision) {
    range.revision = integer_in(revision);
    tell(range.operation, range.revision);
    records_.ranges.push_back(std::move(range));
  }

  void read_telling(const Operation& each, const Value& answer) {
    const Value::List parts = parts_of(answer, 3, 3);
    Telling telling{each, integer_in(parts[0]), integer_in(parts[1]), {}};
    if (telling.from < 0) throw WrongValue();
    for (const Value& event : parts_of(parts[2], 0, SIZE_MAX)) {
      const Value::List words = parts_of(event, 3, 4);
      telling.events.push_back({integer_in(words[0]), integer_in(words[1]),
                                integer_or_nothing(words[2]),
                                words.size() == 4 ? std::optional(words[3]) : std::nullopt});
    }
    if (telling.to >= telling.from) tell(each, telling.to);
    records_.tellings.push_back(std::move(telling));
  }

  // A lease lives for its seconds from when it was last renewed, at least: half of that if clocks
  // may have gone twice as fast.
  void begin_lease(const Operation& each, const Op& op, std::int64_t seconds, const Step& put) {
    constexpr std::int64_t kMostSeconds = std::numeric_limits<Duration>::max() / kSecond;
    if (seconds <= 0 || seconds > kMostSeconds) throw WrongValue();
    const Duration life = seconds * kSecond;
    const bool is_skewed = std::ranges::any_of(
        history_, [](const Op& fault) { return fault.is_nemesis() && fault.f == kSkewClock; });
    Transaction lease{
        each, OpType::info, {{put.key, put.value}}, {{Step::Kind::erase, put.key, 0}}};
    lease.is_expiry = true;
    latest_lease_[op.process] = leases_.size();
    leases_.push_back(std::move(lease));
    lives_.push_back({is_skewed ? life / 2 : life, each});
  }

  void read_renewal(const Operation& each, const Op& op, OpType outcome) {
    const auto lease = latest_lease_.find(op.process);
    if (lease == latest_lease_.end() || outcome == OpType::info) return;
    Life& life = lives_[lease->second];
    if (outcome == OpType::ok) {
      life.extended = each;
    } else if (!life.refused && history_[each.completion].error == Symbol::of("gone")) {
      life.refused = each;
    }
  }

  void end_lease(Transaction& lease) {
    const Life& life = lives_[static_cast<std::size_t>(&lease - leases_.data())];
    const Time renewed = history_[life.extended.invocation].time;
    if (life.refused && outcome_of(history_, lease.operation) == OpType::ok) {
      const Duration age = std::max<Duration>(0, history_[life.refused->completion].time - renewed);
      if (age < life.lasts) {
        records_.early_ends.push_back({*life.refused, life.extended, life.lasts - age});
      }
    }
    for (const Told& each : told_) {
      if (history_[each.at].time - renewed >= life.lasts) break;
      lease.known = each.revision;
    }
    records_.transactions.push_back(std::move(lease));
  }

  void tell(const Operation& each, Revision revision) {
    if (revision < 0) throw WrongValue();
    told_.push_back({each.completion, revision});
  }

  // Fills in the newest revision that was known when each operation was invoked.
  void date_all() {
    std::ranges::sort(told_, {}, &Told::at);
    for (std::size_t i = 1; i < told_.size(); ++i) {
      told_[i].revision = std::max(told_[i].revision, told_[i - 1].revision);
    }
    const auto known = [this](std::uint32_t at) {
      const auto after = std::ranges::lower_bound(told_, at, {}, &Told::at);
      return after == told_.begin() ? 0 : std::prev(after)->revision;
    };
    for (Transaction& each : records_.transactions) each.known = known(each.operation.invocation);
    for (Transaction& each : records_.reads) each.known = known(each.operation.invocation);
    for (Range& each : records_.ranges) each.known = known(each.operation.invocation);
    // The value was there from its change until it was read, so also at what was known before.
    for (const std::size_t i : undated_) {
      Range& range = records_.ranges[i];
      range.revision = std::max(range.revision, range.known);
    }
  }

  struct Life {
    Duration lasts = 0;
    Operation extended;
    std::optional<Operation> refused = {};  // the first renewal that failed with `gone`
  };

  const History& history_;
  const Partition& store_;
  Records records_;
  std::vector<Told> told_;
  std::vector<std::size_t> undated_;  // of the ranges, those whose answer names no revision
  std::vector<Transaction> leases_;
  std::vector<Life> lives_;  // of the same
  boost::unordered_flat_map<Process, std::size_t> latest_lease_;
};

}  // namespace

OpResult<Records> read_records(const History& history, const Partition& store) {
  return Reader(history, store).read();
}

}  // namespace faultline::revisions
