// The sentence that tells of a counterexample: what it says, and that it is true.
#include "checkers/linearizability/story.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>

#include "checkers/linearizability/counterexample_view.hpp"
#include "checkers/linearizable.hpp"
#include "harness/core/rng.hpp"
#include "tests/checkers/checked.hpp"
#include "tests/checkers/history_builder.hpp"
#include "tests/checkers/naive.hpp"
#include "tests/checkers/random_history.hpp"
#include "tests/checkers/settings.hpp"

namespace faultline::story_test {
namespace {

std::string told(const char* name, const History& history) {
  const Model& model = *find_model(name);
  const auto initial = *model.parse_initial(model.default_initial);
  return checked(*make_linearizable(model, initial), history).reason;
}

TEST(Story, OfRegisters) {
  HistoryBuilder stale;
  stale.done(0, "write", 1).done(1, "write", 2).done(2, "read", 1);
  EXPECT_EQ(told("register", stale),
            "write 1 finished, then write 2 finished; a later read still returned 1");
  EXPECT_EQ(told("register", HistoryBuilder().done(0, "write", 1).done(1, "read")),
            "write 1 finished; a later read still returned nil");
  EXPECT_EQ(told("register", HistoryBuilder().done(0, "write", 1).done(1, "read", 7)),
            "a read returned 7, which nothing had written by then");
  EXPECT_EQ(told("cas-register", HistoryBuilder()
                                     .done(0, "write", 1)
                                     .done(1, "cas", Value(1, 2))
                                     .done(2, "cas", Value(1, 3))),
            "write 1 finished, then cas 1->2 succeeded; after that, cas 1->3 succeeded");
}

TEST(Story, OfWhatRanAtTheSameTime) {
  const History both = HistoryBuilder()
                           .done(0, "write", 1)
                           .invoke(1, "cas", Value(1, 2))
                           .invoke(2, "cas", Value(1, 3))
                           .ok(1, "cas", Value(1, 2))
                           .ok(2, "cas", Value(1, 3));
  EXPECT_EQ(told("cas-register", both),
            "write 1 finished; after that, cas 1->2 and cas 1->3 succeeded at the same time");
  const History crashed = HistoryBuilder()
                              .done(0, "write", 3)
                              .invoke(1, "write", 4)
                              .info(1, "write", 4)
                              .done(2, "read", 4)
                              .done(3, "read", 3);
  EXPECT_EQ(told("register", crashed),
            "write 3 finished, then a read returned 4; a later read still returned 3");
}

// The core has every operation that made the value; those that had ended long before say nothing.
TEST(Story, OfAValueThatWasWrittenOften) {
  HistoryBuilder often;
  for (int i = 0; i < 8; ++i) often.done(i, "write", 0).done(i, "write", i + 1);
  often.done(0, "write", 0).done(1, "cas", Value(0, 9)).done(2, "read", 0);
  EXPECT_EQ(told("cas-register", often),
            "write 0 finished, then cas 0->9 succeeded; a later read still returned 0");
  HistoryBuilder seen;
  seen.done(0, "write", 9).done(0, "write", 7).done(0, "write", 9).done(1, "write", 7);
  seen.done(2, "read", 7).done(3, "read", 9);
  EXPECT_THAT(told("register", seen), testing::EndsWith("; a later read still returned 9"));
  EXPECT_THAT(told("register", seen), testing::StartsWith("write 9 finished, then "));
}

TEST(Story, SaysTheSameOnlyOnce) {
  const auto deed = [](const char* subject, const char* claim, std::size_t begin, std::size_t end) {
    return Deed{.subject = subject, .claim = claim, .label = "", .begin = begin, .end = end};
  };
  EXPECT_EQ(tell({deed("write 1", "finished", 0, 2), deed("write 2", "finished", 1, 3),
                  deed("read", "returned 2", 4, 6), deed("read", "returned 1", 5, 7)},
                 {}),
            "write 1 and write 2 finished at the same time; after that, two reads at the same time "
            "returned 2 and 1");
  EXPECT_EQ(tell({deed("write 1", "finished", 0, 1), deed("write 1", "finished", 2, 3),
                  deed("write 1", "finished", 4, 5), deed("cas 1->2", "succeeded", 6, 8),
                  deed("cas 1->2", "succeeded", 7, 9)},
                 {}),
            "write 1 finished 3 times; after that, cas 1->2 succeeded twice at the same time");
}

TEST(Story, IsTheLastOperationIfTheOthersAreTooMany) {
  std::vector<Deed> deeds;
  for (std::size_t i = 0; i < 6; ++i) {
    const std::string subject = "write " + std::to_string(i);
    deeds.push_back({.subject = subject,
                     .claim = "finished",
                     .label = subject,
                     .begin = 2 * i,
                     .end = 2 * i + 1});
  }
  EXPECT_EQ(tell(deeds, {}, "cas 2->1 found another value than 2, but it could only be 2"),
            "cas 2->1 found another value than 2, but it could only be 2");
}

TEST(Story, OfMoreThanCanBeToldSaysWhatIsKnown) {
  std::vector<Deed> deeds;
  for (std::size_t i = 0; i < 9; ++i) {
    deeds.push_back(
        {.subject = "write 1", .claim = "finished", .label = "write 1", .begin = i, .end = 20 + i});
  }
  EXPECT_EQ(tell(deeds, {}, "a read returned 2, but it could only be 1"),
            "a read returned 2, but it could only be 1");
  for (const std::string& plain : {std::string(), std::string(2000, 'x')}) {
    EXPECT_THAT(tell(deeds, {}, plain), testing::StartsWith("no order of these 9 operations"));
  }
}

TEST(Story, OfQueuesAndLocks) {
  HistoryBuilder twice;
  twice.done(0, "enqueue", 5).done(1, "dequeue", 5).done(2, "dequeue", 5);
  EXPECT_EQ(told("fifo-queue", twice),
            "enqueue 5 finished, then a dequeue returned 5; a later dequeue returned 5 again");
  EXPECT_EQ(told("fifo-queue", HistoryBuilder().done(0, "enqueue", 4).done(1, "dequeue", 3)),
            "a dequeue returned 3, which nothing had added by then");
  EXPECT_EQ(told("mutex", HistoryBuilder().done(0, "acquire").done(1, "acquire")),
            "an acquire by process 0 succeeded; a later acquire by process 1 succeeded, too");
}

// What a sentence claims of the order of operations whose names are single letters, read by the
// words between them.
class Claims {
 public:
  explicit Claims(std::string text) {
    cut(text, " may have happened; ", unknown);
    const std::size_t running = text.rfind(", while ");
    if (running != std::string::npos && text.ends_with(" was still running")) {
      later = letters(text.substr(running));
      text.erase(running);
    }
    for (const std::string& part : split(text, "; ")) {
      const bool together = part.find("at the same time") != std::string::npos ||
                            part.find("while it ran") != std::string::npos;
      if (together) {
        groups.push_back(letters(part));
        const std::size_t ran = part.find("while it ran");
        if (ran != std::string::npos) chains.push_back(letters(part.substr(ran)));
        continue;
      }
      for (const std::string& one : split(part, ", then ")) groups.push_back(letters(one));
    }
  }

  std::vector<std::string> groups;  // each after the one before; within one all overlap its first
  std::vector<std::string> chains;  // but these follow one another
  std::string unknown;
  std::string later;

 private:
  static std::string letters(const std::string& text) {
    std::string found;
    for (const char c : text) {
      if (c >= 'A' && c <= 'Z') found += c;
    }
    return found;
  }
  static void cut(std::string& text, const std::string& end, std::string& found) {
    const std::size_t at = text.find(end);
    if (at == std::string::npos) return;
    found = letters(text.substr(0, at));
    text.erase(0, at + end.size());
  }
  static std::vector<std::string> split(const std::string& text, const std::string& by) {
    std::vector<std::string> parts;
    std::size_t begin = 0;
    for (std::size_t at = 0; (at = text.find(by, begin)) != std::string::npos;) {
      parts.push_back(text.substr(begin, at - begin));
      begin = at + by.size();
    }
    parts.push_back(text.substr(begin));
    return parts;
  }
};

std::vector<Deed> random_deeds(Rng& rng) {
  const std::size_t count = 1 + rng.below(6);
  std::vector<std::size_t> places(2 * count);
  for (std::size_t i = 0; i < places.size(); ++i) places[i] = i;
  // Mostly one after the other.
  for (std::uint64_t swaps = rng.below(2 * count); swaps > 0; --swaps) {
    const std::size_t at = rng.below(places.size() - 1);
    std::swap(places[at], places[at + 1]);
  }
  std::vector<Deed> deeds;
  for (std::size_t i = 0; i < count; ++i) {
    const auto [begin, end] = std::minmax(places[2 * i], places[2 * i + 1]);
    const std::string name(1, static_cast<char>('A' + i));
    deeds.push_back(
        {.subject = name + " x", .claim = "did", .label = name, .begin = begin, .end = end});
    if (rng.chance(1, 8)) deeds.back().ended = Deed::End::unknown;
    if (deeds.back().ended == Deed::End::unknown) deeds.back().end = Deed::kOpen;
  }
  return deeds;
}

TEST(Story, ClaimsOfTheOrderOnlyWhatIsTrue) {
  Rng rng = Rng(seed()).split("story");
  std::uint64_t told_in_full = 0;
  for (std::uint64_t i = 0; i < histories_per_model(20'000); ++i) {
    const std::vector<Deed> deeds = random_deeds(rng);
    const std::string text = tell(deeds, {});
    SCOPED_TRACE(testing::Message() << "FAULTLINE_SEED=" << seed() << ", " << i << ": " << text);
    if (text.starts_with("no order of these ")) continue;
    ++told_in_full;
    const Claims claims(text);
    const auto deed = [&](char name) { return deeds[static_cast<std::size_t>(name - 'A')]; };
    std::string all = claims.unknown + claims.later;
    std::size_t end = 0;  // of the groups before
    for (const std::string& group : claims.groups) {
      std::size_t last = end;
      for (const char name : group) {
        ASSERT_TRUE(all.size() == claims.unknown.size() || deed(name).begin > end) << name;
        ASSERT_TRUE(deed(name).begin < deed(group[0]).end && deed(group[0]).begin < deed(name).end)
            << name << " and " << group[0];
        last = std::max(last, deed(name).end);
      }
      end = last;
      all += group;
    }
    for (const std::string& chain : claims.chains) {
      for (std::size_t at = 1; at < chain.size(); ++at) {
        ASSERT_LT(deed(chain[at - 1]).end, deed(chain[at]).begin);
      }
    }
    for (const char name : claims.unknown) ASSERT_EQ(deed(name).ended, Deed::End::unknown);
    ASSERT_EQ(all.size(), deeds.size()) << "each is told of, once";
  }
  EXPECT_GT(told_in_full, histories_per_model(20'000) / 2);
}

class StoryOfEveryModel : public testing::TestWithParam<std::string> {};

// So a reader needs no other operation to see that it is one.
TEST_P(StoryOfEveryModel, ItsOperationsAloneAreAViolation) {
  Rng rng = Rng(seed()).split(GetParam()).split("story");
  const Model& model = *find_model(GetParam());
  const Value initial = *model.parse_initial(initial_text(GetParam()));
  std::uint64_t stories = 0;
  for (std::uint64_t i = 0; i < histories_per_model(600); ++i) {
    History history = random_history(GetParam(), {.max_ops = 12}, rng);
    corrupt(GetParam(), {}, history, rng);
    if (model.per_key) {
      for (Op& op : history) op.key = Value(1);
    }
    const Report report = checked(*make_linearizable(model, initial), history);
    if (report.verdict != Verdict::invalid || !report.evidence->parts[0].core) continue;
    const auto view = view_counterexample(history, *report.evidence, {});
    ASSERT_TRUE(view && view->story);
    EXPECT_TRUE(report.reason.ends_with(view->story->sentence)) << report.reason;
    ++stories;
    History alone;
    for (std::size_t at = 0; at < history.size(); ++at) {
      const bool is_told = std::ranges::any_of(view->story->operations, [&](const auto& op) {
        const auto* const end = completion_of(history, op.invoked);
        return op.invoked == at || end == &history[at];
      });
      if (!is_told) continue;
      alone.push_back(history[at]);
      alone.back().key = Value();  // the slow truth knows none
    }
    ASSERT_FALSE(naive::linearizable(GetParam(), alone, alone.size()))
        << "FAULTLINE_SEED=" << seed() << ", history " << i << ": " << report.reason << "\n"
        << print(history);
  }
  EXPECT_GT(stories, histories_per_model(600) / 60);
}

INSTANTIATE_TEST_SUITE_P(Models, StoryOfEveryModel, testing::ValuesIn(names_of_models()),
                         [](const auto& parameter) { return as_word(parameter.param); });

}  // namespace
}  // namespace faultline::story_test
