#include <algorithm>
#include <cctype>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/import/records/bare_words.hpp"
#include "harness/import/records/brackets.hpp"
#include "harness/import/records/log_payload.hpp"
#include "harness/import/records/records.hpp"
#include "harness/import/records/skipped_lines.hpp"
#include "harness/import/records/test_sections.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/import/schema/time_names.hpp"
#include "harness/import/times/time_stamp.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

constexpr std::size_t kNoSign = std::string_view::npos;

struct Pair {
  std::string_view name;
  std::string_view value;
  bool may_go_on = false;  // with the words behind it
};

bool is_of_name(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-' || c == '.';
}

// Behind the value at `at`.
std::size_t value_end_in(std::string_view line, std::size_t at) {
  if (at == line.size()) return at;
  const char first = line[at];
  if (first == '"') return std::min(string_end(line, at), line.size());
  if (first == '\'') {
    const std::size_t quote = line.find('\'', at + 1);
    return quote == kNoSign ? line.size() : quote + 1;
  }
  if (first == '[' || first == '{' || first == '(')
    return std::min(form_end(line, at), line.size());
  return std::min(line.find_first_of(" \t", at), line.size());
}

// Whether the first thing there is a word, and not the next name=value.
bool begins_with_word(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  const std::string_view word = text.substr(0, text.find_first_of(" \t"));
  return !word.empty() && std::isalnum(static_cast<unsigned char>(word[0])) != 0 &&
         word.find('=') == kNoSign;
}

std::vector<Pair> pairs_in(std::string_view line) {
  constexpr std::string_view kBefore = " \t({[,<";
  std::vector<Pair> pairs;
  bool is_in_brackets = false;  // all of them: Op{...}
  for (std::size_t at = 0; (at = line.find('=', at)) != kNoSign;) {
    std::size_t begin = at;
    while (begin > 0 && is_of_name(line[begin - 1])) --begin;
    const bool is_name = begin < at && (begin == 0 || kBefore.find(line[begin - 1]) != kNoSign);
    if (!is_name) {
      ++at;
      continue;
    }
    if (pairs.empty())
      is_in_brackets = begin > 0 && std::string_view("({[<").find(line[begin - 1]) != kNoSign;
    const std::size_t end = value_end_in(line, at + 1);
    std::string_view value = line.substr(at + 1, end - at - 1);
    if (value.ends_with(',')) value.remove_suffix(1);
    const bool is_bare = value.empty() || std::string_view("\"'[({").find(value[0]) == kNoSign;
    if (is_in_brackets && is_bare && end == line.size()) {
      value = value.substr(0, value.find_first_of(")}]>"));
    }
    // Behind a number a log may say more.
    const bool is_number = value.find_first_of("-0123456789") == 0;
    const bool may_go_on =
        is_bare && (is_in_brackets || !is_number) && begins_with_word(line.substr(end));
    pairs.push_back({line.substr(begin, at - begin), value, may_go_on});
    at = end;
  }
  return pairs;
}

const Pair* function_in(const std::vector<Pair>& pairs, const Schema& given) {
  const auto found = std::ranges::find_if(
      pairs, [&](const Pair& pair) { return is_name_of_function(pair.name, given); });
  return found == pairs.end() ? nullptr : &*found;
}

bool tell_op(const std::vector<Pair>& pairs, const Schema& given) {
  const auto is_beside = [&](const Pair& pair) {
    return letters_of(pair.name) == "type" || is_name_beside_function(pair.name, given);
  };
  return function_in(pairs, given) != nullptr && std::ranges::any_of(pairs, is_beside);
}

// What would have to be guessed of an op; empty: nothing.
std::string_view unclear_in(const std::vector<Pair>& pairs, const Schema& given) {
  const Pair* const function = function_in(pairs, given);
  if (std::ranges::count(pairs, function->name, &Pair::name) > 1) {
    return "several operations are on this line; write each on a line of its own";
  }
  const auto is_unclear = [&](const Pair& pair) {
    const auto is_judged = [&](const OtherNames& part) {
      return (part.role == Role::key || part.role == Role::value || part.role == Role::result) &&
             (given.is_name_of(part.role, pair.name) ||
              std::ranges::count(part.others, letters_of(pair.name), &OtherName::letters) > 0);
    };
    return pair.may_go_on && std::ranges::any_of(other_names(), is_judged);
  };
  return std::ranges::any_of(pairs, is_unclear)
             ? "a value on this line may continue after a space; put it in quotes"
             : "";
}

// The time that a logger has put before them, if they tell how long the op took and not when it
// was; empty: there is none.
std::string_view missing_time(std::string_view before, const std::vector<Pair>& pairs) {
  constexpr int kMostWords = 3;  // 2026-05-02 10:00:01,250 +0200
  const auto has = [&](TimeRole role) {
    return std::ranges::any_of(
        pairs, [role](const Pair& pair) { return time_name(pair.name).role == role; });
  };
  const auto is_type = [](const Pair& pair) {  // then it is an event, not an operation
    const std::string letters = letters_of(pair.name);
    return letters == "type" || letters == "event" || letters == "phase";
  };
  if (!has(TimeRole::duration) || has(TimeRole::moment) || has(TimeRole::call) ||
      std::ranges::any_of(pairs, is_type)) {
    return {};
  }
  std::string_view longest;
  std::size_t end = 0;
  for (int words = 1; words <= kMostWords && end < before.size(); ++words) {
    end = std::min(before.find(' ', before.find_first_not_of(' ', end)), before.size());
    if (time_of_text(before.substr(0, end))) longest = before.substr(0, end);
  }
  return longest;
}

class NameValueReader : public RecordReader {
 public:
  NameValueReader(std::string_view text, Schema given) : lines_(text), given_(std::move(given)) {}

  bool next(Record& record) override {
    constexpr std::uint32_t kMostBefore = 30;
    for (Line line; !tests_.second() && lines_.next(line);) {
      const std::string_view plain = without_colours(line.text, scratch_);
      const std::vector<Pair> pairs = pairs_in(plain);
      if (tell_op(pairs, given_)) return take(line, plain, pairs, record);
      if (!has_ops_ && line.number >= kMostBefore) return false;
      if (line.is_blank()) continue;
      if (has_ops_ && !line.terminated && !pairs.empty()) return torn(line, record);
      skipped_.see(line.number);
      tests_.see_text(plain, line);
    }
    return tests_.second() && fail(*tests_.second());
  }

  bool skip_to(std::size_t offset, Record& record) override {
    lines_.skip_to(offset);
    return next(record);
  }

  Result<void> finish(RecordedHistory& history) const override {
    skipped_.note_in(history);
    return {};
  }

 private:
  static bool torn(const Line& line, Record& record) {
    record.begin(line.offset, line.number);
    record.tear();
    return true;
  }

  bool take(const Line& line, std::string_view plain, const std::vector<Pair>& pairs,
            Record& record) {
    const std::string_view before(plain.data(), pairs[0].name.data());
    const bool had_ops = std::exchange(has_ops_, true);
    tests_.see_op(before, line);
    if (tests_.second()) return fail(*tests_.second());
    const std::string_view unclear = unclear_in(pairs, given_);
    if (!unclear.empty() && !line.terminated && had_ops) return torn(line, record);
    if (!unclear.empty()) return fail({line.offset, std::string(unclear)});
    record.begin(line.offset, line.number);
    record.may_be_cut = !line.terminated;
    const std::string_view time = missing_time(before, pairs);
    if (!time.empty()) record.add("time", {Edn::Kind::text, time, {}});
    for (const Pair& pair : pairs) record.add(pair.name, bare_value(pair.value, record));
    return true;
  }

  Lines lines_;
  Schema given_;
  TestSections tests_;
  SkippedLines skipped_;
  std::string scratch_;
  bool has_ops_ = false;
};

}  // namespace

std::optional<Records> name_value_records(const Source& source, const Schema& given) {
  constexpr std::string_view kOthers = "{[(\"";  // that JSON and EDN begin with
  const std::string_view text = source.text();
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  // A log may begin with [pod/kv-0] or [10:00:01].
  const std::size_t name = first < text.size() && text[first] == '[' ? first + 1 : first;
  if (name >= text.size() || kOthers.find(text[name]) != kNoSign) return std::nullopt;
  return records_if_any(source, given,
                        [text, given] { return std::make_unique<NameValueReader>(text, given); });
}

}  // namespace faultline::formats
