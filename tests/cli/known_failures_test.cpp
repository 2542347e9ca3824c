// --known-failures: what is known does not fail a build, and hides nothing else.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/program.hpp"

namespace faultline {
namespace {

using nlohmann::json;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

const std::string kBug = " --bug stale-read --seed 1";
const std::string kKnown = " --known-failures known.txt";

// The lines that accept the failures that were printed.
std::string offered(const Ended& ended) {
  const std::string heading = "add to known.txt:\n";
  const std::size_t at = ended.out.find(heading);
  EXPECT_NE(at, std::string::npos) << ended.out << ended.err;
  return at == std::string::npos ? "" : ended.out.substr(at + heading.size());
}

TEST(KnownFailures, TheLineThatIsPrintedAcceptsTheFailure) {
  const Program program;
  program.write("known.txt", "");
  const Ended first = program.run("test" + kBug + kKnown);
  EXPECT_EQ(first.code, 1);
  const std::string lines = offered(first);
  EXPECT_THAT(lines, StartsWith("raft register linearizable: stale-read\n"));
  program.write("known.txt", "# the reads of a leader\n" + lines);

  const Ended second = program.run("test" + kBug + kKnown + kResultFiles);
  EXPECT_EQ(second.code, 0) << second.out << second.err;
  EXPECT_THAT(second.out, HasSubstr("\nINVALID: ")) << "the verdict stays what it is";
  EXPECT_THAT(second.out, HasSubstr("\nknown failure: raft register linearizable: "));
  const std::string junit = slurp(program.path("out.xml"));
  EXPECT_THAT(junit, HasSubstr(" failures=\"0\" errors=\"0\""));
  EXPECT_THAT(junit, HasSubstr("<skipped type=\"known-failure\""));
  EXPECT_THAT(slurp(program.path("out.md")), HasSubstr("all failures of this run are known"));
  EXPECT_EQ(json::parse(slurp(program.latest("results.json"))).at("verdict"), "invalid");
}

TEST(KnownFailures, TheLinesOfOlderVersionsAcceptItToo) {
  const Program program;
  program.run("test --no-fail-fast" + kBug);
  const json results = json::parse(slurp(program.latest("results.json")));
  std::string lines;
  for (const json& line : results.at("failures")) lines += line.get<std::string>() + "\n";
  EXPECT_THAT(lines, StartsWith("raft register linearizable: key #: "));
  program.write("known.txt", lines);
  const Ended ended = program.run("test" + kBug + kKnown);
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, Not(HasSubstr("did not occur")));
}

TEST(KnownFailures, AnotherFailureOfTheSameRunStillFails) {
  const Program program;
  program.write("known.txt", "");
  const std::string lines = offered(program.run("test" + kBug + kKnown));
  program.write("known.txt", lines.substr(lines.find('\n') + 1));  // all but the first one
  const Ended ended = program.run("test" + kBug + kKnown);
  EXPECT_EQ(ended.code, 1) << ended.out;
  EXPECT_THAT(offered(ended), StartsWith(lines.substr(0, lines.find('\n'))));
}

TEST(KnownFailures, ARunGoesOnToShowThemAll) {
  const Program program;
  program.write("known.txt", "");
  program.run("test" + kBug + kKnown);
  const json known = json::parse(slurp(program.latest("results.json")));
  program.run("test" + kBug);
  const json alone = json::parse(slurp(program.latest("results.json")));
  EXPECT_GT(known.at("events"), alone.at("events"));
  EXPECT_THAT(known.at("repeat").get<std::string>(), HasSubstr("--no-fail-fast"));
}

TEST(KnownFailures, ThoseThatNoLongerOccurAreNamed) {
  const Program program;
  program.write("known.txt",
                "# old\nraft register linearizable: *\nraft set set: *\npaxos register *: *\n");
  const Ended ended = program.run("test --seed 1 --time-limit 2 --test-count 3" + kKnown);
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("did not occur in 3 runs that might have shown it; remove it if "
                                   "it is fixed:\nknown.txt:2: raft register linearizable: *\n"));
  EXPECT_THAT(ended.out, Not(HasSubstr("known.txt:3"))) << "no set was tested";
  EXPECT_THAT(ended.out, Not(HasSubstr("known.txt:4")));
  const Ended as_json = program.run("test --seed 1 --time-limit 2 --json" + kKnown);
  EXPECT_THAT(as_json.err, HasSubstr("known.txt:2: "));
  EXPECT_EQ(json::parse(as_json.out).at("verdict"), "valid") << "nothing else is printed there";
}

TEST(KnownFailures, ACampaignGoesOnAfterThem) {
  const Program program;
  program.write("known.txt", "raft register *: *\npaxos register linearizable: *\n");
  const std::string command = "campaign --bugs none,stale-read --seeds 1-6";
  const Ended ended = program.run(command + " --dir c" + kKnown + kResultFiles);
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\nVALID: all 12 runs, "));
  EXPECT_THAT(ended.out, HasSubstr(" with known failures\n"));
  EXPECT_THAT(ended.out, Not(HasSubstr("causes of failures")));
  EXPECT_THAT(slurp(program.path("out.xml")), HasSubstr(" failures=\"0\" errors=\"0\""));

  EXPECT_EQ(program.run("campaign merge c").code, 1) << "known to nobody";
  const Ended merged = program.run("campaign merge c --json" + kKnown);
  EXPECT_EQ(merged.code, 0) << merged.err;
  const json summary =
      json::parse(merged.out.substr(merged.out.rfind("{\"summary\""))).at("summary");
  EXPECT_GT(summary.at("known-failures"), 0);
  EXPECT_EQ(summary.at("invalid"), 0);
}

TEST(KnownFailures, ACampaignPrintsTheLinesOfNewOnes) {
  const Program program;
  program.write("known.txt", "");
  const std::string command = "campaign --bugs stale-read --seeds 1-3 --keep-going --dir ";
  const Ended first = program.run(command + "a" + kKnown);
  EXPECT_EQ(first.code, 1);
  program.write("known.txt", offered(first));
  EXPECT_EQ(program.run("campaign merge a" + kKnown).code, 0);
}

TEST(KnownFailures, AFileThatCannotBeReadIsRefused) {
  const Program program;
  program.write("known.txt", "\n\nthis is no failure\n");
  const Ended bad = program.run("test" + kKnown);
  EXPECT_EQ(bad.code, 254);
  EXPECT_THAT(bad.err, HasSubstr("--known-failures known.txt: line 3: "));
  const Ended missing = program.run("campaign --seeds 1 --known-failures missing.txt");
  EXPECT_EQ(missing.code, 254);
  EXPECT_THAT(missing.err, HasSubstr("--known-failures missing.txt: "));
}

}  // namespace
}  // namespace faultline
