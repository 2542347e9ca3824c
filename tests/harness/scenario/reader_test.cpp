// Tests the spellings of scenarios, their mistakes, and files with random damage.
#include <gmock/gmock.h>

#include "harness/core/rng.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/scenario_reader.hpp"
#include "harness/scenario/shipped_files.hpp"

namespace faultline::scenario::reader_test {
namespace {

std::string reread(std::string_view text) {
  const Result<Scenario> read = read_scenario(text);
  return read ? to_yaml(*read) : read.error().message;
}

TEST(ScenarioReader, ReadsEachSpellingAlike) {
  const std::vector<std::pair<std::string, std::string>> pairs{
      {"{write: 1, via: leader}", "write: {value: 1, via: leader}"},
      {"{via: leader, write: 1}", "write: {value: 1, via: leader}"},
      {"{expect: ok, write: 1}", "write: {value: 1, expect: ok}"},
      {"{fault: full, disk: leader}", "disk: {nodes: leader, fault: full}"},
      {"read: everywhere", "read: {via: all}"},
      {"{to: leader, hold: [vote, append]}", "hold: {message: [vote, append], to: leader}"},
      {"await: {writes: 4}", "writes: 4"},
      {"{within: 2s, await: ready}", "await: {ready, within: 2s}"},
      {"{steps: [heal], repeat: 2}", "repeat: {times: 2, steps: [heal]}"},
      {R"({"heal": null})", "heal"}};
  for (const auto& [one, other] : pairs) {
    EXPECT_THAT(reread("steps: [" + one + "]"), testing::StartsWith("steps:"));
    EXPECT_EQ(reread("steps: [" + one + "]"), reread("steps:\r\n- " + other + "\r\n"));
  }
  EXPECT_THAT(reread("steps: [name: {delay: leader}]"), testing::StartsWith("steps:"));
  EXPECT_THAT(reread("steps: [put: ['2', 2]]"), testing::HasSubstr(R"(["2", 2])"));
  EXPECT_THAT(reread("versions: 3.10\nsteps: [heal]"), testing::StartsWith("versions: 3.10\n"));
}

TEST(ScenarioReader, NamesThePlaceOfAMistakeAndWhatWasMeant) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"kill: leeder", "2:5: .*did you mean 'leader'"},
      {"kill: old", "2:5: 'old' is not a role"},
      {"kill", "2:5: 'kill' needs the field 'nodes'"},
      {"kill leader", "2:5: .*'kill: leader'"},
      {"kill: others", "all except"},
      {"read: {vai: all}", "2:12: 'read' has no field 'vai'"},
      {"await: newleader", "did you mean 'new-leader'"},
      {"awiat: {ready: all}", "did you mean 'await'"},
      {"await: 2", "with its unit"},
      {"await: 2e", "with its unit"},
      {"await: 3s..1s", "with its unit"},
      {"{kill: all, if: peers}", "no field 'if'"},
      {"name: {leader: any}", "2:12: 'leader' is reserved"},
      {"demote: {nodes: any, expect: fail}", "or a handover can expect to fail"},
      {"hold: {between: [leader]}", "expected links"},
      {"drop: {to: clients}", "between nodes"},
      {"drop: a>b", "kinds of messages"},
      {"allow: {count: 2}", "no field 'count'"},
      {"release: {message: vote}", "'allow' lets messages through"},
      {"await: {leader, from: all}", "only 'message' has"},
      {"await: {message, from}", "expected nodes"},
      {"expect: {nodes: all}", "either a limit"},
      {"expect: {that: elections < 2, nodes: all}", "only 'never' has"},
      {"cut: leader", "expected links"},
      {"expect: outage < 1s", "'require'"},
      {"repeat: {times: 0, steps: [heal]}", "never played"},
      {"demote: {nodes: any, wait: off, expect: ok}", "cannot be expected"},
      {"await: 30s1m", "with its unit"},
      {"strike: {at: sync, delay: 1s}", "only 'fault: delay'"},
      {"trap: {at: sync, afterwards: any, steps: [heal]}", "leave 'afterwards' out"},
      {"repeat: 2", "needs the field 'steps'"},
      {"{repeat: 1000, steps: [{repeat: 1000, steps: [heal]}]}", "at most 100000 steps"},
      {"read: {via: all", "3:1: this is not valid YAML"}};
  for (const auto& [step, message] : cases)
    EXPECT_THAT(reread("steps:\n  - " + step + "\n"), testing::ContainsRegex(message));
  EXPECT_THAT(reread(""), testing::StartsWith("1:1: a scenario needs"));
  EXPECT_THAT(reread(std::string(2 << 20, '#')), testing::HasSubstr("at most 1 MB"));
}

TEST(ScenarioReader, AddsThePartsOfATime) {
  EXPECT_EQ(time_in("1m30s")->max, 90 * kSecond);
  EXPECT_EQ(time_in("1 s 500 ms..2s")->min, 1500 * kMillisecond);
  for (const char* wrong : {"", "s", "1m30", "1..2s", "1s1s", "60m1s", "1s-1ms", "nans"})
    EXPECT_FALSE(time_in(wrong).has_value()) << wrong;
}

TEST(ScenarioReader, RefusesADamagedFileOrWritesItBackAsItReadIt) {
  Rng rng(1);
  const auto any_text = [&rng] {
    for (;;) {
      const ShippedFile& file = shipped_files()[rng.below(shipped_files().size())];
      if (file.is_in_catalogue()) return std::string(file.text);
    }
  };
  int accepted = 0;
  for (int i = 0; i < 10'000; ++i) {
    std::string text = any_text();
    const std::string other = any_text();
    const std::size_t from = rng.below(other.size());
    const std::string piece = rng.chance(1, 4) ? std::string(1, static_cast<char>(rng.below(256)))
                                               : other.substr(from, rng.below(30));
    const std::size_t at = rng.below(text.size());
    text.replace(at, rng.below(12), piece);
    const Result<Scenario> read = read_scenario(text);
    if (read) {
      ++accepted;
      ASSERT_EQ(reread(to_yaml(*read)), to_yaml(*read)) << text;
    } else {
      ASSERT_THAT(read.error().message, testing::ContainsRegex("^[1-9][0-9]*:[1-9][0-9]*: "));
      ASSERT_EQ(read.error().message.find('\n'), std::string::npos) << text;
    }
  }
  EXPECT_GT(accepted, 500);
}

TEST(Verb, HasTheSameConstantsAsWords) {
  for (int i = 0; i < Verb::other; ++i) {
    const Verb verb(static_cast<Verb::Known>(i));
    EXPECT_EQ(Verb(verb.word()), verb);
  }
  EXPECT_EQ(Verb(Verb::hand_over).word(), "hand-over");
  EXPECT_EQ(Verb(Verb::writes).word(), "writes");
  EXPECT_EQ(Verb("enqueue"), Verb::other);
  EXPECT_NE(Verb("enqueue"), Verb("dequeue"));
}

}  // namespace
}  // namespace faultline::scenario::reader_test
