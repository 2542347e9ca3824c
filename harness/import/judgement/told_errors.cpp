#include "harness/import/judgement/told_errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "harness/import/operations/outcomes.hpp"

namespace faultline {
namespace {

bool is_word_of_trouble(const Value& answer) {
  using formats::Outcome;
  const Value::List members = answer.items();
  const bool is_object = members.size() == 1 && members[0].items().size() == 2;
  if (is_object) return is_one_of(members[0].items()[0].to_string(), {"\"error\"", "\"err\""});
  return answer.is_text() && (formats::outcome_in(answer) != Outcome::other ||
                              is_one_of(answer.text(), {"NaN", "nan"}));
}

// Returns the kinds of characters in the text, as bits.
unsigned signs_of(const std::string& text) {
  unsigned signs = 0;
  for (const char c : text) {
    const bool is_digit = c >= '0' && c <= '9';
    signs |= is_digit ? 1 : c >= 'a' && c <= 'z' ? 2 : c >= 'A' && c <= 'Z' ? 4 : 8;
  }
  return signs;
}

// Could the answer have been written, as other values were? Of numbers only what no server counts
// down to, and the status of one that did not answer, could not: others may be values that were
// lost.
class Looks {
 public:
  // `has_lists`: reads return all that was written.
  Looks(const boost::unordered_flat_set<Value>& written, bool has_lists) : has_list_(has_lists) {
    for (const Value& value : written) {
      if (value.is_text()) texts_.insert(signs_of(value.text()));
      has_negative_ = has_negative_ || (value.is_integer() && value.integer() < 0);
      has_list_ = has_list_ || value.is_list() || value.is_pair();
    }
  }

  bool are_of_a_value(const Value& answer) const {
    if (answer.is_integer()) {
      const bool is_status = formats::outcome_in(answer) == formats::Outcome::info;
      return !is_status && (has_negative_ || answer.integer() >= 0);
    }
    if (!answer.is_text()) return has_list_;
    const unsigned signs = signs_of(answer.text());
    return std::ranges::any_of(texts_, [&](unsigned known) { return (signs & ~known) == 0; });
  }

 private:
  std::set<unsigned> texts_;
  bool has_negative_ = false;
  bool has_list_;
};

}  // namespace

std::optional<OtherReading> told_errors(const RecordedHistory& history, std::string_view model) {
  if (model == "counter") return std::nullopt;
  const auto written = written_values(history.ops);
  if (written.empty()) return std::nullopt;
  const bool are_words =
      std::ranges::any_of(written, is_word_of_trouble);  // so may other values be
  const Looks looks(written, model == "set" || model == "bag");
  std::vector<std::size_t> ends;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    const bool answers = !op.is_nemesis() && op.type == OpType::ok && returns_values(op.f);
    if (!answers || op.value.is_nothing() || written.contains(op.value)) continue;
    const bool is_word = !are_words && is_word_of_trouble(op.value);
    if (!is_word && looks.are_of_a_value(op.value)) return std::nullopt;
    ends.push_back(i);
  }
  if (ends.empty()) return std::nullopt;
  OtherReading other{history,
                     fmt::format("if {} says how a read ended, and not what it returned",
                                 history.ops[ends.front()].value.to_string()),
                     "record it as the \"type\" or \"error\" then"};
  forget_endings(other.history.ops,
                 [&](std::size_t i) { return std::ranges::binary_search(ends, i); });
  return other;
}

}  // namespace faultline
