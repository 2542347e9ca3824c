#include "harness/models/bound_model.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <atomic>
#include <boost/unordered/unordered_flat_set.hpp>

#include "checkers/linearizability/call_reader.hpp"
#include "checkers/models/nondeterministic.hpp"
#include "checkers/state_words.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/json/long_numbers.hpp"
#include "harness/models/accepted_steps.hpp"
#include "harness/models/growth.hpp"
#include "harness/models/small_machine.hpp"

namespace faultline {
namespace {

// A state of the engine is a state of the model, or a list of several that ends with this mark. No
// JSON has its text.
const Value kOneOf = Value::of_json("one of");

Value::List possible_states(const Value& state) {
  if (!state.is_list() || state.list().empty() || state.list().back() != kOneOf) return {state};
  return {state.list().begin(), state.list().end() - 1};
}

std::optional<Value> state_of_engine(Value::List states) {
  states = models::set_of_states(std::move(states)).items();
  if (states.size() < 2) return states.empty() ? std::nullopt : std::optional(states.front());
  states.push_back(kOneOf);
  return Value(std::move(states));
}

Value key_in(const Op& op, const Json& pointers) {
  const Json pointer = pointers.is_object() ? pointers.value(op.f.name(), Json()) : pointers;
  if (pointer.is_string()) {
    Json json{{"value", to_json(op.value)}};
    if (!op.key.is_nothing()) json["key"] = to_json(op.key);
    const Json::json_pointer place(pointer.get<std::string>());
    if (json.contains(place)) return any_value(json.at(place), "").value();
  }
  throw ModelError(fmt::format("splits a history by {}, but this operation has no such key: {}",
                               printable(line_for_model(pointers)), to_string(op)));
}

// Returns nullopt if the history has the right keys already.
std::optional<History> with_keys_of(const Introduction& said, const History& history) {
  const auto has_key = [](const Op& op) { return !op.is_nemesis() && !op.key.is_nothing(); };
  const auto lacks_key = [](const Op& op) {
    return !op.is_nemesis() && op.type == OpType::invoke && op.key.is_nothing();
  };
  const bool splits_by_field = said.key == "/key";
  if ((said.key.is_null() || splits_by_field) && std::ranges::none_of(history, has_key)) return {};
  if (splits_by_field && std::ranges::none_of(history, lacks_key)) return {};
  History changed = history;
  boost::unordered_flat_map<Process, Value> keys;  // of the open operations
  for (Op& op : changed) {
    if (op.is_nemesis()) continue;
    if (op.type == OpType::invoke) {
      keys[op.process] = said.key.is_null() ? Value() : key_in(op, said.key);
      if (said.has_owners && op.value.is_nothing()) op.value = op.process;
      if (has_key(op)) op.value = with_key(op.key, op.value);
    }
    op.key = keys[op.process];
  }
  return changed;
}

// Returns the different calls of the history, or nullopt if they are more than `most`, or if the
// history cannot be read.
std::optional<std::vector<Call>> few_calls(const History& history, const Model& model,
                                           std::size_t most) {
  const auto partitions = split_by_key(history);
  if (!partitions) return std::nullopt;
  const CallReader reader(history, model);
  boost::unordered_flat_set<Call, boost::hash<Call>> seen;
  std::vector<Call> calls;
  for (const Partition& partition : *partitions) {
    for (const Operation& operation : partition.operations) {
      const auto call = reader.read(operation);
      if (!call || calls.size() > most) return std::nullopt;
      if (*call && seen.insert(**call).second) calls.push_back(**call);
    }
  }
  return calls;
}

}  // namespace

class BoundModel::Data final : public DataWithStateWords {
 public:
  static const Data& of(const Call& call) { return static_cast<const Data&>(*call.data); }

  const SmallMachine::Behaviour* behaviour(const Call& call) const {
    if (!machine) return nullptr;
    const auto found = machine->calls.find(call);
    return found == machine->calls.end() ? nullptr : &found->second;
  }

  bool is_read(const Call& call) const { return std::ranges::count(reads, call.f) > 0; }

  static bool pure(const Call& call) {
    if (const auto& growth = of(call).growth) return growth->is_pure(call);
    const SmallMachine::Behaviour* const known = of(call).behaviour(call);
    return known != nullptr ? known->is_pure : of(call).is_read(call);
  }

  static std::optional<ValueEffect> value_effect(const Call& call) {
    const SmallMachine::Behaviour* const known = of(call).behaviour(call);
    return known != nullptr ? known->effect : std::nullopt;
  }

  static std::optional<Value> step(const Value& state, const Call& call) {
    if (const auto effect = value_effect(call)) return apply_effect(*effect, state);
    const Data& data = of(call);
    Value::List all;
    for (const Value& one : possible_states(state)) {
      for (Value& next : data.after(one, call)) all.push_back(std::move(next));
    }
    std::optional<Value> next = state_of_engine(std::move(all));
    if (next && *next != state && data.is_read(call)) data.has_narrowing_read = true;
    return next;
  }

  // Many recorders repeat the argument of a change as its result, or the result of a read as its
  // argument.
  static Description describe(const Call& call) {
    constexpr std::size_t kInLabel = 24;
    const auto [key, value] = key_and_value(call.argument);
    const bool is_ok = call.outcome == Outcome::ok;
    const bool repeats = is_ok && call.result == value;
    const bool has_result = is_ok && (!repeats || of(call).is_read(call));
    const std::string own =
        of(call).describes ? of(call).words(OwnModel::question_for_words(call)) : "";
    const auto text = [&, key = key, value = value](std::size_t width) {
      if (!own.empty()) return shorten(own, 2 * width);
      std::string words = printable(call.f.name());
      for (const Value& part : {key, repeats && has_result ? Value() : value})
        words += part.is_nothing() ? "" : " " + shorten(part.to_string(), width);
      return words;
    };
    const std::string result = call.result.to_string();
    if (has_result) {
      return {text(kInLabel) + (own.empty() ? " " + shorten(result, kInLabel) : ""),
              text(kInSentence), "returned " + shorten(result, kInSentence)};
    }
    const bool has_failed = call.outcome == Outcome::mismatch;
    return {text(kInLabel) + (has_failed ? " failed" : ""), text(kInSentence),
            has_failed ? "failed" : "succeeded"};
  }

  std::string words_for(const Value& state) const override {
    if (!describes) return models::show_states(possible_states(state), show_plainly);
    std::vector<std::string> each;
    for (const Value& one : possible_states(state))
      each.push_back(words(OwnModel::question_for_words(one)));
    return shorten(fmt::format("{}", fmt::join(each, " | ")), kInSentence);
  }

  std::shared_ptr<OwnModel> own;
  std::vector<Symbol> reads;
  bool describes = false;
  std::optional<Growth> growth;
  std::optional<SmallMachine> machine;
  bool keeps_answers = false;
  mutable std::atomic<bool> has_narrowing_read = false;
  mutable std::atomic<bool> has_refused = false;
  mutable std::mutex mutex;  // of what follows
  mutable AcceptedSteps accepted;
  mutable std::string failure;
  mutable std::map<std::string, std::string> answers;

 private:
  static constexpr std::size_t kInSentence = 100;

  void note_failure(const ModelError& error) const {
    const std::lock_guard lock(mutex);
    if (failure.empty()) failure = error.what();
  }

  std::string words(const std::string& question) const {
    try {
      const std::string text = own->words(question);
      const std::lock_guard lock(mutex);
      if (keeps_answers) answers[question] = line_for_model(text);
      return printable(text);
    } catch (const ModelError& error) {
      note_failure(error);
      throw;
    }
  }

  Value::List after(const Value& state, const Call& call) const {
    try {
      Value::List next = own->after(state, call);
      if (is_read(call) && !next.empty() && next != Value::List{state}) {
        throw ModelError(
            fmt::format("lists {} as a read, but changed the state when it was asked {}",
                        printable(call.f.name()), printable(OwnModel::question(state, call))));
      }
      if (next.empty()) has_refused = true;
      if (has_refused && !keeps_answers) return next;
      const std::lock_guard lock(mutex);
      if (!has_refused) accepted.add(state, call);
      if (!keeps_answers) return next;
      answers[OwnModel::question(state, call)] = line_for_model(to_json(next));
      return next;
    } catch (const ModelError& error) {
      note_failure(error);
      throw;
    }
  }
};

BoundModel::BoundModel(std::shared_ptr<OwnModel> own, const Introduction& said,
                       const History& history, bool keeps_answers)
    : history_(history), with_keys_(with_keys_of(said, history)), data_(std::make_shared<Data>()) {
  model_ = {.name = own->name(),
            .by_process = said.has_owners,
            .functions = {},
            .mismatch_f = said.mismatch.empty() ? Symbol() : Symbol::of(said.mismatch),
            .step = Data::step,
            .pure = Data::pure,
            .show_state =
                [](const Value& state) {
                  return models::show_states(possible_states(state), show_plainly);
                },
            .describe = Data::describe,
            .value_effect = Data::value_effect,
            .data = data_};
  boost::unordered_flat_set<std::size_t> functions;
  for (const Op& op : history) {
    if (!op.is_nemesis() && functions.insert(op.f.id()).second)
      model_.functions.push_back(op.f.name());
  }
  data_->own = std::move(own);
  data_->keeps_answers = keeps_answers;
  data_->describes = said.describes;
  for (const std::string& read : said.reads) data_->reads.push_back(Symbol::of(read));
  // Listing the states may cost about as much as a search without that list would.
  const std::size_t max_steps = 2000 + history.size() / 8;
  if (const auto calls = few_calls(this->history(), model_, max_steps))
    data_->machine = explore_machine(said.initial, *calls, Data::step, max_steps);
}

bool BoundModel::guess_growth(const Value& initial) {
  constexpr std::size_t kMinEvents = 200;  // A shorter history is quickly searched without it.
  if (data_->machine || history().size() < kMinEvents) return false;
  const auto calls = few_calls(history(), model_, SIZE_MAX);
  if (calls) data_->growth = Growth::guess(*data_->own, initial, *calls);
  if (!data_->growth) return false;
  model_.value_effect = [](const Call& call) { return Data::of(call).growth->value_effect(call); };
  model_.distance = [](const Value& state, const Call& call) {
    return Data::of(call).growth->distance(state, call);
  };
  return true;
}

bool BoundModel::has_narrowing_read() const {
  return data_->has_narrowing_read && !data_->machine;
}

bool BoundModel::accepts_anything() const {
  const std::lock_guard lock(data_->mutex);
  return !data_->has_refused && data_->accepted.are_accepted_even_if_wrong(*data_->own);
}

std::string BoundModel::failure() const {
  const std::lock_guard lock(data_->mutex);
  return data_->failure;
}

std::map<std::string, std::string> BoundModel::answers() const {
  const std::lock_guard lock(data_->mutex);
  return data_->answers;
}

}  // namespace faultline
