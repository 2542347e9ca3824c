#include "harness/import/schema/guessed_schema.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <optional>
#include <utility>

#include "harness/import/conventions/function_names.hpp"
#include "harness/import/operations/outcomes.hpp"
#include "harness/import/schema/event_words.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/import/schema/time_names.hpp"
#include "harness/import/times/time_stamp.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline {
namespace {

// The pairs of names that most recorders give the times of an operation. They count before all
// others, whatever their values are.
constexpr std::pair<std::string_view, std::string_view> kUsualTimes[] = {
    {"call", "return"},         {"start", "end"},         {"start", "finish"},
    {"begin", "end"},           {"started", "ended"},     {"started", "finished"},
    {"start_time", "end_time"}, {"startTime", "endTime"}, {"call_time", "return_time"},
    {"invoked", "completed"},   {"invoke", "complete"},   {"invocation", "response"},
    {"start_ns", "end_ns"},     {"call_ns", "return_ns"}, {"call_us", "return_us"},
    {"call_ms", "return_ms"},   {"call_s", "return_s"}};

// A text may name a function, and so may a cell that is not known.
bool may_name_function(const Member& member) {
  const std::string_view word = member.value;
  const bool is_word =
      word.empty() || std::string_view("-0123456789{[").find(word[0]) == std::string_view::npos;
  return is_word && word != "true" && word != "false" && !type_of_word(member.value);
}

bool may_be_number(std::string_view text) {
  const std::size_t first = text.starts_with('-') ? 1 : 0;
  return text.empty() || (text.size() > first && text[first] >= '0' && text[first] <= '9');
}

std::optional<double> number_in(const Member& member) {
  const std::string_view text = member.value;
  double number = 0;
  const char* const end = text.data() + text.size();
  const auto [at, error] = std::from_chars(text.data(), end, number);
  return error == std::errc() && at == end ? std::optional(number) : std::nullopt;
}

bool may_be_duration(const Member& member) {
  const std::string_view text = member.value;
  return may_be_number(text) || text.starts_with("PT") || text == "{";
}

// Some write the parts of a time into an object: {"secs": 2, "nanos": 5}.
bool may_be_time(const Member& member) {
  const std::string_view text = member.value;
  return may_be_number(text) || time_of_text(text) || text == "{";
}

// Returns whether a field such as "response" goes with the time of the call, as that of the return
// does: most records have it, and it is not earlier.
bool follows(const Member& end, const Member& call) {
  const auto first = number_in(end);
  return 4 * (end.steps + 1) >= 3 * (call.steps + 1) && (!first || first >= number_in(call));
}

// Gives each member at most one role.
class Naming {
 public:
  Naming(const std::vector<Member>& members, const Schema& given)
      : members_(members), given_(given), schema_(given) {}

  Schema schema() && {
    if (name_function()) {
      name_one_of(other_names().front(), Role::process);
      drop_constant_type();
      const bool is_operation = name_times();
      name_outcome();
      for (const OtherNames& names : other_names()) {
        name_one_of(names, names.role == Role::args && !is_operation ? Role::value : names.role);
      }
      if (!is_operation) name_type();
      if (!is_operation && has(Role::type)) name_moment();
    }
    // A listed "arg" would otherwise hide a field "value", even if the sample has none.
    for (const Member& member : members_) {
      const Role role = given_.role_of(member.name);
      if (is_listed(member.name) || role == Role::unknown) continue;
      const bool is_second = role == Role::time && schema_.has(role);
      add(member.name, is_second ? Role::unknown : role);
    }
    for (const Role role : {Role::process, Role::value, Role::result, Role::type, Role::error}) {
      const bool is_guessed = schema_.has(role) && !given_.has(role);
      if (is_guessed && !is_listed(name_of(role))) add(name_of(role), role);
    }
    return std::move(schema_);
  }

 private:
  struct Moment {
    std::size_t member;
    TimeName name;
  };

  bool is_listed(std::string_view name) const {
    return std::ranges::count(schema_.fields, name, &Field::name) > 0;
  }

  bool is_free(std::size_t member) const {
    const std::string& name = members_[member].name;
    return !is_listed(name) && given_.role_of(name) != Role::ignored;
  }

  std::optional<std::size_t> free_member(std::string_view name) const {
    for (std::size_t i = 0; i < members_.size(); ++i) {
      if (members_[i].name == name && is_free(i)) return i;
    }
    return std::nullopt;
  }

  bool has(Role role) const { return schema_.has(role) || free_member(name_of(role)); }

  void add(std::string_view name, Role role) {
    schema_.fields.push_back({std::string(name), role});
  }

  bool take(std::size_t member, Role role) {
    if (is_free(member)) add(members_[member].name, role);
    return true;
  }

  bool name_function() {
    if (const auto f = free_member("f")) take(*f, Role::f);
    for (const std::string_view name : kNamesOfFunction) {
      if (!is_name_of_function(name, {})) name_function_by_values();
      for (std::size_t i = 0; i < members_.size() && !schema_.has(Role::f); ++i) {
        const bool is_named = formats::letters_of(members_[i].name) == name;
        const bool is_stated = given_.function(members_[i].value) != members_[i].value;
        if (is_named && (is_stated || may_name_function(members_[i]))) take(i, Role::f);
      }
    }
    const auto function = std::ranges::find(members_, schema_.first(Role::f), &Member::name);
    if (function != members_.end() && schema_.has(Role::f)) function_ = &*function;
    return function_ != nullptr;
  }

  // A field of any name is the function if it has only words such as "put" and "get".
  void name_function_by_values() {
    const auto is_known = [&](const auto& word) {
      return is_known_function(given_.function(word.first));
    };
    for (std::size_t i = 0; i < members_.size() && !schema_.has(Role::f); ++i) {
      const Member& member = members_[i];
      const bool is_tag = is_tag_name(own_name(member.name));
      if (member.words.size() < (is_tag ? 1 : 2) || is_known_function(member.name)) continue;
      if (!is_tag && given_.role_of(member.name) != Role::unknown) continue;
      if (std::ranges::all_of(member.words, is_known)) take(i, Role::f);
    }
  }

  // A "type":"op" on every operation only says what kind of record it is.
  void drop_constant_type() {
    const auto f = static_cast<std::size_t>(function_ - members_.data());
    const auto is_of_ops = [&](const auto& word) { return f < 64 && (word.second >> f & 1) != 0; };
    for (std::size_t i = 0; i < members_.size(); ++i) {
      const Member& type = members_[i];
      if (formats::letters_of(type.name) != "type" || type.steps < std::max(1U, function_->steps) ||
          std::ranges::count_if(type.words, is_of_ops) != 1)
        continue;
      const std::string& word = std::ranges::find_if(type.words, is_of_ops)->first;
      if (!type_of_word(word) && formats::outcome_in(Value(word)) == formats::Outcome::other)
        take(i, Role::unknown);
    }
  }

  // A write may have its value in another member than a read, but no operation has both.
  bool may_have(Role role, const Member& other) const {
    if (given_.has(role)) return false;
    const auto named = free_member(name_of(role));
    if (!named) return !schema_.has(role);
    return (role == Role::value || role == Role::result) && *named < 64 &&
           (other.beside >> *named & 1) == 0;
  }

  // Has this member that name, in a meaning that it can have beside the functions it is with?
  bool is_called(const OtherName& name, std::size_t member) const {
    const std::string_view whole = members_[member].name;
    if (formats::letters_of(is_error_name(name.letters) ? own_name(whole) : whole) != name.letters)
      return false;
    if (name.beside == Beside::all) return true;
    const std::string value = formats::letters_of(members_[member].value);
    const bool is_flag = value == "true" || value == "false";
    if (is_flag || (name.is_number && !may_be_number(value)) || member >= 64) return false;
    const bool is_way = name.beside == Beside::locks && !name.is_number;
    if (is_way && way_of_lock(value).empty()) return false;
    bool is_with_any = false;
    for (const auto& [word, beside] : function_->words) {
      if ((beside >> member & 1) == 0) continue;
      is_with_any = true;
      if (!is_one_of(name.beside, word)) return false;
    }
    return is_with_any;
  }

  void name_one_of(const OtherNames& names, Role role) {
    for (const OtherName& other : names.others) {
      for (std::size_t i = 0; i < members_.size(); ++i) {
        const bool is_it = members_[i].name != name_of(role) && is_called(other, i) && is_free(i);
        if (is_it && may_have(role, members_[i])) {
          take(i, role);
          return;
        }
      }
    }
  }

  // {"result": "ok", "output": 4} has its outcome in "result", and {"outcome": {"Ok": 4}} the
  // reverse.
  void name_outcome() {
    if (const auto outcome = free_member("outcome"); outcome && !has(Role::result)) {
      if (members_[*outcome].value == "{" || members_[*outcome].last == "{")
        take(*outcome, Role::result);
    }
    const auto result = free_member("result");
    if (!result || has(Role::outcome) || !members_[*result].is_text) return;
    const Value word(members_[*result].value);
    if (formats::outcome_in(word) == formats::Outcome::other) return;
    const auto& others = other_names().back().others;
    const bool has_other = std::ranges::any_of(members_, [&](const Member& member) {
      return member.name != "result" &&
             std::ranges::count(others, formats::letters_of(member.name), &OtherName::letters) > 0;
    });
    if (has_other) take(*result, Role::outcome);
  }

  // {"event": "invoke", "op": "read"}
  void name_type() {
    for (std::size_t i = 0; i < members_.size() && !has(Role::type); ++i) {
      const Member& member = members_[i];
      const bool has_type = type_of_word(member.value) || has_invocations({member}, given_);
      if (may_name_type(member.name) && has_type) take(i, Role::type);
    }
  }

  // Returns the members that may have the role: the given one, or else all whose names say so.
  std::vector<Moment> candidates(Role role, TimeRole by_name) const {
    std::vector<Moment> found;
    for (std::size_t i = 0; i < members_.size(); ++i) {
      const Member& member = members_[i];
      const TimeName name = time_name(member.name);
      const bool fits = role == Role::duration ? may_be_duration(member) : may_be_time(member);
      const bool is_answer = name.may_be_answer && member.value == "{";
      const bool is_guess = name.role == by_name && fits && !is_answer && is_free(i);
      if (given_.has(role) ? member.name == given_.first(role) : is_guess)
        found.push_back({i, name});
    }
    std::stable_partition(found.begin(), found.end(),
                          [](const Moment& one) { return !one.name.may_be_answer; });
    return found;
  }

  bool name_usual_times() {
    for (const auto& [call, end] : kUsualTimes) {
      const auto of_call = free_member(call);
      const auto of_end = free_member(end);
      if (of_call && of_end) return take(*of_call, Role::call) && take(*of_end, Role::end);
    }
    return false;
  }

  // No operation in the sample returned, but others may have.
  bool name_call_alone(std::size_t call) {
    take(call, Role::call);
    if (given_.has(Role::end) || given_.has(Role::duration)) return true;
    for (const auto& [usual, end] : kUsualTimes) {
      const bool goes_with_it = usual == members_[call].name || end == "return";
      if (goes_with_it && !is_listed(end)) add(end, Role::end);
    }
    return true;
  }

  // Names the times of a call and its return, which must be of one clock. Returns false if the
  // records are events, which have one time each.
  bool name_times() {
    const bool has_duration = given_.has(Role::duration);
    const bool has_end = given_.has(Role::end);
    const bool is_given = given_.has(Role::call) || has_end || has_duration;
    if (!is_given && given_.has(Role::time) && has_invocations(members_, given_)) return false;
    if (!is_given && name_usual_times()) return true;
    auto calls = candidates(Role::call, TimeRole::call);
    auto ends = candidates(Role::end, TimeRole::end);
    auto durations = candidates(Role::duration, TimeRole::duration);
    if (has_duration && !has_end) ends.clear();
    if (!has_end && !durations.empty() && !calls.empty()) {
      std::erase_if(ends, [&](const Moment& end) {
        return end.name.may_be_answer && !follows(members_[end.member], members_[calls[0].member]);
      });
    }
    if (has_duration && (has_end || given_.has(Role::time)) && !given_.has(Role::call))
      calls.clear();
    for (const Moment& end : ends) {
      for (const Moment& call : calls) {
        const bool are_alone = calls.size() == 1 && ends.size() == 1;
        if (!are_alone && call.name.clock != end.name.clock) continue;
        return take(call.member, Role::call) && take(end.member, Role::end);
      }
    }
    if (durations.empty() && calls.empty() && ends.size() == 1 && !has_end &&
        is_time_of_response(ends[0].member)) {
      durations.swap(ends);
    }
    if (!is_given && has_invocations(members_, given_)) return false;
    if (calls.empty() && !durations.empty()) return name_end(ends, durations[0].member);
    if (!calls.empty() && ends.empty() && !durations.empty()) {
      return take(calls[0].member, Role::call) && take(durations[0].member, Role::duration);
    }
    if (calls.size() == 1 && (ends.empty() || is_given)) return name_call_alone(calls[0].member);
    // The reader will say what is wrong with such a time.
    for (const auto& [call, end] : kUsualTimes) {
      if (const auto member = free_member(call)) return name_call_alone(*member);
    }
    return false;
  }

  // So servers call how long they took: "responseTime": 3.25.
  bool is_time_of_response(std::size_t member) const {
    const std::vector<std::string> words = words_in(members_[member].name);
    const auto took = number_in(members_[member]);
    if (words.size() < 2 || words[0] != "response" || words[1] != "time" || !took) return false;
    // Others call so when it came.
    return std::ranges::none_of(members_, [&](const Member& other) {
      const auto moment = number_in(other);
      return time_name(other.name).role == TimeRole::moment && moment && *took >= *moment;
    });
  }

  // Names the time of an operation that has only that of its end, or that at which it was logged.
  // Lines are logged in the order of time, so a time that goes back is that of the call.
  bool name_end(const std::vector<Moment>& ends, std::size_t duration) {
    if (ends.size() == 1) return take(ends[0].member, Role::end) && take(duration, Role::duration);
    const std::vector<Moment> moments = candidates(Role::time, TimeRole::moment);
    if (!ends.empty() || moments.empty()) return false;
    const std::size_t moment = moments[0].member;
    return take(moment, members_[moment].steps_back == 0 ? Role::time : Role::call) &&
           take(duration, Role::duration);
  }

  // Names the time of an event, unless it has a name that the reader of events knows.
  void name_moment() {
    const auto is_there = [&](std::string_view name) { return free_member(name).has_value(); };
    if (has(Role::time) || has(Role::index) || std::ranges::any_of(kTimesOfEvents, is_there))
      return;
    std::optional<std::size_t> best;
    for (const auto& [member, name] : candidates(Role::time, TimeRole::moment)) {
      // A logical clock counts events, and says little of when they were.
      const bool is_logical = name.clock == "clock " && members_[member].value.size() < 10;
      const bool is_better = !best || name.clock.find("mono") != std::string::npos;
      if (members_[member].varies && !is_logical && is_better) best = member;
    }
    if (best) take(*best, Role::time);
  }

  const std::vector<Member>& members_;
  const Schema& given_;
  Schema schema_;
  const Member* function_ = nullptr;
};

}  // namespace

Schema guessed_schema(const std::vector<Member>& members, const Schema& given) {
  return Naming(members, given).schema();
}

}  // namespace faultline
