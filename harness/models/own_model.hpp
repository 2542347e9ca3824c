// OwnModel: a model that a user wrote as a program. It asks for each transition once, however many
// histories it judges. Any thread.
#pragma once

#include <boost/container_hash/hash.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "checkers/model.hpp"
#include "harness/core/evidence.hpp"
#include "harness/json/json_value.hpp"
#include "harness/models/model_lines.hpp"

namespace faultline {

// A model describes itself with these fields in its first line; see docs/reference/models.md.
struct Introduction {
  Value initial;
  std::vector<std::string> reads = {};
  Json key = {};  // a JSON pointer, or one for each function
  bool has_owners = false;
  std::string mismatch = {};
  bool describes = false;

  std::string line() const;
};

// An operation that names its key has this value in the calls of a model that does not split by it.
Value with_key(const Value& key, const Value& value);
// Returns the key and the value of such an argument. The key is nothing if it has none.
std::pair<Value, Value> key_and_value(const Value& argument);

class OwnModel {
 public:
  OwnModel(std::string_view name, std::unique_ptr<ModelLines> lines)
      : name_(Symbol::of(name)), lines_(std::move(lines)) {}
  // This one has only the answers that the evidence has kept.
  explicit OwnModel(const Evidence& evidence);

  std::string_view name() const { return name_.name(); }
  // Must be called before each history. This function and the next one throw ModelError.
  Introduction introduce();
  // Returns the states that may follow the call, in their order and each once.
  Value::List after(const Value& state, const Call& call);

  // Takes one of the last two questions below, and returns the text of the answer.
  std::string words(const std::string& question);

  static std::string question(const Value& state, const Call& call);
  static std::string question_for_words(const Value& state);
  static std::string question_for_words(const Call& call);

 private:
  using Transition = std::pair<Value, Call>;

  const Symbol name_;
  std::mutex mutex_;  // of what follows
  std::unique_ptr<ModelLines> lines_;
  boost::unordered_flat_map<Transition, Value::List, boost::hash<Transition>> known_;
};

std::string line_for_model(const Json& json);

}  // namespace faultline
