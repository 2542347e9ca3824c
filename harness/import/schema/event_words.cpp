#include "harness/import/schema/event_words.hpp"

#include <algorithm>
#include <string>

#include "harness/import/operations/outcomes.hpp"
#include "harness/import/schema/guessed_schema.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline {

std::optional<OpType> type_of_word(std::string_view word) {
  const std::string letters = formats::letters_of(word);
  switch (formats::event_word(letters)) {
    case formats::EventWord::call: return OpType::invoke;
    case formats::EventWord::end: return OpType::ok;
    case formats::EventWord::none: return formats::op_type(letters);
  }
  return std::nullopt;
}

bool may_name_type(std::string_view name) {
  return is_one_of(formats::letters_of(name), {"event", "kind", "action", "phase", "stage"});
}

bool has_invocations(const std::vector<Member>& members, const Schema& given) {
  const auto is_call = [&](const auto& word) {
    return type_of_word(given.type(word.first)) == OpType::invoke;
  };
  return std::ranges::any_of(
      members, [&](const Member& member) { return std::ranges::any_of(member.words, is_call); });
}

std::optional<Schema> with_guessed_types(const std::vector<Member>& members, Schema schema) {
  const auto member = std::ranges::find_if(members, [&](const Member& each) {
    const Role role = schema.role_of(each.name);
    return each.words.size() > 1 &&
           (schema.has(Role::type) ? role == Role::type
                                   : role == Role::unknown && may_name_type(each.name));
  });
  if (member == members.end() || !schema.types.empty() || schema.is_of_operations() ||
      !schema.has(Role::f) || formats::op_type(formats::letters_of(member->value)))
    return std::nullopt;
  std::size_t successes = 0;
  for (const auto& [word, beside] : member->words) {
    const formats::Outcome outcome = formats::outcome_in(Value(word));
    const bool is_unknown = !type_of_word(word) && outcome == formats::Outcome::other;
    const bool is_first = word == member->value;
    if (is_unknown) schema.types.push_back({is_first ? "invoke" : "return", word});
    if (!is_first &&
        (is_unknown || type_of_word(word) == OpType::ok || outcome == formats::Outcome::ok))
      ++successes;
  }
  if (schema.types.empty() || successes != 1) return std::nullopt;
  return schema.has(Role::type) ? schema
                                : guessed_schema(members, schema.with(member->name, Role::type));
}

}  // namespace faultline
