// Finds answers that may say how an operation ended: "?" from a read, false from a write.
#include "harness/import/judgement/other_readings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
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
      has_number_ = has_number_ || value.is_integer();
      has_negative_ = has_negative_ || (value.is_integer() && value.integer() < 0);
      has_list_ = has_list_ || value.is_list() || value.is_pair();
    }
  }

  bool are_of_a_value(const Value& answer) const {
    if (answer.is_integer()) {
      const bool is_status = formats::outcome_in(answer) == formats::Outcome::info;
      return (has_number_ || !has_list_) && !is_status && (has_negative_ || answer.integer() >= 0);
    }
    if (!answer.is_text()) return has_list_;
    const unsigned signs = signs_of(answer.text());
    return std::ranges::any_of(texts_, [&](unsigned known) { return (signs & ~known) == 0; });
  }

 private:
  std::set<unsigned> texts_;
  bool has_number_ = false;
  bool has_negative_ = false;
  bool has_list_;
};

bool returned_false(const RecordedHistory& history, std::size_t op) {
  constexpr unsigned kAsked = formats::kOnlyReturns | formats::kReturnsMore | formats::kMayRefuse;
  return history.ops[op].error == kReturnedFalse &&
         (formats::traits_of(history.ops[op].f.name()) & kAsked) == 0;
}

// Writes return false as a map's put does: the first one to a key, as nothing was replaced, or all
// but the first, as nothing was created.
bool tell_of_what_was_there(const RecordedHistory& history) {
  boost::unordered_flat_set<Value> there;  // keys
  std::size_t first = 0;                   // that returned false,
  std::size_t further = 0;
  std::size_t others_first = 0;  // or did not
  std::size_t others_further = 0;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis() || op.type != OpType::ok) continue;
    if (op.f.name() == "delete") there.erase(op.key);
    if (!leaves_values(op.f)) continue;
    const bool is_first = there.insert(op.key).second;
    const bool is_false = returned_false(history, i);
    ++(is_false ? (is_first ? first : further) : (is_first ? others_first : others_further));
  }
  return (further == 0 && others_first == 0) || (first == 0 && others_further == 0);
}

// Returns whether reads show that writes which returned false were carried out: refused values are
// seldom seen later.
bool is_shown(const RecordedHistory& history) {
  boost::unordered_flat_set<Value> read;
  for (const Op& op : history.ops) {
    if (!op.is_nemesis() && op.type == OpType::ok && returns_values(op.f)) read.insert(op.value);
  }
  std::size_t seen = 0;
  bool do_all = true;  // so that it tells nothing
  boost::unordered_flat_map<Process, Value> written;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.is_nemesis() || !leaves_values(op.f)) continue;
    if (op.type == OpType::invoke) written[op.process] = op.value;
    if (op.type != OpType::ok) continue;
    const bool is_false = returned_false(history, i);
    do_all = do_all && is_false;
    seen += is_false && read.contains(written[op.process]) ? 1 : 0;
  }
  return seen > 0 && (do_all || tell_of_what_was_there(history));
}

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
    if (!is_reported_result(op) || op.value.is_nothing() || written.contains(op.value)) continue;
    const bool is_word = !are_words && is_word_of_trouble(op.value);
    if (!is_word && looks.are_of_a_value(op.value)) return std::nullopt;
    ends.push_back(i);
  }
  if (ends.empty()) return std::nullopt;
  OtherReading other{history,
                     fmt::format("if {} says how a read ended, and not what it returned",
                                 history.ops[ends.front()].value.to_string()),
                     "record it as the \"type\" or \"error\" instead; if it is a value in another "
                     "form, record arguments and results in the same form"};
  forget_endings(other.history.ops,
                 [&](std::size_t i) { return std::ranges::binary_search(ends, i); });
  return other;
}

std::optional<OtherReading> refused_writes(const RecordedHistory& history, std::string_view) {
  const auto is_false = [](const Op& op) { return op.error == kReturnedFalse; };
  if (std::ranges::none_of(history.ops, is_false) || is_shown(history)) return std::nullopt;
  OtherReading other{
      history, "if a write that returned false was refused",
      "give it the type \"info\" in that case, or \"ok\" if false is only what it returns"};
  forget_endings(other.history.ops, [&](std::size_t i) { return returned_false(history, i); });
  return other;
}

}  // namespace faultline
