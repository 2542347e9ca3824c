#include "harness/import/input/history_files.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "tests/harness/import/reading.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

constexpr const char* kText = "0\t:invoke\t:read\tnil\n";

void save(const fs::path& path, std::string_view text) {
  fs::create_directories(path.parent_path());
  spill(path, text);
}

std::string operation(int client, int call, const char* value) {
  return "{\"ClientId\":" + std::to_string(client) +
         R"(,"Input":{"Type":"range","Range":{"Start":"a"}},"Call":)" + std::to_string(call) +
         R"(,"Output":{"Range":{"KVs":[{"Key":"a","Value":{"Value":")" + value +
         R"("}}],"Count":1}},"Return":)" + std::to_string(call + 1) + "}";
}

TEST(HistoryFiles, AFolderStandsForTheBestHistoryInIt) {
  const ScratchDirectory scratch;
  save(scratch / "run/jepsen.log", kText);
  EXPECT_THAT(*history_files(scratch / "run"), ElementsAre(scratch / "run/jepsen.log"));
  save(scratch / "run/history.txt.gz", kText);
  save(scratch / "run/history.edn", "");  // of a run that was killed
  EXPECT_THAT(*history_files(scratch / "run"), ElementsAre(scratch / "run/history.txt.gz"));
  save(scratch / "run/history.jsonl", kText);
  EXPECT_THAT(*history_files(scratch / "run"), ElementsAre(scratch / "run/history.jsonl"));
}

TEST(HistoryFiles, TheOnlyFileOfAKindIsTheHistory) {
  const ScratchDirectory scratch;
  save(scratch / "run/README.txt", "hello");
  save(scratch / "run/results.json", "{}");
  save(scratch / "run/ops.jsonl.gz", kText);
  save(scratch / "run/server.log", "up");
  EXPECT_THAT(*history_files(scratch / "run"), ElementsAre(scratch / "run/ops.jsonl.gz"));
  save(scratch / "run/more.jsonl", kText);
  const auto files = history_files(scratch / "run");
  ASSERT_FALSE(files);
  EXPECT_THAT(files.error().message, HasSubstr("not clear which of its files is the history"));
}

// One of them alone may be half of the history.
TEST(HistoryFiles, NoFileWithOpsIsLeftOutSilently) {
  const ScratchDirectory scratch;
  const auto error = [&](const fs::path& folder) {
    const auto files = history_files(scratch / folder.native());
    return files ? "none" : files.error().message;
  };
  save(scratch / "run/ops.log", kText);
  EXPECT_EQ(error("run"), "none");
  save(scratch / "run/ops.log.1", "x");
  save(scratch / "run/ops.log.2.gz", "x");
  EXPECT_THAT(error("run"),
              HasSubstr("besides ops.log there are operations in ops.log.1, ops.log.2.gz; name"));
  save(scratch / "kinds/ops.jsonl", kText);
  save(scratch / "kinds/server.log", "[1777716000,3] up\n");
  save(scratch / "kinds/config.json", "{\"nodes\":[{\"id\":1}]}\n");
  EXPECT_EQ(error("kinds"), "none");
  save(scratch / "kinds/client.out", std::string("up\n10:00:01 ") + kText);
  EXPECT_THAT(error("kinds"), HasSubstr("operations in client.out"));
  save(scratch / "known/history.jsonl", kText);
  save(scratch / "known/more.jsonl", kText);
  EXPECT_EQ(error("known"), "none") << "as in the folder of a run of Jepsen";
  save(scratch / "known/history.jsonl-20310309", kText);
  EXPECT_THAT(error("known"), HasSubstr("operations in history.jsonl-20310309"));
}

TEST(HistoryFiles, AFolderWithAFileForEachClientIsOneHistory) {
  const ScratchDirectory scratch;
  const auto operation = [](const char* client, int at) {
    return fmt::format(R"({{"process":{},"f":"write","value":{},"call":{},"return":{}}})", client,
                       at, at, at + 1) +
           "\n";
  };
  save(scratch / "run/a.jsonl", operation("\"east\"", 30) + operation("\"east\"", 50));
  save(scratch / "run/b.jsonl", operation("\"west\"", 10));
  const auto history = read_history(scratch / "run");
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_EQ(history->lines, (std::vector<std::uint32_t>{3, 3, 1, 1, 2, 2}));
  EXPECT_THAT(history->notes.at(0), StartsWith("the files of 2 clients were read as one history"));
  save(scratch / "run/b.jsonl", operation("\"west\"", 10) + operation("\"east\"", 20));
  EXPECT_THAT(read_history(scratch / "run").error().message,
              HasSubstr("not clear which of its files is the history"))
      << "two histories, perhaps";
}

TEST(HistoryFiles, FilesNamedAsClientsAreSoUnlessTheyHaveSeveral) {
  const ScratchDirectory scratch;
  const auto operation = [](int process, int at) {
    return fmt::format(R"({{"process":{},"f":"write","value":{},"call":{},"return":{}}})"
                       "\n",
                       process, at, at, at + 1);
  };
  const auto clients = [&] {
    const auto history = read_history(scratch / "run");
    std::set<Process> processes;
    if (history)
      std::ranges::transform(history->ops, std::inserter(processes, processes.end()), &Op::process);
    return processes.size();
  };
  save(scratch / "run/worker1.jsonl", operation(0, 10) + operation(0, 20));
  save(scratch / "run/worker2.jsonl", operation(0, 15));
  EXPECT_EQ(clients(), 2U) << "each is process 0 of its own";
  save(scratch / "run/worker1.jsonl", operation(0, 10) + operation(2, 20));
  save(scratch / "run/worker2.jsonl", operation(1, 15) + operation(3, 25));
  EXPECT_EQ(clients(), 4U);
  save(scratch / "run/worker2.jsonl", operation(0, 15) + operation(2, 25));
  const auto shared = read_history(scratch / "run");
  ASSERT_FALSE(shared) << "two histories, perhaps";
  EXPECT_THAT(shared.error().message, HasSubstr("give each client a \"process\" of its own"));
}

TEST(HistoryFiles, FilesOfClientsWithoutTimesHaveNoOrder) {
  const ScratchDirectory scratch;
  save(scratch / "run/a.txt", "4\t:invoke\t:read\tnil\n4\t:ok\t:read\t8\n");
  save(scratch / "run/b.txt", "6\t:invoke\t:write\t8\n6\t:ok\t:write\t8\n");
  const auto history = read_history(scratch / "run");
  ASSERT_FALSE(history) << "the write may have been first";
  EXPECT_THAT(history.error().message, HasSubstr("the order of their operations is unknown"));
}

TEST(HistoryFiles, AFolderOfRunsNamesThem) {
  const ScratchDirectory scratch;
  save(scratch / "store/etcd/0728/history.edn", kText);
  const auto files = history_files(scratch / "store");
  ASSERT_FALSE(files);
  EXPECT_THAT(files.error().message, HasSubstr("it contains no history"));
  EXPECT_THAT(files.error().message, HasSubstr("store/etcd/0728"));
}

TEST(HistoryFiles, TheFilesOfClientsAreOneHistory) {
  const ScratchDirectory scratch;
  const fs::path report = scratch / "report";
  save(report / "client-10/operations.json", operation(10, 1, "x"));
  save(report / "client-2/operations.json", operation(2, 5, "y"));
  for (const char* named : {"", "client-2", "client-10/operations.json"}) {
    const auto history = read_history(report / named);
    ASSERT_TRUE(history) << history.error().message;
    ASSERT_EQ(history->ops.size(), 4U) << named;
    EXPECT_EQ(history->ops[0].process, 10);
    EXPECT_EQ(history->lines, (std::vector<std::uint32_t>{2, 2, 1, 1}));
    EXPECT_THAT(history->notes.at(0),
                StartsWith("the files of 2 clients were read as one history"));
  }
  save(report / "client-10/operations.json", operation(10, 1, "x") + "\n{\"ClientId\":");
  const auto broken = read_history(report);
  ASSERT_FALSE(broken);
  EXPECT_THAT(broken.error().message, HasSubstr("client-10/operations.json:2:1: expected"));
}

TEST(HistoryFiles, OneClientAloneStandsForItself) {
  const ScratchDirectory scratch;
  save(scratch / "client-1/operations.json", operation(1, 1, "x"));
  EXPECT_EQ(read_history(scratch / "client-1/operations.json")->ops.size(), 2U);
}

}  // namespace
}  // namespace faultline
