// Tests how probes become coverage, and how that is stored, written and matched with a change.
#include <gmock/gmock.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "harness/core/errors.hpp"
#include "harness/core/rng.hpp"
#include "harness/coverage/coverage_words.hpp"
#include "harness/coverage/lcov.hpp"
#include "harness/coverage/shared_probes.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::coverage {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

// `put` has two instructions on line 2, and `get` has line 6.
LineTable small_table() {
  return {.files = {"/src/kv.c"},
          .functions = {{"put", 0, 1}, {"get", 0, 5}},
          .probes = {{16, 0, 1, 0}, {20, 0, 2, 0}, {24, 0, 2, 0}, {32, 0, 6, 1}}};
}

SourceCoverage with_lines(const std::string& path, std::map<std::uint32_t, FirstRun> lines) {
  return {.files = {{path, {std::move(lines)}}}};
}

TEST(SharedProbes, KeepWhatAKilledForkHasReached) {
  SharedProbes probes({});
  const pid_t child = ::fork();
  if (child == 0) {
    probes.add(7, "kv", small_table())->reach(2, 41);
    (void)std::raise(SIGKILL);
  }
  ::waitpid(child, nullptr, 0);
  probes.find(7)->reach(2, 42);
  EXPECT_THAT(probes.find(7)->log(), ElementsAre(3));
  const SourceCoverage coverage = probes.collect();
  // The line that declares a function has run if any of its lines has.
  EXPECT_THAT(coverage.files.at("/src/kv.c").lines,
              ElementsAre(Pair(1, 42), Pair(2, 42), Pair(6, 0)));
  EXPECT_EQ(lcov_of(coverage, {}),
            "TN:\nSF:/src/kv.c\nFN:1,put\nFN:5,get\nFNDA:1,put\nFNDA:0,get\nFNF:2\nFNH:1\n"
            "DA:1,1\nDA:2,1\nDA:5,0\nDA:6,0\nLF:4\nLH:2\nend_of_record\n");
  EXPECT_THAT(words_of(coverage),
              ElementsAre("66 % of the lines ran (2 of 3), and 1 of 2 functions",
                          "most lines that never ran: kv.c (1 of 3)",
                          "largest functions that never ran: get (1 line)"));
}

TEST(SharedProbes, NameAServerWithoutLinesButNotTheShellThatStartsIt) {
  SharedProbes probes({});
  probes.add(1, "dash", {.obstacle = Obstacle::no_line_table});
  probes.add(2, "java", {.obstacle = Obstacle::jvm})->note_server();
  EXPECT_THAT(probes.collect().unmeasured, ElementsAre(HasSubstr("java runs on the JVM")));
}

TEST(LineTable, HasEachWantedFileOnce) {
  LineTableBuilder lines({{"src/*.c", "!_generated"}});
  EXPECT_EQ(lines.file("/p/build/../src/kv.c"), 0U);
  EXPECT_EQ(lines.file("/p/src/kv.c"), 0U);
  EXPECT_EQ(lines.file("/p/src/kv_generated.c"), std::nullopt);
  EXPECT_EQ(lines.file("/p/tools/kv.c"), std::nullopt);
  EXPECT_EQ(LineTableBuilder({}).file("/usr/include/c++/12/vector"), std::nullopt);
}

TEST(SourceCoverage, IsStoredWholeAndRefusedIfTorn) {
  const ScratchDirectory scratch;
  SharedProbes probes({});
  probes.add(7, "kv", small_table())->reach(0, 1'000'000'000'005);
  require(write_coverage(probes.collect(), scratch.path()));
  EXPECT_EQ(require(read_coverage(scratch.path())), probes.collect());
  const std::string text = slurp(scratch / kCoverageFile);
  for (std::size_t size = 0; size + 1 < text.size(); ++size) {
    spill(scratch / kCoverageFile, text.substr(0, size));
    EXPECT_FALSE(read_coverage(scratch.path())) << size;
  }
}

TEST(SourceCoverage, OfShardsHasWhatAnyOfThemReached) {
  SourceCoverage all = with_lines("a.go", {{1, 5}, {2, 0}, {3, 0}});
  all.add(with_lines("a.go", {{1, 9}, {2, 9}, {3, 0}}));
  EXPECT_THAT(all.files.at("a.go").lines, ElementsAre(Pair(1, 5), Pair(2, 9), Pair(3, 0)));
}

constexpr const char* kDiff = R"(diff --git a/log.c b/log.c
--- a/log.c
+++ b/log.c
@@ -3 +3,2 @@ int f(a + b)
-old
+++ counter;
+new
@@ -9,2 +9,0 @@
-gone
-gone
diff --git "a/a\"b.c" "b/a\"b.c"
--- /dev/null
+++ "b/a\"b.c"
@@ -0,0 +1 @@
+x
)";

TEST(ChangedLines, AreReadFromADiff) {
  EXPECT_THAT(parse_diff(kDiff),
              ElementsAre(Pair("a\"b.c", ElementsAre(1)), Pair("log.c", ElementsAre(3, 4))));
}

TEST(ChangedLines, OfADamagedDiffAreNoMoreThanItsLines) {
  Rng rng(1);
  for (int i = 0; i < 5000; ++i) {
    std::string diff = kDiff;
    for (int changes = 0; changes < 8; ++changes)
      diff[rng.below(diff.size())] = diff[rng.below(diff.size())];
    diff.resize(rng.below(diff.size()));
    for (const auto& [name, lines] : parse_diff(diff))
      ASSERT_LE(std::ssize(lines), std::ranges::count(diff, '+'));
  }
}

TEST(SourceFiles, OfAGoModuleAreFoundInItsCheckoutButThoseOfLibrariesAreNot) {
  const ScratchDirectory checkout;
  std::filesystem::create_directories(checkout / "server/lease");
  for (const char* name : {"server/lease/lease.go", "server/main.go", "util.go"})
    spill(checkout / name, "a\nb\nc\n");
  SourceCoverage coverage;
  for (const char* path : {"example.com/kv/server/v3/lease/lease.go",
                           "example.com/kv/server/v3/main.go", "example.com/other@v1.0.0/util.go"})
    coverage.add(with_lines(path, {{1, 3}, {2, 0}}));
  const SourceFiles sources = find_sources(coverage, checkout.path());
  EXPECT_EQ(sources.size(), 2U);
  const ChangedLines changed{{"server/main.go", {1, 2, 3}}, {"util.go", {1}}, {"README.md", {1}}};
  EXPECT_THAT(words_of(tested_change("main", changed, coverage, sources, checkout.path()), 9),
              ElementsAre("changed since main: 2 lines with code, of which 1 ran",
                          "never ran: server/main.go:2", "in no measured program: util.go"));
}

TEST(SourceFiles, AreOnlyReadIfTheyCanBeThatSource) {
  const ScratchDirectory scratch;
  spill(scratch / "secret", "a\nb\n");
  spill(scratch / "kv.c", "a\nb\n");
  EXPECT_FALSE(read_source(scratch / "secret", {{{1, 0}}}));
  EXPECT_FALSE(read_source(scratch / "kv.c", {{{9, 0}}}));
  EXPECT_EQ(read_source(scratch / "kv.c", {{{2, 0}}}), "a\nb\n");
}

}  // namespace
}  // namespace faultline::coverage
