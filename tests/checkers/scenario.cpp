#include "tests/checkers/scenario.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "tests/checkers/history_builder.hpp"

namespace faultline {
namespace {

std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), part.size() + 1));
  return part;
}

// Takes values up to the end of the text, or of the list that they are in.
Value::List take_values(std::string_view& text) {
  Value::List values;
  while (!text.empty()) {
    const std::size_t size = std::max<std::size_t>(1, text.find_first_of(" []"));
    const std::string word(text.substr(0, size));
    text.remove_prefix(word.size());
    if (word == "]") break;
    if (word == "[") {
      values.emplace_back(take_values(text));
    } else if (word != "-" && word.find_first_not_of("-0123456789") == std::string::npos) {
      values.emplace_back(static_cast<std::int64_t>(std::stoll(word)));
    } else if (word != " ") {
      values.push_back(word == "nil" ? Value() : Value(word));
    }
  }
  return values;
}

bool is_ending(const Value& word) {
  return word == Value("->") || word == Value("fail") || word == Value("info") ||
         word == Value("...");
}

class ScenarioReader {
 public:
  void add(const Value::List& words) {
    if (words.at(0) == Value("key")) {
      builder_.key(words.at(1));
    } else if (words[0] == Value("at")) {
      builder_.at(words.at(1).integer() * kSecond, kMillisecond);
    } else {
      add_operation(words);
    }
  }
  const History& history() const { return builder_; }

 private:
  struct Invoked {
    std::string f;
    Value value;
  };

  void add_operation(const Value::List& words) {
    const auto process = words[0].is_text() ? kNemesis : static_cast<Process>(words[0].integer());
    const auto ending = std::ranges::find_if(words, is_ending);
    Invoked& op = invoked_[process];
    if (ending - words.begin() > 1) {
      op = {words[1].text(), ending - words.begin() > 2 ? words[2] : Value()};
      builder_.invoke(process, op.f.c_str(), op.value);
    }
    const std::string how = ending == words.end() ? "" : ending->text();
    const Value last = words.end() - ending > 1 ? words.back() : Value();
    if (how == "fail" || how == "info") {
      builder_.event(process, how == "fail" ? OpType::fail : OpType::info, op.f.c_str(), op.value,
                     last.is_text() ? Symbol::of(last.text()) : Symbol());
    } else if (how != "...") {
      builder_.event(process, process == kNemesis ? OpType::info : OpType::ok, op.f.c_str(),
                     how.empty() ? op.value : last);
    }
  }

  HistoryBuilder builder_;
  std::map<Process, Invoked> invoked_;
};

}  // namespace

Value parse_scenario_value(std::string_view text) {
  return take_values(text).at(0);
}

History parse_scenario(std::string_view text) {
  ScenarioReader reader;
  while (!text.empty()) {
    std::string_view entry = take_until(text, ';');
    const Value::List words = take_values(entry);
    if (!words.empty()) reader.add(words);
  }
  return reader.history();
}

std::string numbered(int count, std::string_view text) {
  std::string all;
  for (int number = 1; number <= count; ++number) {
    for (const char c : text) all += c == '#' ? std::to_string(number) : std::string(1, c);
  }
  return all;
}

void expect_phrases(const std::string& text, std::string_view phrases) {
  while (!phrases.empty()) {
    const std::string_view phrase = take_until(phrases, '|');
    const bool is_wanted = !phrase.starts_with('!');
    const bool is_there = text.find(phrase.substr(is_wanted ? 0 : 1)) != std::string::npos;
    EXPECT_EQ(is_there, is_wanted) << "'" << phrase << "' in:\n" << text;
  }
}

void expect_report(const Report& report, Verdict verdict, std::string_view phrases) {
  std::string text = report.reason + "\n" + report.text + "\n";
  for (const auto& [name, value] : report.facts) text += name + "=" + value.to_string() + "; ";
  EXPECT_EQ(report.verdict, verdict) << text;
  expect_phrases(text, phrases);
}

void expect_reports(const Checker& checker, std::initializer_list<Scenario> scenarios,
                    const std::string& prelude) {
  for (const Scenario& scenario : scenarios) {
    SCOPED_TRACE(checker.name() + ": " + scenario.history.substr(0, 300));
    expect_report(checker.check(parse_scenario(prelude + scenario.history)), scenario.verdict,
                  scenario.phrases);
  }
}

}  // namespace faultline
