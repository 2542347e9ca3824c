#include "harness/import/operations/answers.hpp"

#include "harness/import/formats/edn_ops.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

Outcome outcome_of_tag(const Value& tag) {
  const std::string letters = tag.is_text() ? letters_of(tag.text()) : "";
  if (tag.is_text() && tells_of_absence(letters)) return Outcome::absent;
  const bool is_good = is_one_of(letters, {"some", "value", "right", "fulfilled"}) ||
                       (letters.ends_with("ok") && !contains_any(letters, {"nok", "notok"}));
  return is_good || tag == 0 ? Outcome::ok : outcome_in(tag);
}

// Returns the trouble that the member of a result tells of, or ok. Returns nullopt if the member
// is neither an error nor a flag for one.
std::optional<Outcome> trouble_in_member(std::string_view name, const Edn& value,
                                         const Schema& schema) {
  const std::string word = letters_of(name);
  if (value.kind == Edn::Kind::boolean) {
    // Porcupine's own tests say so that a call timed out.
    if (word == "unknown") return is_blank(&value) ? Outcome::ok : Outcome::info;
    if (is_flag_of_trouble(name) && outcome_in("true", name) != Outcome::ok)
      return outcome_in(value.value(), name);
  }
  if (!is_one_of(word, {"err", "error", "exception"}) && !schema.is_name_of(Role::error, name))
    return std::nullopt;
  if (is_no_error(value.value())) return Outcome::ok;
  const Outcome outcome = outcome_in(value.value());
  return outcome == Outcome::ok || outcome == Outcome::other ? Outcome::broken : outcome;
}

}  // namespace

bool is_no_error(const Value& error) {
  if (!error.is_text()) return error == 0 || error.items().empty();
  return is_one_of(error.text(), {"", "false", "<nil>", "None"}) ||
         (error != "true" && outcome_in(error) == Outcome::ok);
}

Answer answer_in(const Edn& result, unsigned traits, const Schema& schema, bool has_documents) {
  if (!result.is_map()) return {argument_in(result, schema), error_told_in(result.name())};
  const bool is_read = (traits & kOnlyReturns) != 0;
  const bool is_alone = result.items.size() == 2;
  const bool has_tags = !is_read || !has_documents;
  Answer answer;
  const Edn* payload = nullptr;
  std::optional<bool> is_done;
  for (std::size_t i = 0; i + 1 < result.items.size(); i += 2) {
    const std::string_view name = result.items[i].name();
    const std::string word = letters_of(name);
    const Edn& member = result.items[i + 1];
    const bool is_flag = member.kind == Edn::Kind::boolean;
    const bool says_found = word == "found" || word == "exists";
    const bool is_tag = is_one_of(word, {"type", "kind", "tag"}) || is_outcome_name(name);
    if (const auto trouble = trouble_in_member(name, member, schema)) {
      if (trouble != Outcome::ok) return {.trouble = trouble, .tag = error_symbol(member)};
    } else if (word == "value" || schema.is_name_of(Role::value, name)) {
      payload = &member;
    } else if (is_flag && is_tag && (has_tags || says_found || word == "ok")) {
      const bool counts = !says_found || (traits & (kOnlyReturns | kReturnsMore | kDeletes)) != 0;
      if (counts || is_alone) is_done = is_done.value_or(true) && !is_blank(&member);
      answer.is_unclear = answer.is_unclear || (is_read && !says_found && is_blank(&member));
    } else if (is_alone && outcome_of_tag(name) == Outcome::ok && (has_tags || word != name)) {
      return answer_in(member, traits, schema, has_documents);
    } else if (is_alone && has_tags && outcome_of_tag(name) != Outcome::other) {
      return {.trouble = outcome_of_tag(name), .tag = error_symbol(name)};
    } else if (is_tag && has_tags && member.items.empty() && !is_flag_of_trouble(name)) {
      const Outcome said = outcome_of_tag(member.value());
      answer.tag = error_symbol(member);
      if (said != Outcome::ok && said != Outcome::other) answer.trouble = said;
      answer.is_unclear = answer.is_unclear || said == Outcome::other;
      if (said == Outcome::ok) is_done = is_done.value_or(true);
    } else if (is_alone && !is_read && (traits & (kSwaps | kGrants)) == 0 &&
               (!is_flag || (traits & kDeletes) != 0)) {
      return {.value = member.value(), .tag = error_symbol(name)};  // {"previous":4}
    } else {
      answer.unused.push_back(&result.items[i]);
    }
  }
  if (is_read && is_done == true && payload == nullptr && answer.unused.size() == 1 &&
      meaning_of_name(answer.unused[0]->name()) == Meaning::other) {
    payload = std::exchange(answer.unused, {})[0] + 1;  // {"type":"ok","data":4}
  }
  // Go gives every result all members, so a blank value beside "ok":true is none.
  const bool tells_more =
      payload != nullptr &&
      (payload->kind == Edn::Kind::boolean || (is_alone && (traits & kSwaps) == 0) ||
       ((traits & kSwaps) == 0 &&
        (is_read || !is_blank(payload) || (!answer.tag.empty() && !payload->is_nil()))));
  if (tells_more && is_done != false) {
    answer.value = payload->value();
  } else if (is_done && !is_read) {
    answer.value = !*is_done ? "false" : answer.tag.empty() ? "true" : "ok";
  } else if (!is_done && (is_read || (traits & (kSwaps | kGrants | kReturnsMore)) != 0)) {
    answer.value = result.value();
    if (is_read) answer.unused.clear();
  }
  return answer;
}

}  // namespace faultline::formats
