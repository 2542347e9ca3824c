#include "targets/engine/folder/store_value.hpp"

#include <algorithm>
#include <functional>
#include <string_view>

namespace faultline::folder {
namespace {

using Parts = Value::List;

// The parts of a list, if it has so many; else none.
Parts parts_of(const Value& value, std::size_t least, std::size_t most) {
  if (!value.is_list() && !value.is_pair()) return {};
  Parts parts = value.items();
  return parts.size() >= least && parts.size() <= most ? parts : Parts();
}

bool all_fit(const Value& list, const std::function<bool(const Value&)>& fits) {
  return (list.is_list() || list.is_pair()) && std::ranges::all_of(list.items(), fits);
}

bool is_integer_or_null(const Value& value) {
  return value.is_integer() || value.is_nothing();
}

bool is_bit(const Value& value) {
  return value == Value(0) || value == Value(1);
}

bool is_entry(const Value& value) {
  return parts_of(value, 3, 3).size() == 3 && all_fit(value, &Value::is_integer);
}

bool is_event(const Value& value) {
  const Parts parts = parts_of(value, 3, 4);
  return !parts.empty() && parts[0].is_integer() && parts[1].is_integer() &&
         std::all_of(parts.begin() + 2, parts.end(), is_integer_or_null);
}

bool is_telling(const Value& value) {
  const Parts parts = parts_of(value, 3, 3);
  return !parts.empty() && parts[0].is_integer() && parts[1].is_integer() &&
         all_fit(parts[2], is_event);
}

bool is_get(const Op&, const Value& said) {
  const Parts parts = parts_of(said, 1, 3);
  return (parts.size() == 1 || parts.size() == 3) && is_integer_or_null(parts[0]) &&
         std::all_of(parts.begin() + 1, parts.end(), std::mem_fn(&Value::is_integer));
}

bool is_range(const Op&, const Value& said) {
  const Parts parts = parts_of(said, 3, 3);
  return !parts.empty() && parts[0].is_integer() && parts[1].is_integer() &&
         all_fit(parts[2], is_entry);
}

// Each step of the branch that was done has its result.
bool is_transaction(const Op& op, const Value& said) {
  const Parts parts = parts_of(said, 3, 3);
  const Parts asked = parts_of(op.value, 3, 3);
  if (parts.empty() || asked.empty() || !parts[0].is_integer() || !is_bit(parts[1])) return false;
  const Parts steps = asked[parts[1] == Value(1) ? 1 : 2].items();
  const auto fits = [](const Value& step, const Value& result) {
    const Parts words = step.items();
    const std::string_view name = !words.empty() && words[0].is_text() ? words[0].text() : "";
    if (name == "put") return result.is_nothing();
    if (name == "delete") return is_bit(result);
    if (name == "get") return result.is_nothing() || parts_of(result, 2, 2).size() == 2;
    return !parts_of(result, 1, 3).empty();
  };
  return (parts[2].is_list() || parts[2].is_pair()) &&
         std::ranges::equal(steps, parts[2].items(), fits);
}

bool is_hash(const Op&, const Value& said) {
  const Parts parts = parts_of(said, 3, 3);
  return !parts.empty() && parts[0].is_integer() && parts[1].is_integer() &&
         (parts[2].is_integer() || parts[2].is_text());
}

bool is_revision(const Op&, const Value& said) {
  return said.is_integer();
}

bool is_deletion(const Op&, const Value& said) {
  const Parts parts = parts_of(said, 2, 2);
  return !parts.empty() && parts[0].is_integer() && is_bit(parts[1]);
}

bool is_watch(const Op&, const Value& said) {
  return is_telling(said) || (all_fit(said, is_telling) && !said.items().empty());
}

struct Answer {
  std::string_view f;
  bool (*fits)(const Op& op, const Value& said);
  const char* expected;
};

constexpr const char* kRangeAnswer =
    "[revision, count, entries], each entry [key, value, revision of the change]";
constexpr Answer kAnswers[] = {
    {"put", is_revision, "its revision, an integer"},
    {"register", is_revision, "its revision, an integer"},
    {"delete", is_deletion, "[revision, 0 or 1 keys deleted]"},
    {"get", is_get, "[revision, value, revision of the change], or [revision] if it is absent"},
    {"range", is_range, kRangeAnswer},
    {"past", is_range, kRangeAnswer},
    {"dump", is_range, kRangeAnswer},
    {"txn", is_transaction, "[revision, 0 or 1, a result for each step that was done]"},
    {"compact", is_revision, "the revision, an integer, before which the past is thrown away"},
    {"watch", is_watch,
     "[from, to, events], each event [revision, key, value, previous value], or a list of such"},
    {"hash", is_hash, "[revision, compacted revision, hash]"},
};

const Answer* answer_to(const Op& op) {
  const auto* const found = std::ranges::find(kAnswers, op.f.name(), &Answer::f);
  return found == std::end(kAnswers) ? nullptr : found;
}

}  // namespace

std::vector<Symbol> functions_of_store() {
  std::vector<Symbol> functions{Symbol::of("renew")};  // whose ok has no value
  for (const Answer& answer : kAnswers) functions.push_back(Symbol::of(answer.f));
  return functions;
}

bool fits_store(const Op& op, const Value& said) {
  const Answer* const answer = answer_to(op);
  return answer != nullptr && answer->fits(op, said);
}

std::string expected_of_store(const Op& op) {
  const Answer* const answer = answer_to(op);
  return answer == nullptr ? "another function" : answer->expected;
}

}  // namespace faultline::folder
