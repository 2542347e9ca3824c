#include "harness/core/tools/op_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "harness/core/api_driver.hpp"
#include "harness/core/tools/store_words.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

bool names_a_call(const Value& value) {
  return value.is_list() && value.list().size() >= 3 &&
         std::ranges::all_of(value.list(), &Value::is_text);
}

// Only an invocation is certain, since the result of another read may be any list of texts.
bool invokes_api_read(const Op& op) {
  return op.f == f::kRead && op.type == OpType::invoke && names_a_call(op.value) &&
         op.value.list()[1].text().starts_with('{');
}

std::string plain_value(const Value& value) {
  return value.is_nothing() ? "" : value.to_string();
}

// Returns "append 5 to key 1, read key 2 = [3]" for [["append" 1 5] ["r" 2 [3]]], and nullopt for
// any other op. Only an ok has the values of its reads.
std::optional<std::string> micro_ops_in_words(const Op& op) {
  static const Symbol kTxn = Symbol::of("txn");
  if (op.f != kTxn || !op.value.is_list()) return std::nullopt;
  std::string text;
  for (const Value& step : op.value.list()) {
    const Value::List parts = step.items();
    if (parts.size() < 3 || !parts[0].is_text()) return std::nullopt;
    const std::string key = "key " + parts[1].to_string();
    const std::string value = parts[2].to_string();
    if (!text.empty()) text += ", ";
    if (parts[0] == Value("append")) {
      text += fmt::format("append {} to {}", value, key);
    } else if (parts[0] == Value("w")) {
      text += fmt::format("write {} = {}", key, value);
    } else if (parts[0] == Value("r")) {
      text += op.type == OpType::ok ? fmt::format("read {} = {}", key, value) : "read " + key;
    } else {
      return std::nullopt;
    }
  }
  return text;
}

// Returns the text at this position and the next one, unless that is `empty`.
std::string pair_of_texts(const Value::List& texts, std::size_t first, std::string_view empty) {
  if (first + 1 >= texts.size()) return "";
  const std::string& second = texts[first + 1].text();
  return printable(texts[first].text() + (second == empty ? "" : " " + second));
}

std::string error_in_brackets(const Op& op) {
  return op.error.empty() ? "" : fmt::format(" ({})", printable(op.error.name()));
}

}  // namespace

// Other workloads have a `get` or a `watch`, too. Only a store has nothing else, and has a put that
// returns a number or a transaction with conditions.
OpText::OpText(const History& history)
    : has_api_reads_(std::ranges::any_of(history, invokes_api_read)) {
  static const Symbol kPut = Symbol::of("put");
  static const Symbol kTxn = Symbol::of("txn");
  bool has_own = false;
  for (const Op& op : history) {
    if (op.is_nemesis()) continue;
    if (op.type == OpType::invoke && !store_argument(op)) return;
    const bool has_revision = op.f == kPut && op.type == OpType::ok && op.value.is_integer();
    has_own = has_own || has_revision || op.f == kTxn;
  }
  is_of_store_ = has_own;
}

bool OpText::is_api_call(const Op& op) const {
  return (op.f == kApiCall || (has_api_reads_ && op.f == f::kRead)) && names_a_call(op.value);
}

std::string OpText::argument(const Op& invoked) const {
  if (is_api_call(invoked)) return pair_of_texts(invoked.value.list(), 0, "{}");
  auto words = is_of_store_ ? store_argument(invoked) : micro_ops_in_words(invoked);
  return words ? *words : plain_value(invoked.value);
}

std::string OpText::result(const Op& invoked, const Op& completed) const {
  if (is_api_call(completed)) return pair_of_texts(completed.value.list(), 3, "null");
  auto words =
      is_of_store_ ? store_result(invoked, completed.value) : micro_ops_in_words(completed);
  return words ? *words : plain_value(completed.value);
}

std::string OpText::call(const Op& invoked) const {
  return after_name(invoked, argument(invoked)) + key_of(invoked);
}

std::string OpText::label(const Op& invoked, const Op* completed) const {
  std::string text = with_result(invoked, completed);
  if (completed == nullptr || completed->type != OpType::fail) return text;
  return text + " failed" + (is_of_store_ ? error_in_brackets(*completed) : "");
}

std::string OpText::whole(const Op& invoked, const Op* completed) const {
  std::string text = with_result(invoked, completed) + key_of(invoked);
  if (completed == nullptr) return text + ": no end";
  if (is_of_store_ && completed->type == OpType::ok && !completed->value.is_nothing()) return text;
  return fmt::format("{}: {}{}", text, to_string(completed->type), error_in_brackets(*completed));
}

std::string OpText::after_name(const Op& op, const std::string& words) const {
  if (is_api_call(op)) return words;  // They begin with the name of the call.
  return printable(op.f.name()) + (words.empty() ? "" : " ") + words;
}

// Outside of a store, the value of an ok has that of the invocation in it.
std::string OpText::with_result(const Op& invoked, const Op* completed) const {
  const bool is_ok = completed != nullptr && completed->type == OpType::ok;
  // The completion of a call has the ids to which its invocation only refers.
  const bool is_call = completed != nullptr && is_api_call(*completed);
  const std::string asked = argument(is_call ? *completed : invoked);
  const std::string answer = is_ok || is_call ? result(invoked, *completed) : "";
  if (answer.empty()) {
    return after_name(invoked, asked.empty() && is_ok && invoked.f == f::kRead ? "nil" : asked);
  }
  if (is_of_store_ || is_call) return after_name(invoked, asked) + " -> " + answer;
  return after_name(invoked, answer);
}

std::string OpText::key_of(const Op& invoked) const {
  const bool is_only_store = is_of_store_ && invoked.key == Value(0);
  return invoked.key.is_nothing() || is_only_store ? "" : ", key " + invoked.key.to_string();
}

}  // namespace faultline
