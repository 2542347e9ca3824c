#include "harness/api/compare/noise.hpp"

#include <gmock/gmock.h>

#include "harness/api/names.hpp"
#include "harness/core/rng.hpp"

namespace faultline::api::noise_test {

using testing::ElementsAre;
using testing::IsEmpty;

Reply done(const std::string& json) {
  return {Reply::Kind::done, "200", Json::parse(json)};
}

std::vector<std::string> paths(Noise& noise, const std::string& first, const std::string& second) {
  std::vector<std::string> all;
  for (const auto& one : noise.differences("get", done(first), done(second)))
    all.push_back(one.path);
  return all;
}

Json random_json(Rng& rng, int depth) {
  if (depth == 0 || rng.chance(1, 4)) return rng.between(0, 1);
  const bool is_list = depth % 2 == 1;
  Json json;
  for (std::int64_t left = rng.between(1, 3); left > 0; --left) {
    const Json part = random_json(rng, depth - 1);
    (is_list ? json[json.size()] : json[rng.chance(1, 2) ? "a" : "b"]) = part;
  }
  return json;
}

Json disturbed(Json json, Rng& rng) {
  if (rng.chance(1, 12)) return random_json(rng, 1);
  if (json.is_primitive()) return json;
  for (Json& part : json) part = disturbed(part, rng);
  if (json.is_array()) rng.shuffle(json.get_ref<Json::array_t&>());
  return json;
}

// It tries every order of each list that may have any.
bool are_equal(const Json& one, const Json& other, bool in_any_order) {
  if (one.type() != other.type() || one.size() != other.size()) return false;
  if (one.is_primitive()) return one == other;
  if (one.is_object()) {
    return std::ranges::all_of(std::array{"a", "b"}, [&](const char* key) {
      return are_equal(one.value(key, Json()), other.value(key, Json()), in_any_order);
    });
  }
  std::vector<std::size_t> order(one.size());
  std::iota(order.begin(), order.end(), 0);
  do {
    const auto fits = [&](std::size_t i) {
      return are_equal(one[i], other[order[i]], in_any_order);
    };
    if (std::ranges::all_of(order, fits)) return true;
  } while (in_any_order && std::ranges::next_permutation(order).found);
  return false;
}

TEST(ApiNoise, OnlyAFieldThatEachLoginChangesIsIgnored) {
  const auto answer = [](int sessions, int notes) {
    return Reply{Reply::Kind::done, "200", {{"sessions", sessions}, {"notes", notes}}};
  };
  Noise noise({}, {});
  noise.learn_from_logins("me", answer(1, 5), answer(2, 4), answer(3, 4));
  EXPECT_TRUE(noise.is_ignored("me /sessions"));
  EXPECT_FALSE(noise.is_ignored("me /notes"));
}

TEST(ApiNoise, DifferencesAgreeWithBruteForce) {
  Rng rng(1);
  Noise strict({}, {});
  Noise lenient({.unordered = {"*"}}, {});
  int reordered = 0;
  for (int i = 0; i < 5'000; ++i) {
    const Json one = random_json(rng, 3);
    const Json other = disturbed(one, rng);
    SCOPED_TRACE(one.dump() + " " + other.dump());
    ASSERT_EQ(paths(strict, one.dump(), other.dump()).empty(), are_equal(one, other, false));
    ASSERT_EQ(paths(lenient, one.dump(), other.dump()).empty(), are_equal(one, other, true));
    reordered += are_equal(one, other, false) != are_equal(one, other, true) ? 1 : 0;
  }
  EXPECT_GT(reordered, 500);
}

TEST(ApiNoise, NamesEachFieldOnce) {
  Noise noise({.varies = {"/meta", "list /x"}}, {"n1", "10.0.0.2"});
  EXPECT_THAT(paths(noise, R"({"jobs":[{"n":1},{"n":2}],"x":1,"meta":{"a":1},"by":"n1","e":[]})",
                    R"({"x":2,"jobs":[{"n":0},{"n":0}],"by":"http://10.0.0.2:80"})"),
              ElementsAre("/jobs/*/n", "/x"));
  EXPECT_THAT(paths(noise, R"({"by":"n1"})", R"({"by":"10.0.0.21"})"), ElementsAre("/by"));
}

TEST(ApiNoise, ShowsTheItemsThatOneListLacks) {
  const auto found = Noise({}, {}).differences("get", done("[1,2]"), done("[1,2,2]"));
  ASSERT_EQ(found.size(), 1);
  EXPECT_EQ(found[0].first + ", " + found[0].second, "2 items, 3 items with [2]");
}

TEST(ApiNoise, ReplicasThatAnswerInTurnAreNotNoise) {
  Noise noise({}, {});
  std::vector<std::vector<Reply>> replies(1);
  for (int i = 0; i < 9; ++i) replies[0].push_back(done(Json{{"body", i % 3}, {"now", i}}.dump()));
  noise.learn_from_repeats("get", replies);
  EXPECT_THAT(paths(noise, R"({"body":1,"now":1})", R"({"body":2,"now":2})"), ElementsAre("/body"));
}

TEST(ApiNoise, DataOverridesWhatIsLearnt) {
  Noise noise({.data = {"/revision"}}, {});
  const std::string before = R"({"revision":1,"term":1})";
  const std::string after = R"({"revision":2,"term":2})";
  noise.learn_from_unused("other", done(before));
  noise.learn_from_unused("other", done(after));
  EXPECT_THAT(paths(noise, before, after), ElementsAre("/revision"));
}

TEST(ApiNoise, TheIdOfAnErrorDoesNotHideThatOfAnItem) {
  Noise noise({}, {});
  for (const char* id : {"request-1", "request-2"})
    noise.learn_from_unused("get", {Reply::Kind::refused, "404", {{"id", id}}});
  EXPECT_THAT(paths(noise, R"({"id":"a"})", R"({"id":"b"})"), ElementsAre("/id"));
}

TEST(ApiNoise, TheVersionOfTheStoreDoesNotHideThatOfAnItem) {
  Noise noise({}, {});
  for (const int version : {7, 9})
    noise.learn_from_unused("get", {Reply::Kind::refused, "404", {{"version", version}}});
  EXPECT_THAT(paths(noise, R"({"version":7})", R"({"version":9})"), IsEmpty());
  EXPECT_THAT(paths(noise, R"({"version":9})", R"({"version":1})"), ElementsAre("/version"));
}

TEST(ApiNoise, OneChangeOfOrderIsNotNoise) {
  Noise noise({}, {});
  std::vector<std::vector<Reply>> replies{{done("[1,2]"), done("[2,1]")}};
  noise.learn_from_repeats("get", replies);
  EXPECT_THAT(paths(noise, "[1,2]", "[2,1]"), ElementsAre(""));
  replies[0].push_back(done("[1,2]"));
  noise.learn_from_repeats("get", replies);
  EXPECT_THAT(paths(noise, "[1,2]", "[2,1]"), IsEmpty());
}

TEST(ApiNames, PatternsSelectFields) {
  for (const char* pattern : {"get", "g*", "/items", "get /items/*/age", "*/age"})
    EXPECT_TRUE(covers_field({pattern}, "get /items/*/age")) << pattern;
  for (const char* pattern : {"ge", "/item", "/age", "put /items", "*/ag"})
    EXPECT_FALSE(covers_field({pattern}, "get /items/*/age")) << pattern;
}

TEST(ApiNames, ADeepAnswerStaysText) {
  EXPECT_TRUE(json_or_text(std::string(100'000, '[') + std::string(100'000, ']')).is_string());
}

}  // namespace faultline::api::noise_test
