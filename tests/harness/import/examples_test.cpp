// Runs the files in examples/: small inputs, each with what reading it must give. They are data,
// so that a new one costs no compilation. examples/README.md describes their notation.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/algorithm/string/replace.hpp>
#include <map>
#include <sstream>

#include "checkers/transactions/words.hpp"
#include "harness/import/conventions/independent_keys.hpp"
#include "harness/import/formats/transaction_reader.hpp"
#include "harness/import/history_writer.hpp"
#include "tests/harness/import/reading.hpp"
#include "tests/paths.hpp"

namespace faultline::examples_test {
namespace {

namespace fs = std::filesystem;

struct Example {
  std::string options;
  std::string text;
  std::map<std::string, std::string> files;  // of a folder, instead of the text
  std::string path;                          // in that folder
};

// Describes each operation in the order of the invocations: 0 put["x"] 1: ok; 1 get["x"]: ok 1
std::string operations_in(const History& ops) {
  std::vector<std::string> all;
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const Op& op = ops[i];
    if (op.type != OpType::invoke && !op.is_nemesis()) continue;
    std::string& text = all.emplace_back(op.is_nemesis() ? "nemesis" : std::to_string(op.process));
    text += ' ' + op.f.name();
    if (!op.key.is_nothing()) text += '[' + op.key.to_string() + ']';
    if (!op.value.is_nothing()) text += ' ' + op.value.to_string();
    const Op* const end = op.is_nemesis() ? nullptr : completion_of(ops, i);
    if (end == nullptr) continue;
    text += fmt::format(": {}", to_string(end->type));
    if (end->f != op.f || end->key != op.key) text += " as " + to_string(*end);
    if (end->value != op.value) text += ' ' + end->value.to_string();
    if (!end->error.empty()) text += " (" + end->error.name() + ')';
  }
  return fmt::to_string(fmt::join(all, "; "));
}

// Lists what the reader hands on so that a verdict which rests on a guess can be doubted.
std::string doubts_in(const RecordedHistory& history) {
  std::vector<std::string> all;
  for (const auto& [said, lines] : history.unclear_ends) all.push_back(said);
  for (const PossibleRole& possible : history.possible_roles) {
    all.push_back(fmt::format("{} in {}", name_of(possible.role), possible.name));
  }
  if (!history.unclear_time.empty()) all.push_back("time in " + history.unclear_time);
  if (history.may_return_other_values) all.emplace_back("written value");
  if (history.may_be_cut) all.emplace_back("cut");
  if (history.is_torn) all.emplace_back("torn");
  if (history.has_two_clocks && !history.has_one_steady_clock) all.emplace_back("clock");
  if (may_have_independent_keys(history.ops)) all.emplace_back("keys");
  return fmt::to_string(fmt::join(all, "; "));
}

std::string converted(const RecordedHistory& history, std::string_view format) {
  std::string text;
  const auto notes =
      write_history(history, "h", output_format(format).value(), [&](std::string_view piece) {
        text += piece;
        return Result<void>();
      });
  return notes ? fmt::format("{}{}", text, fmt::join(*notes, "; ")) : notes.error().message;
}

std::string transactions_in(const std::string& text) {
  const auto read = read_transactions(Source::of_text("h", text));
  if (!read) return "declined";
  std::vector<std::string> all;
  for (const Transactions::Transaction& one : read->history.all) {
    all.push_back(fmt::format("{} {}: {}", one.process, transactions::describe(read->history, one),
                              to_string(one.outcome)));
  }
  for (const Value& revision : read->history.revisions) {
    if (!revision.is_nothing()) all.push_back("revision " + revision.to_string());
  }
  return fmt::to_string(fmt::join(all, "; "));
}

Result<RecordedHistory> history_of(const Example& example) {
  SchemaOptions options;
  std::istringstream words(example.options);
  for (std::string option, value; words >> option >> value;) options.emplace_back(option, value);
  const Result<Schema> given = schema_of(options);
  if (!given) return given.error();
  if (example.files.empty()) return read_text(example.text, {.given = *given});
  const ScratchDirectory folder;
  for (const auto& [name, text] : example.files) {
    fs::create_directories((folder / name).parent_path());
    spill(folder / name, text);
  }
  return read_history(folder / example.path, {.given = *given});
}

Result<std::string> fact_of(const Example& example, std::string_view name) {
  const auto fact = [](std::string text) {
    return Result<std::string>(boost::system::in_place_value, std::move(text));
  };
  if (name == "transactions") return fact(transactions_in(example.text));
  const Result<RecordedHistory> history = history_of(example);
  if (!history) return name == "error" ? fact(history.error().message) : history.error();
  if (name == "error") return Error{"it was read: " + operations_in(history->ops)};
  if (name == "ops") return fact(operations_in(history->ops));
  if (name == "lines") return fact(fmt::to_string(fmt::join(history->lines, " ")));
  if (name == "notes") return fact(fmt::to_string(fmt::join(history->notes, "; ")));
  if (name == "doubts") return fact(doubts_in(*history));
  if (name == "format") return fact(history->format);
  if (name == "schema") return fact(description_of(history->schema));
  if (name == "edn" || name == "jsonl") return fact(converted(*history, name));
  if (name != "times") return Error{"there is no such fact"};
  std::vector<Time> times;
  for (const Op& op : history->ops) times.push_back(op.time);
  return fact(fmt::to_string(fmt::join(times, " ")));
}

// Returns what is wrong, or an empty text. The line is "FACT: ...", "FACT has: ..." or the like.
std::string check(const Example& example, const std::string& line) {
  const std::string head = line.substr(0, line.find(':'));
  const std::string expected = line.substr(std::min(head.size() + 2, line.size()));
  const std::string name = head.substr(0, head.find(' '));
  const Result<std::string> fact = fact_of(example, name);
  if (!fact) return fact.error().message;
  const bool has = fact->find(expected) != std::string::npos;
  const bool holds = head == name ? *fact == expected : head == name + (has ? " has" : " lacks");
  return holds ? "" : "found " + *fact;
}

// Returns the text that a line of input stands for.
std::string input_of(const std::string& line) {
  const std::size_t sign = line.find_first_of("|\\");
  const int count = sign == 0 ? 1 : std::stoi(line);
  std::string one = line.substr(std::min(sign + 2, line.size())) + (line[sign] == '|' ? "\n" : "");
  for (const auto& [name, byte] :
       {std::pair{"<TAB>", "\t"}, {"<CR>", "\r"}, {"<ESC>", "\x1b"}, {"<FF>", "\xff"}}) {
    boost::replace_all(one, name, byte);
  }
  std::string text;
  for (int n = 1; n <= count; ++n) text += boost::replace_all_copy(one, "<N>", std::to_string(n));
  return text;
}

class Examples : public testing::TestWithParam<const char*> {};

TEST_P(Examples, AreReadAsTheySay) {
  const std::string path =
      fmt::format("{}/tests/harness/import/examples/{}.txt", source_root(), GetParam());
  std::istringstream lines(slurp(path));
  Example example;
  std::string* text = &example.text;
  bool is_checked = false;
  int number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    if (line.empty() || line[0] == '#') continue;
    const bool is_check = line[0] >= 'a' && line[0] <= 'z';
    if (std::exchange(is_checked, is_check) && !is_check) {
      example = {};
      text = &example.text;
    }
    if (is_check) {
      const std::string wrong = check(example, line);
      if (!wrong.empty()) ADD_FAILURE_AT(path.c_str(), number) << line << '\n' << wrong;
    } else if (line[0] == '$') {
      example.options = line.substr(1);
    } else if (line[0] == '>') {
      text = &example.files[line.substr(2)];
    } else if (line[0] == '<') {
      example.path = line.substr(2);
    } else {
      *text += input_of(line);
    }
  }
  EXPECT_TRUE(is_checked) << path << " is missing, or its last example expects nothing";
}

INSTANTIATE_TEST_SUITE_P(Store, Examples,
                         testing::Values("conventions", "etcd", "events", "folders", "logs",
                                         "notations", "options", "outcomes", "syntax", "tables",
                                         "times", "transactions"),
                         [](const auto& file) { return std::string(file.param); });

}  // namespace
}  // namespace faultline::examples_test
