#include "harness/models/own_model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/core/tools/utf8.hpp"
#include "harness/json/long_numbers.hpp"

namespace faultline {
namespace {

constexpr std::size_t kMostQuoted = 300;

// No JSON has this text, so no value of a user begins with it.
const Value kWithKey = Value::of_json("with key");

std::string quoted_line(const std::string& line) {
  return fmt::format("'{}'", printable(shorten(line, kMostQuoted)));
}

class KeptLines final : public ModelLines {
 public:
  explicit KeptLines(const Evidence& evidence)
      : answers_(evidence.answers.begin(), evidence.answers.end()) {}

  std::string first_line() override { return answer(""); }
  std::string answer(const std::string& question) override {
    const auto found = answers_.find(question);
    if (found == answers_.end()) throw ModelError("has left no answer in the evidence");
    return found->second;
  }

 private:
  const std::map<std::string, std::string> answers_;
};

bool is_pointer(const Json& json) {
  if (!json.is_string()) return false;
  try {
    return !Json::json_pointer(json.get<std::string>()).empty();
  } catch (const Json::exception&) {
    return false;
  }
}

// Returns what the field must be if its value does not fit, and otherwise null.
const char* take_field(const std::string& name, const Json& value, std::string_view line,
                       Introduction& said) {
  if (name == "initial") {
    const std::optional<Value> initial = any_value(value, line);
    said.initial = initial.value_or(Value());
    return initial ? nullptr : "a state whose numbers fit 64 bits";
  }
  if (name == "reads") {
    if (!value.is_array() || !std::ranges::all_of(value, &Json::is_string))
      return "a list of functions";
    value.get_to(said.reads);
  } else if (name == "key") {
    if (value.is_object() ? !std::ranges::all_of(value, is_pointer) : !is_pointer(value))
      return R"(a JSON pointer such as "/key" or "/value/account", or one for each function)";
    said.key = value;
  } else if (name == "owners" || name == "describes") {
    if (!value.is_boolean()) return "true or false";
    (name == "owners" ? said.has_owners : said.describes) = value.get<bool>();
  } else if (name == "mismatch") {
    if (!value.is_string()) return "a function";
    value.get_to(said.mismatch);
  } else {
    return "left out; there are only initial, reads, key, owners, mismatch and describes";
  }
  return nullptr;
}

std::string line_about(Json json, const Call& call) {
  const auto [key, value] = key_and_value(call.argument);
  json["f"] = call.f.name();
  if (!key.is_nothing()) json["key"] = to_json(key);
  json["value"] = to_json(value);
  json["type"] = call.outcome == Outcome::ok        ? "ok"
                 : call.outcome == Outcome::unknown ? "info"
                                                    : "fail";
  if (call.outcome == Outcome::ok) json["result"] = to_json(call.result);
  return line_for_model(json);
}

}  // namespace

std::string line_for_model(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string Introduction::line() const {
  Json json{{"initial", to_json(initial)}, {"reads", reads}, {"owners", has_owners}};
  if (!key.is_null()) json["key"] = key;
  if (!mismatch.empty()) json["mismatch"] = mismatch;
  if (describes) json["describes"] = true;
  return line_for_model(json);
}

Value with_key(const Value& key, const Value& value) {
  return Value::List{kWithKey, key, value};
}

std::pair<Value, Value> key_and_value(const Value& argument) {
  const bool has_key =
      argument.is_list() && !argument.list().empty() && argument.list()[0] == kWithKey;
  if (!has_key) return {Value(), argument};
  return {argument.list()[1], argument.list()[2]};
}

OwnModel::OwnModel(const Evidence& evidence)
    : OwnModel(evidence.model, std::make_unique<KeptLines>(evidence)) {}

Introduction OwnModel::introduce() {
  constexpr std::size_t kMostKept = 1'000'000;  // transitions, from one history to the next
  const std::lock_guard lock(mutex_);
  // After a failure, the answers so far may belong to other questions.
  auto known = std::exchange(known_, {});
  const std::string line = lines_->first_line();
  if (known.size() <= kMostKept) known_ = std::move(known);
  const Json json = Json::parse(line, nullptr, false);
  if (!json.is_object() || !json.contains("initial")) {
    throw ModelError(fmt::format(R"(began with {}, and not with a line such as {{"initial": 0}})",
                                 quoted_line(line)));
  }
  Introduction said;
  for (const auto& field : json.items()) {
    if (const char* const expected = take_field(field.key(), field.value(), line, said)) {
      throw ModelError(fmt::format("began with a line in which {} must be {}",
                                   quoted_line(field.key()), expected));
    }
  }
  return said;
}

std::string OwnModel::question(const Value& state, const Call& call) {
  return line_about({{"state", to_json(state)}}, call);
}

std::string OwnModel::question_for_words(const Value& state) {
  return line_for_model({{"describe", "state"}, {"state", to_json(state)}});
}

std::string OwnModel::question_for_words(const Call& call) {
  return line_about({{"describe", "operation"}}, call);
}

std::string OwnModel::words(const std::string& question) {
  const std::lock_guard lock(mutex_);
  try {
    const std::string line = lines_->answer(question);
    const Json json = Json::parse(line, nullptr, false);
    if (json.is_string()) return json.get<std::string>();
    throw ModelError(fmt::format("answered {}, and not a text in quotes", quoted_line(line)));
  } catch (const ModelError& error) {
    known_.clear();
    throw ModelError(fmt::format("{} (it was asked {})", error.what(), quoted_line(question)));
  }
}

Value::List OwnModel::after(const Value& state, const Call& call) {
  Transition transition(state, {call.f, call.argument, call.result, call.outcome});
  const std::lock_guard lock(mutex_);
  if (const auto found = known_.find(transition); found != known_.end()) return found->second;
  const std::string asked = question(state, call);
  try {
    const std::string line = lines_->answer(asked);
    Json json = Json::parse(line, nullptr, false);
    if (json.is_null()) json = Json::array();  // Go writes an empty slice like that.
    const std::optional<Value> answer = json.is_array() ? any_value(json, line) : std::nullopt;
    if (!answer) {
      throw ModelError(fmt::format("answered {}, and not a list of states{}", quoted_line(line),
                                   json.is_array() ? " whose numbers fit 64 bits" : ""));
    }
    Value::List states = answer->items();
    std::ranges::sort(states);
    states.erase(std::unique(states.begin(), states.end()), states.end());
    return known_.emplace(std::move(transition), std::move(states)).first->second;
  } catch (const ModelError& error) {
    known_.clear();
    throw ModelError(fmt::format("{} (it was asked {})", error.what(), quoted_line(asked)));
  }
}

}  // namespace faultline
