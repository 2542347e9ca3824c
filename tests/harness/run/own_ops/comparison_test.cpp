#include "harness/run/own_ops/comparison.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "tests/harness/run/own_ops/nemesis_process.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline {
namespace {

using testing::HasSubstr;
using Marks = std::vector<ContentsMark>;
using Told = Result<Holdings>;

Told holding(const std::string& data, std::optional<std::uint64_t> position = std::nullopt) {
  Holdings holdings;
  holdings.now.push_back({"", position, data});
  return holdings;
}

// Its nodes answer what a function of their number, and of how often they were asked, says.
class AskedTarget final : public Target {
 public:
  std::function<Told(NodeId, int)> says;
  std::optional<Membership> membership_;

  Task<Result<void>> start(Environment&) override { co_return Result<void>(); }
  std::unique_ptr<Client> connect(Environment&, NodeId, Process) override { return noop_client(); }
  Task<std::optional<Leader>> leader(Environment&) override { co_return std::nullopt; }
  std::unique_ptr<ContentsPower> contents(Environment&) override {
    return std::make_unique<Power>(*this);
  }
  std::unique_ptr<MembershipPower> membership(Environment&) override {
    return membership_ ? std::make_unique<Members>(*membership_) : nullptr;
  }

 private:
  struct Power final : ContentsPower {
    explicit Power(AskedTarget& its) : target(its) {}
    Task<Told> holdings(NodeId node) override { co_return target.says(node, ++asked[node]); }
    AskedTarget& target;
    std::map<NodeId, int> asked;
  };
  struct Members final : MembershipPower {
    explicit Members(Membership all) : is(std::move(all)) {}
    Task<std::optional<Membership>> members() override { co_return is; }
    Task<Result<void>> change(Change, NodeId) override { co_return Error{"no"}; }
    Membership is;
  };
};

struct Comparing : testing::Test {
  Comparing() { environment.skips_waits = true; }

  RecordingEnvironment environment{3};
  AskedTarget target;

  Op compare(Duration bound = 300 * kMillisecond) {
    NemesisProcess process;
    add_comparison(process.ops, environment, target, bound);
    return carry_out(environment, process, invocation(kCompare));
  }
  static std::set<std::string> data_in(const Op& done) {
    std::set<std::string> data;
    for (const ContentsMark& mark : *ContentsMark::all_of(done)) data.insert(mark.data);
    return data;
  }
};

TEST_F(Comparing, WaitsUntilAllHoldTheSame) {
  target.says = [](NodeId node, int times) { return holding(node == 1 && times < 2 ? "a" : "b"); };
  const Op done = compare(5 * kSecond);
  EXPECT_TRUE(done.error.empty());
  EXPECT_EQ(data_in(done), std::set<std::string>{"b"});
  EXPECT_EQ(ContentsMark::all_of(done)->size(), 3U);
}

TEST_F(Comparing, TellsWhatDiffersInTheEnd) {
  target.says = [](NodeId node, int) { return holding(node == 1 ? "a" : "b"); };
  const Op done = compare();
  EXPECT_TRUE(done.error.empty());
  EXPECT_EQ(data_in(done), (std::set<std::string>{"a", "b"}));
}

TEST_F(Comparing, WhoeverIsStillCatchingUpIsNotJudged) {
  target.says = [](NodeId node, int times) { return holding("a", node == 1 ? times : 1000); };
  EXPECT_THAT(compare().error.name(), HasSubstr("still changing"));
}

// Node 1 has passed the position at which node 0 is, and remembers what it held there.
TEST_F(Comparing, FindsAContradictionAtOnceAlsoInThePast) {
  target.says = [](NodeId node, int) {
    Told answer = holding("c", 9);
    answer->earlier.push_back({"", 8, node == 1 ? "a" : "b"});
    return answer;
  };
  const Op done = compare(kSecond * 1000);
  EXPECT_EQ(data_in(done), (std::set<std::string>{"a", "b"}));
}

TEST_F(Comparing, InTheMidstOfARunOnlyContradictionsCount) {
  const auto now = [this] {
    NemesisProcess process;
    add_comparison(process.ops, environment, target, kSecond);
    return carry_out(environment, process, compare_now());
  };
  target.says = [](NodeId node, int) {
    if (node == 2) return Told(Error{"busy"});
    return holding(node == 1 ? "a" : "b", static_cast<std::uint64_t>(node));
  };
  EXPECT_FALSE(ContentsMark::all_of(now()).has_value());
  target.says = [](NodeId node, int) { return holding(node == 1 ? "a" : "b", 7); };
  EXPECT_EQ(data_in(now()), (std::set<std::string>{"a", "b"}));
}

TEST_F(Comparing, AQuietOneListsNodesOnlyIfOneStandsStillBehind) {
  const auto lists = [this](std::function<Told(NodeId, int)> says) {
    target.says = std::move(says);
    NemesisProcess process;
    add_comparison(process.ops, environment, target, kSecond);
    return ContentsMark::all_of(carry_out(environment, process, quiet_comparison())).has_value();
  };
  EXPECT_TRUE(lists([](NodeId node, int) { return holding("a", node == 1 ? 5 : 9); }));
  EXPECT_FALSE(lists([](NodeId node, int asked) { return holding("a", node > asked ? 5 : 9); }));
  EXPECT_FALSE(lists([](NodeId node, int asked) { return holding("a", node == 1 ? asked : 999); }));
  EXPECT_FALSE(lists([](NodeId node, int) { return holding(node == 1 ? "a" : "b"); }));
  EXPECT_FALSE(
      lists([](NodeId node, int) { return node == 2 ? Told(Error{"busy"}) : holding("a", node); }));
}

TEST_F(Comparing, ANodeThatDoesNotAnswerIsNamed) {
  target.says = [](NodeId node, int) { return node == 2 ? Told(Error{"busy"}) : holding("a"); };
  EXPECT_EQ(compare().error.name(), "n3 does not say what it holds: busy");
}

TEST_F(Comparing, LearnersAndThoseWhoWereRemovedAreNotAsked) {
  target.membership_ = Membership{{0}, {1}};
  target.says = [](NodeId node, int) { return holding(node == 0 ? "a" : "b"); };
  EXPECT_EQ(data_in(compare()), std::set<std::string>{"a"});
}

TEST(Shorten, LeavesTheLineInWhichLongDumpsDiffer) {
  std::string long_one;
  for (int i = 0; i < 100; ++i) long_one += "key " + std::to_string(i) + "\n";
  std::string other = long_one;
  other.replace(other.find("key 57"), 6, "key xx");
  Marks marks{{"n1", "", {}, long_one}, {"n2", "", {}, other}, {"n3", "", {}, long_one}};
  shorten(marks);
  EXPECT_THAT(marks[0].data, HasSubstr("... key 57 ..."));
  EXPECT_THAT(marks[1].data, HasSubstr("... key xx ..."));
  EXPECT_EQ(marks[0].data, marks[2].data);
  Marks same{{"n1", "", {}, long_one}, {"n2", "", {}, long_one}};
  shorten(same);
  EXPECT_EQ(same[0].data, same[1].data);
  EXPECT_LT(same[0].data.size(), 60U);
}

}  // namespace
}  // namespace faultline
