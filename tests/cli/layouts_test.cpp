// faultline check gives a history the same verdict in every notation, and behind every envelope.
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tests/cli/answers.hpp"

namespace faultline::layouts_test {
namespace {

using Row = std::vector<std::string>;  // values as JSON has them

struct Sample {
  const char* name;
  int code;
  Row fields;
  std::vector<Row> rows;
};

// Writes each field by `pair`, and each record by `record`.
std::string written(const Sample& sample, const char* pair, const char* between,
                    const char* record) {
  std::string text;
  for (const Row& row : sample.rows) {
    std::vector<std::string> pairs;
    for (std::size_t i = 0; i < row.size(); ++i) {
      pairs.push_back(fmt::format(fmt::runtime(pair), sample.fields[i], row[i]));
    }
    text += fmt::format(fmt::runtime(record), fmt::join(pairs, between));
  }
  return text;
}

std::string behind(const std::string& prefix, const std::string& text) {
  std::string log;
  for (const char c : text) {
    if (log.empty() || log.back() == '\n') log += prefix;
    log += c;
  }
  return log;
}

// Writes each operation as two events. The times must be the last two fields, in their order.
Sample as_events(Sample sample) {
  const std::vector<Row> operations = std::exchange(sample.rows, {});
  sample.fields.resize(sample.fields.size() - 2);
  sample.fields.insert(sample.fields.end(), {"event", "ts"});
  for (const Row& operation : operations) {
    Row event(operation.begin(), operation.begin() + 3);
    if (event[1] == "\"read\"") event[2] = "null";
    event.resize(operation.size() - 2, "null");
    event.insert(event.end(), {"\"call\"", operation.end()[-2]});
    sample.rows.push_back(event);
    sample.rows.push_back(operation);
    sample.rows.back().end()[-2] = "\"return\"";
  }
  return sample;
}

std::map<std::string, std::string> layouts_of(const Sample& sample) {
  const auto json = [&](const char* record) { return written(sample, "\"{}\":{}", ",", record); };
  std::string list = json("{{{}}},");
  list.pop_back();
  std::string python = written(sample, "\"{}\": {}", ", ", "{{{}}}\n");
  std::ranges::replace(python, '"', '\'');
  const std::string csv =
      fmt::format("{}\n{}", fmt::join(sample.fields, ","), written(sample, "{1}", ",", "{}\n"));
  const std::string yaml = written(sample, "{}: {}", "\n  ", "- {}\n");
  const std::string spread = written(sample, "  \"{}\": {}", ",\n", "{{\n{}\n}}\n");
  return {
      {"lines", json("{{{}}}\n")},
      {"container", json("2026-05-02T10:00:01.0Z stdout F {{{}}}\n")},
      {"logger", json("{{\"level\":\"info\",\"message\":{{{}}}}}\n")},
      {"list", "[" + list + "]\n"},
      {"python", python},
      {"spread", spread},
      {"spread in a pod", behind("[pod/test-0/client] ", spread)},
      {"edn", written(sample, ":{} {}", ", ", "{{{}}}\n")},
      {"csv", csv},
      {"csv in Compose", "Attaching to client-1\n" + behind("client-1  | ", csv)},
      {"csv in a container", behind("2026-05-02T10:00:01.0Z stdout F ", csv)},
      {"logfmt", written(sample, "{}={}", " ", "{}\n")},
      {"logfmt in a pod", behind("[pod/test-0/client] ", written(sample, "{}={}", " ", "{}\n"))},
      {"python in Compose", behind("client-1  | ", python)},
      {"printed", written(sample, "{}: {}", ", ", "Op {{ {} }}\n")},
      {"yaml", yaml},
      {"yaml in CI", behind("2026-05-02T10:00:01.0000000Z ", yaml)}};
}

std::vector<Sample> plain_samples() {
  const std::string write = "\"write\"";
  const std::string read = "\"read\"";
  const auto day = [](int ms) { return fmt::format("\"2026-05-02T10:00:01.{}Z\"", ms); };
  const Row of_events = {"client", "event", "op", "value", "ts"};
  return {{"valid",
           0,
           {"process", "f", "value", "call", "return"},
           {{"0", write, "1", "10", "40"}, {"1", read, "1", "50", "60"}}},
          {"Go's names",
           1,
           {"ClientId", "Op", "Value", "Call", "Return"},
           {{"0", write, "1", "10", "40"}, {"1", read, "null", "50", "60"}}},
          {"durations",
           1,
           {"process", "f", "value", "start_ns", "duration_ms"},
           {{"0", write, "1", "1000000", "3"}, {"1", read, "null", "9000000", "1"}}},
          {"two clocks",
           2,
           {"process", "f", "value", "start", "end", "mono_start_ns", "mono_end_ns"},
           {{"0", write, "5", day(520), day(530), "220000000", "230000000"},
            {"1", read, "5", day(500), day(510), "240000000", "250000000"}}},
          {"a write returns false",
           2,
           {"process", "f", "value", "result", "call", "return"},
           {{"0", write, "1", "true", "1", "2"},
            {"0", write, "2", "false", "3", "4"},
            {"1", read, "null", "1", "5", "6"}}},
          {"a status",
           0,
           {"process", "f", "value", "status", "call", "return"},
           {{"0", write, "1", "503", "1", "2"},
            {"1", read, "null", "404", "3", "4"},
            {"1", read, "1", "200", "5", "6"}}},
          {"events",
           1,
           of_events,
           {{"0", "\"invoke\"", write, "1", "1"},
            {"0", "\"ok\"", write, "1", "2"},
            {"1", "\"invoke\"", read, "null", "3"},
            {"1", "\"ok\"", read, "null", "4"}}}};
}

std::vector<Sample> samples() {
  const std::string write = "\"write\"";
  const std::string read = "\"read\"";
  std::vector<Sample> all{
      {"a refusal that may explain a read",
       2,
       {"process", "f", "value", "success", "call", "return"},
       {{"0", "\"enqueue\"", "1", "false", "1", "2"}, {"1", "\"dequeue\"", "1", "true", "3", "4"}}},
      {"an unclear end that explains nothing",
       1,
       {"process", "f", "value", "result", "call", "return"},
       {{"0", write, "1", "null", "1", "2"},
        {"1", read, "null", "null", "3", "4"},
        {"0", write, "2", "\"maybe\"", "5", "6"}}},
      {"a read returns an error",
       0,
       {"process", "f", "value", "call", "return"},
       {{"0", write, "1", "1", "2"}, {"1", read, "\"TIMEOUT\"", "3", "4"}}},
      {"a lock is refused by null",
       0,
       {"process", "f", "value", "result", "call", "return"},
       {{"0", "\"acquire\"", "null", "\"OK\"", "1", "2"},
        {"1", "\"acquire\"", "null", "null", "3", "4"}}},
      {"an answer with the name of a time",
       1,
       {"process", "f", "value", "response", "start_ms", "duration_ms"},
       {{"0", write, "1000", "null", "0", "5"},
        {"0", write, "2000", "null", "20", "5"},
        {"1", read, "null", "1000", "40", "5"}}},
      {"zeros behind a fraction",
       0,
       {"process", "f", "value", "call", "return"},
       {{"0", write, "1.50", "1", "2"}, {"1", read, "1.5", "3", "4"}}}};
  for (Sample& sample : plain_samples()) all.push_back(std::move(sample));
  return all;
}

class Layouts : public AnswersTest {};

TEST_F(Layouts, DoNotChangeTheVerdict) {
  for (const Sample& sample : samples()) {
    for (const auto& [layout, text] : layouts_of(sample)) {
      const Ended ended = check(text);
      EXPECT_EQ(ended.code, sample.code) << sample.name << " as " << layout << '\n'
                                         << text << ended.out << ended.err;
    }
  }
}

TEST_F(Layouts, ThatAreTornInTheLastWriteRaiseNoAlarm) {
  const Sample sample{"torn",
                      0,
                      {"process", "f", "value", "call", "return"},
                      {{"0", "\"write\"", "1", "10", "20"},
                       {"1", "\"read\"", "22", "55", "58"},
                       {"0", "\"write\"", "22", "50", "60"}}};
  for (const char* layout : {"lines", "edn", "csv", "logfmt", "printed", "yaml"}) {
    const std::string text = layouts_of(sample).at(layout);
    for (std::size_t end = text.rfind("write"); end < text.size(); end += 2) {
      if (text[end - 1] == '\n') continue;  // nothing shows that more was to follow
      const std::string torn = text.substr(0, end);
      const Ended ended = check(torn);
      // YAML that ends within an indentation may be read as a whole record that lacks a field.
      if (torn.ends_with("\n ") && ended.code == 254) {
        EXPECT_THAT(ended.err, testing::HasSubstr("expected the time of the \"call\"")) << torn;
        continue;
      }
      EXPECT_THAT(ended.code, testing::AnyOf(0, 2)) << torn << '\n' << ended.out << ended.err;
    }
  }
}

TEST_F(Layouts, ThatAreTornKeepAViolationThatNoWriteExplains) {
  const std::string stale = operations(
      {R"("f":"write","value":1)", R"("f":"read","value":null)", R"("f":"read","value":22)"});
  EXPECT_EQ(check(stale + R"({"process":0,"f":"write","val)").code, 1);
}

TEST_F(Layouts, OfEventsGiveTheVerdictOfTheirOperations) {
  for (const Sample& sample : samples()) {
    if (sample.fields.back() != "return") continue;
    for (const auto& [layout, text] : layouts_of(as_events(sample))) {
      if (layout == "edn") continue;  // events in EDN follow the rules of Jepsen
      const Ended ended = check(text);
      EXPECT_EQ(ended.code, sample.code) << sample.name << " as " << layout << '\n'
                                         << text << ended.out << ended.err;
    }
  }
}

}  // namespace
}  // namespace faultline::layouts_test
