#include "harness/import/operations/answers.hpp"

#include <algorithm>
#include <utility>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

// Returns the trouble that the member of a result tells of, or ok. Returns nullopt if the member
// is neither an error nor a flag for one.
std::optional<Outcome> trouble_in_member(std::string_view name, const Edn& value,
                                         const Schema& schema) {
  if (value.kind == Edn::Kind::boolean && trouble_named(name))
    return outcome_in(value.value(), name);
  if (!is_error_name(name) && !schema.is_name_of(Role::error, name)) return std::nullopt;
  if (is_no_error(value.value())) return Outcome::ok;
  const Outcome outcome = outcome_in(value.value());
  return outcome == Outcome::ok || outcome == Outcome::other ? Outcome::broken : outcome;
}

// Collects the answer from the members of one object.
class AnswerReader {
 public:
  AnswerReader(const Edn& result, const Asked& asked)
      : result_(result),
        asked_(asked),
        is_read_(is(kOnlyReturns)),
        is_alone_(result.items.size() == 2),
        has_tags_(!is_read_ || !asked.has_documents) {}

  Answer read() && {
    for (std::size_t i = 0; i + 1 < result_.items.size(); i += 2) {
      if (auto whole = see(result_.items[i], result_.items[i + 1])) return std::move(*whole);
    }
    find_payload();
    if (payload_ != nullptr && payload_->is_map() && has_tags_ && !answer_.tag.empty() &&
        is_done_ == true && answer_.unused.empty() && !answer_.trouble)
      return answer_in(*payload_, asked_);  // {"t":"Get","c":{"value":4}}
    take_value();
    return std::move(answer_);
  }

 private:
  bool is(unsigned traits) const { return (asked_.traits & traits) != 0; }

  // Returns the answer if the member decides it alone.
  std::optional<Answer> see(const Edn& key, const Edn& member) {
    const std::string_view name = key.name();
    const std::string word = letters_of(name);
    const bool is_flag = member.kind == Edn::Kind::boolean;
    const bool is_tag =
        is_outcome_name(name) || (is_tag_name(name) && (word != "t" || member.is_text()));
    const Outcome variant = is_alone_ ? outcome_of_tag(name, asked_.f) : Outcome::other;
    if (member.source == "true" && trouble_named(name) == Outcome::info &&
        claims_success(result_)) {
      answer_.doubtful_flag = name;
    } else if (const auto trouble = trouble_in_member(name, member, asked_.schema)) {
      if (trouble != Outcome::ok) return Answer{.trouble = trouble, .tag = error_symbol(member)};
    } else if (word == "value" || asked_.schema.is_name_of(Role::value, name)) {
      payload_ = &member;
    } else if (is_flag && is_tag && (has_tags_ || says_found(name) || word == "ok")) {
      see_flag(name, !is_blank(&member));
    } else if (variant == Outcome::ok && (has_tags_ || word != name)) {
      return answer_in(member, asked_);
    } else if (variant != Outcome::other && has_tags_) {
      return Answer{.trouble = variant, .tag = error_symbol(name)};
    } else if (is_tag && has_tags_ && member.items.empty() && !is_flag_of_trouble(name)) {
      const Outcome said = outcome_of_tag(member.value(), asked_.f);
      answer_.tag = error_symbol(member);
      if (said != Outcome::ok && said != Outcome::other) answer_.trouble = said;
      answer_.is_unclear = answer_.is_unclear || said == Outcome::other;
      if (said == Outcome::ok) is_done_ = is_done_.value_or(true);
    } else if (is_alone_ && !is(kOnlyReturns | kSwaps | kGrants) && (!is_flag || is(kDeletes))) {
      return Answer{.value = member.value(), .tag = error_symbol(name)};  // {"previous":4}
    } else {
      answer_.unused.push_back(&key);
    }
    return std::nullopt;
  }

  void see_flag(std::string_view name, bool is_true) {
    const Bearing bearing = is_true ? Bearing::counts : asked_.habits.bearing_of(name, asked_.f);
    const bool is_presence = says_found(name);
    if (bearing == Bearing::none || (is_presence && !is_alone_ && !is(functions_of_flag(name))))
      return;
    const bool is_doubtful = bearing == Bearing::doubtful || (is_read_ && !is_presence && !is_true);
    // An "ok":false may be a refusal of these, or say that something went wrong.
    const bool may_be_lost = !is_true && !is_presence && is(kMayRefuse | kReturnsMore) &&
                             is(kChanges) && !is(kSwaps | kGrants);
    if (is_doubtful || may_be_lost) answer_.doubtful_flag = name;
    if (is_doubtful && !is_presence && (!is_read_ || shows_value(&result_))) return;
    is_done_ = is_done_.value_or(true) && is_true;
    has_flag_ = has_flag_ || functions_of_flag(name) != 0;
  }

  // The only member that says nothing else is the value: {"type":"ok","data":4}.
  void find_payload() {
    if (payload_ != nullptr || answer_.unused.size() != 1) return;
    const Edn* const name = answer_.unused[0];
    const bool is_content =
        has_tags_ && is_one_of(letters_of(name->name()), {"val", "result", "data", "content", "c"});
    const bool is_read_value = is_read_ && name[1].kind != Edn::Kind::boolean &&
                               (is_done_ == true || (has_tags_ && !is_alone_)) &&
                               meaning_of_name(name->name()) == Meaning::other;
    if (!is_read_value && !is_content) return;
    payload_ = name + 1;
    answer_.unused.clear();
  }

  void take_value() {
    // Go gives every result all members, so a blank value beside "ok":true is none.
    const bool tells_more =
        payload_ != nullptr &&
        (payload_->kind == Edn::Kind::boolean ||
         (!is(kSwaps) && (is_alone_ || is_read_ || (!is_blank(payload_) && !payload_->is_nil()) ||
                          (!answer_.tag.empty() && !payload_->is_nil() && !has_flag_))));
    if (tells_more && is_done_ != false) {
      answer_.value = payload_->value();
    } else if (is_done_ && !is_read_) {
      answer_.value = !*is_done_ ? "false" : answer_.tag.empty() || has_flag_ ? "true" : "ok";
    } else if (!is_done_ && is(kOnlyReturns | kSwaps | kGrants | kReturnsMore)) {
      // Go leaves out an empty value.
      if (!is(kSwaps | kGrants) && has_tags_ && answer_.unused.empty() && !answer_.is_unclear)
        return;
      answer_.value = result_.value();
      if (is_read_) answer_.unused.clear();
    }
  }

  const Edn& result_;
  const Asked& asked_;
  const bool is_read_;
  const bool is_alone_;
  const bool has_tags_;
  Answer answer_;
  const Edn* payload_ = nullptr;
  std::optional<bool> is_done_;
  bool has_flag_ = false;  // that answers the function, as "found" does
};

Answer answer_within(const Edn& result, const Asked& asked) {
  if (result.is_map()) return AnswerReader(result, asked).read();
  const bool names_itself = (asked.traits & kOnlyReturns) == 0 && !result.name().empty() &&
                            is_reply_to(asked.f, result.name());
  if (names_itself) return {"ok"};
  return {argument_in(result, asked.schema), error_told_in(result.name())};
}

}  // namespace

bool is_no_error(const Value& error) {
  if (!error.is_text()) return error == 0 || error.items().empty();
  return is_one_of(error.text(), {"", "false", "<nil>", "None"}) ||
         (error != "true" && outcome_in(error) == Outcome::ok);
}

bool is_state_of_swap(const Edn& result, const Parts& parts, unsigned traits) {
  if ((traits & kSwaps) == 0 || result.is_map() || result.kind == Edn::Kind::boolean) return false;
  const Value value = result.value();
  return value.is_integer() ? parts.has_flag_of_swap || (value != 0 && value != 1)
                            : outcome_in(value) == Outcome::other;
}

Answer answer_in(const Edn& result, const Asked& asked) {
  const std::optional<Variant> variant = variant_in(result);
  if (!variant) return answer_within(result, asked);
  if (asked.habits.is_success(*variant)) {
    if (variant->content->is_nil() && (asked.traits & (kOnlyReturns | kSwaps | kGrants)) == 0 &&
        !variant->content_name.empty())
      return {"ok"};
    return answer_within(*variant->content, asked);
  }
  // {"state":"timeout"} is a variant without content.
  const bool is_bare = result.items.size() == 2 && asked.habits.wraps_in(variant->tag);
  if (!is_bare && !asked.habits.wraps_in(variant->form)) return answer_within(result, asked);
  const Value tag = is_bare ? variant->content->value() : Value(variant->tag);
  const Outcome said = outcome_of_tag(tag, asked.f);
  if (said == Outcome::other) return {.is_unclear = true};
  if (said == Outcome::no && (asked.traits & kReturnsMore) != 0 && variant->content->is_text())
    return {.trouble = Outcome::broken};  // {"ok":false,"why":"no leader"} is not the answer false
  const bool has_known_tag = is_tag_name(variant->form) || is_outcome_name(variant->form);
  if (said == Outcome::ok || said == Outcome::no || has_known_tag)
    return answer_within(result, asked);
  const bool is_absent = outcome_in(variant->content->value()) == Outcome::absent;
  return {.trouble = is_absent ? Outcome::absent : said, .tag = error_symbol(*variant->content)};
}

}  // namespace faultline::formats
