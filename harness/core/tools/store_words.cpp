#include "harness/core/tools/store_words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

namespace faultline {
namespace {

// Reads a value that should be a list. It throws Misshapen if it is not what it is asked for.
class StoreValue {
 public:
  struct Misshapen {};

  explicit StoreValue(Value value) : value_(std::move(value)) {}

  bool is_nothing() const { return value_.is_nothing(); }
  bool is_number() const { return value_.is_integer(); }
  std::string plain() const { return value_.to_string(); }

  std::int64_t number() const {
    if (!value_.is_integer()) throw Misshapen();
    return value_.integer();
  }
  const std::string& text() const {
    if (!value_.is_text()) throw Misshapen();
    return value_.text();
  }
  std::vector<StoreValue> parts(std::size_t min = 0, std::size_t max = SIZE_MAX) const {
    if (!value_.is_list() && !value_.is_pair()) throw Misshapen();
    std::vector<StoreValue> all;
    for (Value& each : value_.items()) all.emplace_back(std::move(each));
    if (all.size() < min || all.size() > max) throw Misshapen();
    return all;
  }

 private:
  Value value_;
};

template <class Words>
std::string each_in_words(const StoreValue& list, Words words, std::string_view between = ", ") {
  std::vector<std::string> all;
  for (const StoreValue& each : list.parts()) all.push_back(words(each));
  return fmt::format("{}", fmt::join(all, between));
}

std::string key_with_value(const StoreValue& key, const StoreValue& value) {
  if (value.is_nothing()) return fmt::format("key {} is absent", key.number());
  return fmt::format("key {} = {}", key.number(), value.number());
}

std::string revisions_ago(const StoreValue& value) {
  const std::int64_t ago = value.number();
  if (ago == 0) return "the newest revision";
  const std::string count = std::to_string(ago).substr(ago < 0 ? 1 : 0);
  return fmt::format("{} revision{} {}", count, count == "1" ? "" : "s", ago < 0 ? "ahead" : "ago");
}

std::string step_in_words(const StoreValue& step) {
  const auto parts = step.parts(2, 3);
  const std::string& name = parts[0].text();
  if (parts.size() == 2 && (name == "get" || name == "delete")) {
    return fmt::format("{} key {}", name, parts[1].number());
  }
  if (parts.size() == 3 && name == "put") return "put " + key_with_value(parts[1], parts[2]);
  if (parts.size() != 3 || name != "past") throw StoreValue::Misshapen();
  return fmt::format("get key {} as of {}", parts[1].number(), revisions_ago(parts[2]));
}

std::string condition_in_words(const StoreValue& condition) {
  const auto parts = condition.parts(2, 2);
  return key_with_value(parts[0], parts[1]);
}

// Without conditions the other steps are never done.
std::string transaction_in_words(const StoreValue& value) {
  const auto parts = value.parts(3, 3);
  const std::string conditions = each_in_words(parts[0], condition_in_words, " and ");
  const std::string steps = each_in_words(parts[1], step_in_words);
  const std::string others = each_in_words(parts[2], step_in_words);
  if (conditions.empty()) return fmt::format("{{{}}}", steps);
  return fmt::format("if {} {{{}}} else {{{}}}", conditions, steps, others);
}

std::string argument_in_words(std::string_view f, const StoreValue& value) {
  if (f == "get" || f == "delete") return fmt::format("key {}", value.number());
  if (f == "put") return condition_in_words(value);
  if (f == "txn") return transaction_in_words(value);
  if (f == "compact") return "up to " + revisions_ago(value);
  if (f == "watch") return value.is_nothing() ? "" : "from " + revisions_ago(value);
  if (f == "renew" || f == "dump" || f == "hash") {
    if (!value.is_nothing()) throw StoreValue::Misshapen();
    return "";
  }
  if (f != "register" && f != "range" && f != "past") throw StoreValue::Misshapen();
  const auto parts = value.parts(3, 3);
  const std::int64_t last = parts[2].number();
  if (f == "register") {
    return fmt::format("{} with a lease of {} s", key_with_value(parts[0], parts[1]), last);
  }
  const std::string keys = fmt::format("keys {} to {}", parts[0].number(), parts[1].number());
  if (f == "past") return fmt::format("{} as of {}", keys, revisions_ago(parts[2]));
  return last == 0 ? keys : fmt::format("{} (at most {})", keys, last);
}

std::string entry_in_words(const StoreValue& entry) {
  const auto parts = entry.parts(3, 3);
  return fmt::format("{} since {}", key_with_value(parts[0], parts[1]), parts[2].number());
}

std::string entries_in_words(const StoreValue& answer) {
  const auto parts = answer.parts(3, 3);
  const std::string entries = each_in_words(parts[2], entry_in_words);
  const bool are_all = parts[1].number() == std::ssize(parts[2].parts());
  return fmt::format("at revision {}: {}{}", parts[0].number(),
                     entries.empty() ? "no keys" : entries,
                     are_all ? "" : fmt::format(" (of {} keys)", parts[1].number()));
}

std::string event_in_words(const StoreValue& event) {
  const auto parts = event.parts(3, 4);
  const std::string change = parts[2].is_nothing()
                                 ? fmt::format("key {} deleted", parts[1].number())
                                 : key_with_value(parts[1], parts[2]);
  const bool has_previous = parts.size() == 4 && !parts[3].is_nothing();
  return fmt::format("{}{} at {}", change,
                     has_previous ? fmt::format(" (was {})", parts[3].plain()) : "",
                     parts[0].number());
}

std::string events_in_words(const StoreValue& answer) {
  const auto parts = answer.parts(3, 3);
  const std::string events = each_in_words(parts[2], event_in_words);
  if (events.empty() && parts[1].number() < parts[0].number()) {
    return fmt::format("nothing yet from revision {} on", parts[0].number());
  }
  return fmt::format("revisions {} to {}: {}", parts[0].number(), parts[1].number(),
                     events.empty() ? "no changes" : events);
}

// Returns an empty text for a put, which has no result.
std::string step_result_in_words(const StoreValue& step, const StoreValue& result) {
  const auto asked = step.parts(2, 3);
  const std::string key = fmt::format("key {}", asked[1].number());
  if (asked[0].text() == "put") return "";
  if (asked[0].text() == "delete") return key + (result.number() == 0 ? " was absent" : " deleted");
  if (result.is_nothing()) return key + " is absent";
  const auto parts = result.parts(1, 3);
  if (parts.size() == 1) return fmt::format("{} was absent at {}", key, parts[0].number());
  if (parts.size() == 2) {
    return fmt::format("{} = {} since {}", key, parts[0].number(), parts[1].number());
  }
  return fmt::format("{} was {} at {}", key, parts[1].number(), parts[0].number());
}

std::string outcome_in_words(const StoreValue& transaction, const StoreValue& answer) {
  const auto asked = transaction.parts(3, 3);
  const auto parts = answer.parts(3, 3);
  const bool held = parts[1].number() != 0;
  const auto steps = asked[held ? 1 : 2].parts();
  const auto results = parts[2].parts(steps.size(), steps.size());
  const char* const branch = !held                      ? "else branch, "
                             : asked[0].parts().empty() ? ""
                                                        : "if branch, ";
  std::string text = fmt::format("{}revision {}", branch, parts[0].number());
  const char* before = ": ";
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const std::string words = step_result_in_words(steps[i], results[i]);
    if (!words.empty()) text += std::exchange(before, ", ") + words;
  }
  return text;
}

std::string result_in_words(std::string_view f, const StoreValue& asked, const StoreValue& answer) {
  if (f == "renew") return "";
  if (f == "put" || f == "register" || f == "compact") {
    return fmt::format("revision {}", answer.number());
  }
  if (f == "range" || f == "past" || f == "dump") return entries_in_words(answer);
  if (f == "txn") return outcome_in_words(asked, answer);
  if (f == "watch") {
    const bool is_one = answer.parts(1)[0].is_number();
    return is_one ? events_in_words(answer) : each_in_words(answer, events_in_words, "; ");
  }
  if (f == "delete") {
    const auto parts = answer.parts(2, 2);
    return fmt::format("{} at revision {}", parts[1].number() == 0 ? "absent" : "deleted",
                       parts[0].number());
  }
  if (f == "hash") {
    const auto parts = answer.parts(3, 3);
    const bool is_compacted = parts[1].number() > 0;
    return fmt::format("{} at revision {}{}", parts[2].plain(), parts[0].number(),
                       is_compacted ? fmt::format(", compacted at {}", parts[1].number()) : "");
  }
  const auto parts = answer.parts(1, 3);
  const std::string at =
      parts[0].is_nothing() ? "" : fmt::format(" at revision {}", parts[0].number());
  if (parts.size() == 1) return "absent" + at;
  if (parts.size() != 3) throw StoreValue::Misshapen();
  return fmt::format("{} (since {}){}", parts[1].number(), parts[2].number(), at);
}

}  // namespace

std::optional<std::string> store_argument(const Op& invoked) {
  try {
    return argument_in_words(invoked.f.name(), StoreValue(invoked.value));
  } catch (const StoreValue::Misshapen&) {
    return std::nullopt;
  }
}

std::optional<std::string> store_result(const Op& invoked, const Value& answer) {
  try {
    return result_in_words(invoked.f.name(), StoreValue(invoked.value), StoreValue(answer));
  } catch (const StoreValue::Misshapen&) {
    return std::nullopt;
  }
}

}  // namespace faultline
