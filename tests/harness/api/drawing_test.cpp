#include <gmock/gmock.h>

#include "harness/api/draw/argument_names.hpp"
#include "harness/api/draw/arguments.hpp"
#include "harness/api/draw/call_mix.hpp"
#include "harness/api/draw/lifetimes.hpp"
#include "harness/core/api_driver.hpp"
#include "targets/engine/api/api_description.hpp"

namespace faultline::api::drawing_test {

TEST(ApiDrawing, AnIdAndItsTokenMostlyStayTogether) {
  TestedApi api;
  const ShapeId text = api.add({Shape::Kind::text});
  const ShapeId arguments = api.add(
      {.kind = Shape::Kind::record, .members = {{"id", text, true}, {"receipt", text, true}}});
  const Call finish{"finish", arguments, false, {"POST", "/jobs/{id}/finish"}};
  Memory memory;
  LabelledAnswers answers;
  for (const std::string name : {"a", "b", "c"}) {
    answers[name] = {{"job", {{"id", "job-" + name}}}, {"receipt", "job-" + name + "!"}};
    memory.add({"claim"}, {"claim", {}, name, "200", answers[name]});
    memory.add({"addUser"}, {"addUser", {}, "user", "200", {{"id", "user-" + name}}});
  }
  Rng rng(1);
  int fitting = 0;
  for (int i = 0; i < 1'000; ++i) {
    const auto sent = resolved(draw_arguments(api, finish, memory, rng, Optionals::some), answers);
    ASSERT_TRUE(sent.has_value()) << "it has taken the id of a user";
    fitting +=
        sent->at("id").get<std::string>() + "!" == sent->at("receipt").get<std::string>() ? 1 : 0;
  }
  EXPECT_GT(fitting, 550);
  EXPECT_LT(fitting, 900);  // Some calls must be refused.
}

TEST(ApiDrawing, ANameInThePathMostlyRecursInTheBody) {
  const auto api = folder::built_in_api(R"({"port": 1,
    "pools": {"n": {"any": ["a", "b", "c", "d"]}, "named": {"name": {"pool": "n"}}},
    "operations": [
      {"f": "put", "http": "PUT /items/{name}",
       "value": {"body": {"meta": {"pool": "named"}}, "name": {"pool": "n"}}},
      {"f": "run", "http": "PUT /{jobName}/run",
       "value": {"jobName": {"pool": "n"}, "body": {"Job": {"pool": "named"}}}},
      {"f": "add", "http": "POST /shelves/{name}/items",
       "value": {"name": {"pool": "n"}, "body": {"pool": "named"}}},
      {"f": "fix", "http": "PUT /{name}", "value": {"name": {"pool": "n"}, "body": {"name": "z"}}},
      {"f": "get", "http": "GET /"}]})");
  const auto percent_equal = [&](const char* call, const char* in_path, const char* in_body) {
    Rng rng(1);
    int equal = 0;
    for (int i = 0; i < 1'000; ++i) {
      const Json drawn = draw_arguments(*api, *api->find(call), {}, rng, Optionals::some);
      equal += drawn.at(in_path) == drawn.at("body").at(Json::json_pointer(in_body)) ? 1 : 0;
    }
    return equal / 10;
  };
  EXPECT_NEAR(percent_equal("put", "name", "/meta/name"), 81, 5);
  EXPECT_NEAR(percent_equal("run", "jobName", "/Job/name"), 81, 5);
  EXPECT_NEAR(percent_equal("add", "name", "/name"), 25, 5);
  EXPECT_EQ(percent_equal("fix", "name", "/name"), 0);
}

TEST(ApiDrawing, FixesArgumentsAndEndsInCycles) {
  const auto api = folder::built_in_api(R"({"port": 1,
    "pools": {"tree": {"left": {"pool": "tree"}, "right": {"pool": "tree"}}},
    "arguments": {"copies": 3, "put /force": null},
    "operations": [{"f": "get", "http": "GET /"}, {"f": "put", "http": "PUT /",
      "value": {"copies?": 1, "force": true, "body": {"pool": "tree"}}}]})");
  Rng rng(1);
  const Json drawn = draw_arguments(*api, api->calls[1], {}, rng, Optionals::none);
  EXPECT_EQ(drawn["copies"], 3);
  EXPECT_FALSE(drawn.contains("force"));
  EXPECT_TRUE(is_always_sent(*api, "put /copies"));
  EXPECT_TRUE(is_always_sent(*api, "put /body/left/right"));
  EXPECT_FALSE(is_always_sent(*api, "put /body/other"));
  EXPECT_LT(drawn.dump().size(), 50'000);
}

TEST(ApiDrawing, EachRunHasItsOwnSubset) {
  const auto api = folder::built_in_api(R"({"port": 1, "operations": [{"f": "get", "http": "GET /"},
    {"f": "a", "http": "PUT /"}, {"f": "b", "http": "PUT /"}, {"f": "c", "http": "PUT /"}]})");
  std::set<std::set<std::string>> subsets;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    Rng rng(seed);
    const CallMix mix(api, rng);
    std::set<std::string> names;
    for (int i = 0; i < 100; ++i) names.insert(CallOp::of(mix.draw_write(rng))->name);
    subsets.insert(names);
  }
  EXPECT_EQ(subsets.size(), 7);
}

// Returns how often each of four writes has succeeded, if "hard" does so once in five tries.
std::map<std::string, int> successes_among(int writes, std::optional<Rng> subset) {
  const auto api = folder::built_in_api(R"({"port": 1, "operations": [{"f": "get", "http": "GET /"},
    {"f": "a", "http": "PUT /"}, {"f": "b", "http": "PUT /"}, {"f": "c", "http": "PUT /"},
    {"f": "hard", "http": "PUT /"}]})");
  Rng rng(1);
  CallMix mix(api, subset);
  std::map<std::string, int> successes;
  for (int i = 0; i < writes; ++i) {
    const Op op = mix.draw_write(rng);
    const std::string name = CallOp::of(op)->name;
    const bool is_ok = name != "hard" || rng.chance(1, 5);
    mix.see(is_ok ? completion(op, OpType::ok) : completion(op, OpType::fail, kRefusedCall));
    if (is_ok) ++successes[name];
  }
  return successes;
}

TEST(ApiDrawing, ALongRunSendsAllCalls) {
  for (std::uint64_t seed = 0; seed < 20; ++seed)
    EXPECT_EQ(successes_among(300, Rng(seed)).size(), 4) << seed;
}

TEST(ApiDrawing, EasyCallsDoNotCrowdOutAHardOne) {
  EXPECT_GT(successes_among(1'000, std::nullopt)["hard"], 60);  // With equal odds it would be 50.
}

TEST(ApiDrawing, AnAvoidedArgumentIsLeftOutOfEachWriteThatMayLackIt) {
  TestedApi api = *folder::built_in_api(R"({"port": 1, "pools": {"step": {"range": {"limit?": 1}}},
    "operations": [{"f": "get", "http": "GET /"},
      {"f": "put", "http": "PUT /",
       "value": {"body": {"key": 1, "ttl?": 1, "first": {"pool": "step"}}}},
      {"f": "txn", "http": "PUT /",
       "value": {"body": {"list": {"pool": "step"}, "min": 1, "max": 2}}}]})");
  EXPECT_EQ(argument_name("txn /body/steps/*/range/limit"), "range/limit");
  EXPECT_TRUE(has_optional_argument(api, "put/ttl"));
  EXPECT_TRUE(has_optional_argument(api, "range/limit"));
  EXPECT_FALSE(has_optional_argument(api, "put/key"));
  const auto sent = [&api](const char* call) {
    Rng rng(1);
    std::string all;
    for (int i = 0; i < 50; ++i)
      all += draw_arguments(api, *api.find(call), Memory(), rng, Optionals::some).dump();
    return all;
  };
  EXPECT_THAT(sent("txn"), testing::HasSubstr("limit"));
  api.avoided_arguments = {"range/limit"};
  EXPECT_THAT(sent("txn") + sent("put"), testing::Not(testing::HasSubstr("limit")));
  EXPECT_THAT(sent("put"), testing::HasSubstr("ttl"));
}

TEST(ApiDrawing, AnAvoidedCallIsSentOnlyIfNoOtherSucceeds) {
  const auto api = folder::built_in_api(R"({"port": 1, "operations": [{"f": "get", "http": "GET /"},
    {"f": "create", "http": "PUT /"}, {"f": "update", "http": "PUT /"}]})");
  for (const int refusals : {0, 10, 100}) {
    Rng rng(1);
    CallMix mix(api, rng);
    mix.avoid(1);
    const Op update = invocation(kApiCall, CallOp{"update"}.value());
    for (int i = 0; i < refusals; ++i) mix.see(completion(update, OpType::fail, kRefusedCall));
    std::set<std::string> names;
    for (int i = 0; i < 100; ++i) names.insert(CallOp::of(mix.draw_write(rng))->name);
    EXPECT_EQ(names.contains("create"), refusals == 100) << refusals;
  }
}

TEST(ApiDrawing, ThingsOutliveTheRunOrExpireBeforeAComparison) {
  TestedApi api;
  const ShapeId unlimited = api.add({Shape::Kind::integer});
  const ShapeId brief = api.add({Shape::Kind::integer, {}, 5, 60});
  const Call put{
      "put",
      api.add({.kind = Shape::Kind::record,
               .members = {{"TTL", unlimited}, {"expiresIn", brief, true}, {"throttle", brief}}})};
  fix_lifetimes(api);
  Rng rng(1);
  EXPECT_EQ(draw_arguments(api, put, {}, rng, Optionals::none).dump(),
            R"({"TTL":10000000,"expiresIn":5})");
  EXPECT_GT(api.settle, 5 * kSecond);
}

TEST(ApiDrawing, ALifetimeMayBeNullableAndAFilterIsNone) {
  TestedApi api;
  const ShapeId null = api.add({Shape::Kind::constant, std::vector<Json>(1)});
  const ShapeId number = api.add({Shape::Kind::integer});
  const ShapeId either = api.add({.kind = Shape::Kind::choice, .parts = {null, number}});
  const Shape record{.kind = Shape::Kind::record, .members = {{"ttl", either}}};
  api.calls = {{"put", api.add(record)}, {"find", api.add(record), true}};
  fix_lifetimes(api);
  Rng rng(1);
  EXPECT_EQ(draw_arguments(api, api.calls[0], {}, rng, Optionals::none)["ttl"], 10'000'000);
  EXPECT_EQ(draw_arguments(api, api.calls[1], {}, rng, Optionals::none).dump(), "{}");
}

TEST(ApiDrawing, NeverSendsTheAddressOfAnExample) {
  TestedApi api;
  const ShapeId text =
      api.add({Shape::Kind::text, {"https://far.invalid", "me@far.invalid", "192.0.2.1", "plain"}});
  Shape record{.kind = Shape::Kind::record, .members = {{"hook", text, true}}};
  record.values.push_back(Json::parse(R"({"hook": "https://far.invalid"})"));
  const Call put{"put", api.add(record)};
  Rng rng(1);
  std::set<std::string> sent;
  for (int i = 0; i < 500; ++i)
    sent.insert(draw_arguments(api, put, {}, rng, Optionals::some)["hook"].get<std::string>());
  EXPECT_THAT(sent, testing::ElementsAre("aaa", "bbb", "ccc", "plain"));
}

TEST(ApiDrawing, OnlyPayloadsOutsideOfTheUrlGetLargeWithinTheirLimits) {
  TestedApi api;
  const ShapeId text = api.add({Shape::Kind::text});
  const ShapeId limited = api.add({.kind = Shape::Kind::text, .max = 500});
  const ShapeId arguments = api.add({.kind = Shape::Kind::record,
                                     .members = {{"key", text, true},
                                                 {"newValue", text, true},
                                                 {"data", text, true},
                                                 {"content", limited, true}}});
  const Call put{"put", arguments, false, {"PUT", "/", {{"data", "data"}}}};
  const auto longest = [&](Payloads payloads) {
    Rng rng(1);
    std::map<std::string, std::size_t> sizes;
    for (int i = 0; i < 50; ++i) {
      const Json drawn = draw_arguments(api, put, {}, rng, Optionals::some, i, payloads);
      for (const auto& [name, value] : drawn.items())
        sizes[name] = std::max(sizes[name], value.get<std::string>().size());
    }
    return std::array{sizes["key"], sizes["newValue"], sizes["data"], sizes["content"]};
  };
  EXPECT_THAT(longest(Payloads::small), testing::Each(3));
  EXPECT_THAT(longest(Payloads::large), testing::ElementsAre(3, 10'000, 3, 500));
}

TEST(ApiDrawing, ResolvesReferencesOnce) {
  const LabelledAnswers answers{{"a", {{"id", 7}, {"name", "${a/id}"}}}};
  EXPECT_EQ(resolved(Json::array({"${a/id}", "k${a/id}", "x${a/name}", "$KV"}), answers)->dump(),
            R"([7,"k7","x${a/id}","$KV"])");
  EXPECT_FALSE(resolved("${a/none}", answers).has_value());
  EXPECT_FALSE(resolved("${b/id}", answers).has_value());
}

}  // namespace faultline::api::drawing_test
