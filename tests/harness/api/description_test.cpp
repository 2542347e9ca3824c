#include <gmock/gmock.h>

#include "harness/api/draw/call_mix.hpp"
#include "harness/api/names.hpp"
#include "targets/engine/api/api_description.hpp"

namespace faultline::api::description_test {

Json long_form() {
  return Json::parse(
      R"({"port": 1, "pools": {"key": {"any": ["a", {"join": ["b", {"unique": true}]}]}},
    "fail": [503], "varies": ["get /age"], "headers": {"a": "b"}, "arguments": {"size": 1},
    "operations": [{"f": "get", "http": "GET /{key}", "value": {"key": {"pool": "key"}}},
      {"f": "put", "weight": 2, "http": "PUT /", "value": {"size": {"from": 1, "to": 3},
        "body": [{"list": {"base64": "x"}, "min": 1, "max": 2},
                 {"answer": "put /id", "else": 1}]}}]})");
}

Result<folder::TargetDescription> read(const Json& api) {
  return folder::read_description(Json{{"start", {"true"}}, {"api", api}}.dump(), "/", {});
}

TEST(ApiDescription, NamesEachMistakeWithItsPlace) {
  const std::vector<std::array<std::string, 3>> cases{
      {"/leave_out", R"(["putt"])",
       "/api/leave_out/0: there is no call 'putt'; did you mean 'put'?"},
      {"/leave_out", R"("GET /*")", "no call is known to only read"},
      {"/reads", R"(["*"])", "no call changes anything"},
      {"/varies", R"(["meta.node"])", "a path or a field begins with '/'"},
      {"/varies", R"(["get age"])", "a field begins with '/'"},
      {"/arguments/size", R"({"answer": "pot /id", "else": 1})", "there is no call 'pot'"},
      {"/fail", "[5030]", "/api/fail/0: expected a status"},
      {"/refused", "[503]", "listed twice"},
      {"/headers/a", R"("b\r\nHost: c")", "a value on one line"},
      {"/arguments/sise", "1", "no call has an argument 'sise'"},
      {"/operations/0/http", R"("GET http://host/")", "expected a method and a path"},
      {"/operations/0/http", R"("GET /{id}")", "'value' has no field 'id'"},
      {"/operations/0/value/key/pool", R"("keys")", "'pools' has no entry"},
      {"/operations/1/f", R"("get")", "another operation has this name"},
      {"/openapi", R"("a.json")", "exactly one of"}};
  ASSERT_TRUE(read(long_form()));
  for (const auto& [place, value, message] : cases) {
    Json api = long_form();
    api[Json::json_pointer(place)] = Json::parse(value);
    const auto description = read(api);
    ASSERT_FALSE(description) << message;
    EXPECT_THAT(description.error().message, testing::HasSubstr(message));
  }
}

TEST(ApiDescription, ADamagedOneIsRefusedOrCanBeDrawnFrom) {
  std::vector<Json::json_pointer> places;
  for_each_leaf(long_form(), [&](const Leaf& leaf, const Json&) {
    for (Json::json_pointer at(leaf.pointer); !at.empty(); at.pop_back()) places.push_back(at);
  });
  const auto odd =
      Json::parse(R"([null, true, -1, 0, 1e99, "", "{", [], {}, [[]]])").get<std::vector<Json>>();
  Rng rng(1);
  int accepted = 0;
  for (int i = 0; i < 3'000; ++i) {
    Json api = long_form();
    const Json other = rng.chance(1, 2) ? rng.pick(odd) : api[rng.pick(places)];
    api[rng.pick(places)] = other;
    const auto description = read(api);
    if (!description) continue;
    ++accepted;
    const CallMix mix(description->api, rng);
    for (int j = 0; j < 5; ++j) ASSERT_TRUE(CallOp::of(mix.draw(rng)).has_value()) << api.dump();
  }
  EXPECT_GT(accepted, 300);
}

}  // namespace faultline::api::description_test
