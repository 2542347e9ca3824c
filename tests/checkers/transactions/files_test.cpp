// Histories of transactions in files: read straight into numbers, or as ops, they are the same, and
// recorded ones get the verdicts that are known of them.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <map>

#include "checkers/transactions/encode.hpp"
#include "checkers/transactions/judge.hpp"
#include "checkers/transactions/levels.hpp"
#include "checkers/transactions/words.hpp"
#include "harness/core/rng.hpp"
#include "harness/import/formats/transaction_reader.hpp"
#include "harness/import/history_reader.hpp"
#include "harness/import/history_writer.hpp"
#include "tests/checkers/settings.hpp"
#include "tests/checkers/transactions/random_transactions.hpp"
#include "tests/effort.hpp"
#include "tests/paths.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

std::string everything(const Transactions& history) {
  std::string text(transactions::name_of(history.object));
  text += fmt::format(", {} events\n", history.events);
  for (const Transactions::Transaction& some : history.all) {
    text += fmt::format("{}-{}, lines {}-{}, process {}, {}: {}\n", some.invoked, some.completed,
                        some.lines[0], some.lines[1], some.process, to_string(some.outcome),
                        transactions::describe(history, some));
  }
  for (std::uint32_t version = 0; version < history.versions.size(); ++version) {
    if (!history.has_revision(version)) continue;
    text += fmt::format("{} has revision {}\n", history.versions[version].value.to_string(),
                        history.revisions[version].to_string());
  }
  return text;
}

std::string read_as_ops(const std::string& text) {
  const auto read = read_history(Source::of_text("h", text));
  EXPECT_TRUE(read) << read.error().message;
  const auto encoded = transactions::encode(read->ops, read->lines);
  EXPECT_TRUE(encoded) << encoded.error().what;
  return everything(*encoded);
}

std::string as_edn(const History& ops) {
  RecordedHistory history;
  history.ops = ops;
  history.lines.assign(ops.size(), 1);
  std::string text;
  const auto written =
      write_history(history, "h", OutputFormat::edn, [&](std::string_view piece) -> Result<void> {
        text += piece;
        return {};
      });
  EXPECT_TRUE(written);
  return text;
}

TEST(TransactionFiles, AreReadAsTheirOpsAre) {
  const Rng root = Rng(seed()).split("files of transactions");
  int plain = 0;
  for (std::uint64_t i = 0; i < histories_per_model(3000); ++i) {
    Rng rng = root.split(i);
    RandomTransactionShape shape = random_shape(rng);
    const bool has_revisions = rng.chance(1, 2);
    if (has_revisions) shape.repeated_percent = 0;
    History history = random_transactions(shape, rng);
    if (has_revisions) add_revisions(history, rng);
    const std::string text = as_edn(history);
    const auto read = read_transactions(Source::of_text("h", text));
    if (!read) continue;  // nothing in it tells lists from registers
    ++plain;
    ASSERT_EQ(everything(read->history), read_as_ops(text)) << text;
  }
  EXPECT_GT(plain, scaled(2000));
}

// The clocks of the processes differ, and some invocations are missing.
TEST(TransactionFiles, AreOrderedAsTheirOpsAreIfIndicesContradictTimes) {
  const Rng root = Rng(seed()).split("indices against times");
  std::map<bool, int> counts;
  for (std::uint64_t i = 0; i < histories_per_model(3000); ++i) {
    Rng rng = root.split(i);
    const bool has_invocations = rng.chance(3, 4);
    const std::int64_t skew = rng.between(-30, 30);
    std::string text;
    std::int64_t index = 0;
    for (const Op& op : random_transactions(random_shape(rng), rng)) {
      if (op.type == OpType::invoke && !has_invocations) continue;
      ++index;
      text += fmt::format("{{:index {} :time {} :process {} :type :{} :f :txn :value {}}}\n", index,
                          10'000 + 10 * index + skew * op.process, op.process, to_string(op.type),
                          op.value.to_string());
    }
    const auto read = read_transactions(Source::of_text("h", text));
    ++counts[read.has_value()];
    if (!read) continue;
    ASSERT_EQ(everything(read->history), read_as_ops(text)) << text;
  }
  EXPECT_GT(counts[true], scaled(500));
  EXPECT_GT(counts[false], scaled(500));
}

TEST(TransactionFiles, MayBeWrittenInManyWays) {
  const std::string written[] = {
      R"({:type :invoke, :f :txn, :value [[:append :x 1] [:r "y" nil]], :process 3, :index 5}
{:type :ok, :f :txn, :value [[:append :x 1] [:r "y" [3 4]]], :process 3, :index 6})",
      R"({"type":"invoke","f":"txn","value":[["append","x",1],["r","y",null]],"process":3,"time":5}
{"type":"ok","f":"txn","value":[["append","x",1],["r","y",[3,4]]],"process":3,"time":6}
)",
      R"([#jepsen.history.Op{:value [[:append :x 1] [:r :y nil]] :error ["a \" b" {:c #{1}}]
 :process 3 :type :invoke}
 {:process :nemesis :type :info :f :kill :value {"n1" "killed"}}
 {:value [[:append :x 1] [:r :y [3, 4]]] :process 3 :type :ok}])",
  };
  for (const std::string& text : written) {
    const auto read = read_transactions(Source::of_text("h", text));
    ASSERT_TRUE(read) << text;
    ASSERT_EQ(read->history.all.size(), 1U);
    const Transactions::Transaction& only = read->history.all.front();
    EXPECT_EQ(transactions::describe(read->history, only), "append 1 to x, read y = [3 4]");
    EXPECT_EQ(only.process, 3);
    EXPECT_EQ(everything(read->history), read_as_ops(text));
  }
}

TEST(TransactionFiles, OthersAreLeftToOthers) {
  for (const char* text : {
           "{:type :invoke, :f :read, :value nil, :process 0}",
           "{:type :invoke, :f :txn, :value [[:append 1 1.5]], :process 0}",
           "{:type :invoke, :f :txn, :value [[:append 1 1]], :process 0",
           "{:type :ok, :f :txn, :value [[:append 1 1] [:r 1 [1 [2]]]], :process 0}",
           "{:type :ok, :f :txn, :value [[:append 1 1] [:w 1 2]], :process 0}",
           "{:type :ok, :f :txn, :value [[:append 1 1] [:r 1 [1",
           "",
           "]",
       }) {
    EXPECT_FALSE(read_transactions(Source::of_text("h", text))) << text;
  }
}

struct Recorded {
  const char* file;
  const char* anomaly;
};

TEST(TransactionFiles, RecordedOnesHaveTheirVerdicts) {
  const fs::path data = data_folder();
  if (!fs::exists(data / "elle")) GTEST_SKIP() << "no recorded histories at " << data;
  for (const auto& [file, anomaly] : {Recorded{"elle/paper-example.edn", "G-single-item"},
                                      Recorded{"elle/huge-scc.edn", "G-single-item-realtime"}}) {
    const auto read = read_history(data / file, {.transactions = true});
    ASSERT_TRUE(read) << read.error().message;
    ASSERT_TRUE(read->transactions) << file;
    const Report report = transactions::judge(*read->transactions,
                                              *transactions::find_level(transactions::kStrictest));
    EXPECT_EQ(report.verdict, Verdict::invalid);
    EXPECT_THAT(report.reason, ::testing::HasSubstr(anomaly));
  }
}

}  // namespace
}  // namespace faultline
