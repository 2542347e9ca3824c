// Lets the mix call small services, and looks at what it has learnt from their answers.
#include <gmock/gmock.h>

#include "harness/api/draw/call_mix.hpp"
#include "harness/api/draw/lifetimes.hpp"
#include "harness/api/draw/pattern_texts.hpp"
#include "harness/core/api_driver.hpp"
#include "tests/harness/api/described_api.hpp"

namespace faultline::api::learning_test {

using Service = std::function<Reply(const std::string& call, const Json& arguments)>;

Reply done(Json body = Json::object()) {
  return {Reply::Kind::done, "200", std::move(body)};
}
Reply refusal(const char* status = "404", const char* why = "") {
  return {Reply::Kind::refused, status, why};
}

// Returns for each call how many of a hundred have succeeded, in the second half of a run.
std::map<std::string, int> percent_accepted(const std::shared_ptr<const TestedApi>& api,
                                            const Service& service) {
  constexpr int kCalls = 600;
  CallMix mix(api, std::nullopt);
  LabelledAnswers answers;
  Rng rng(1);
  std::map<std::string, Tries> tries;
  for (int i = 0; i < kCalls; ++i) {
    const Call& call = api->calls[rng.below(api->calls.size())];
    const Op op = mix.draw(call, rng);
    mix.see(op);
    CallOp sent = *CallOp::of(op);
    sent.arguments = resolved(sent.arguments, answers).value();
    const Reply reply = service(call.name, sent.arguments);
    const CallOp answered{sent.name,    sent.arguments, sent.label,
                          reply.status, reply.body,     passed_headers(call, reply)};
    const bool is_done = reply.kind == Reply::Kind::done;
    if (is_done) add_answer(answered, answers);
    Op end = is_done ? completion(op, OpType::ok) : completion(op, OpType::fail, kRefusedCall);
    end.value = answered.value();
    mix.see(end);
    if (i >= kCalls / 2)
      tries[call.name] = {tries[call.name].sent + 1, tries[call.name].accepted + (is_done ? 1 : 0)};
  }
  std::map<std::string, int> percent;
  for (const auto& [name, one] : tries)
    percent[name] = static_cast<int>(100 * one.accepted / one.sent);
  return percent;
}

// It has two kinds of things. `get` takes only the first kind, as the argument `ref`.
struct TwoKinds {
  Reply operator()(const std::string& call, const Json& arguments) {
    const std::string made = call + "-" + std::to_string(++count);
    if (call == "other") return done({{"id", made}});
    if (call == "add") return answer(*things.insert(made).first);
    const std::string wanted = arguments.value("ref", "");
    if (call == "drop") things.erase(wanted);
    return call == "drop" || things.contains(wanted) ? done() : refusal();
  }

  std::function<Reply(const std::string&)> answer = [](const std::string& made) {
    return done({{"handle", made}, {"receipt", "r" + made}});
  };
  std::set<std::string> things = {};
  int count = 0;
};

TEST(ApiLearning, FindsAnIdWhateverItIsCalled) {
  const auto api = described(R"(paths:
  /add: {post: {operationId: add}}
  /other: {post: {operationId: other}}
  /get: {get: {operationId: get, parameters: [{name: ref, in: query, required: true}]}})");
  EXPECT_GT(percent_accepted(api, TwoKinds())["get"], 70);
}

TEST(ApiLearning, IdsThatADeletionHasAcceptedDoNotCrowdOutRealOnes) {
  const auto api = described(R"(paths:
  /things: {post: {operationId: add}}
  /other: {post: {operationId: other}}
  /things/by/{ref}: {get: {operationId: get}, delete: {operationId: drop}})");
  EXPECT_GT(percent_accepted(api, TwoKinds())["get"], 60);
}

TEST(ApiLearning, TakesIdsFromALocation) {
  const auto api = described(R"(paths:
  /add: {post: {operationId: add}}
  /other: {post: {operationId: other}}
  /jobs/{ref}: {get: {operationId: get}})");
  TwoKinds service{[](const std::string& made) {
    return Reply{
        Reply::Kind::done, "202", {{"state", "queued"}}, {}, {{"location", "/jobs/" + made + "/"}}};
  }};
  EXPECT_GT(percent_accepted(api, service)["get"], 70);
}

TEST(ApiLearning, ALinkOrASchemaIsFollowedAtOnce) {
  const auto first_id = [](const std::string& responses) {
    const auto api =
        described("paths:\n  /a: {post: {operationId: add, responses: {200: " + responses + R"(}}}
  /b: {get: {operationId: get, parameters: [{name: source_note_id, in: query, required: true}]}}
Note: {type: object})");
    Memory memory;
    memory.add(*api->find("add"), {"add", {}, "a", "200", {{"id", "1st"}, {"alias", "2nd"}}});
    memory.add({"other"}, {"other", {}, "b", "200", {{"id", "3rd"}}});
    std::map<Json, int> counts;
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
      Rng rng(seed);
      ++counts[draw_arguments(*api, *api->find("get"), memory, rng, Optionals::none).front()];
    }
    const auto most =
        std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; });
    return most->second > 70 ? most->first : Json();
  };
  EXPECT_EQ(first_id("{}"), nullptr);
  EXPECT_EQ(first_id("{content: {application/json: {schema: {$ref: '#/Note'}}}}"), "${a/id}");
  EXPECT_EQ(first_id("{links: {l: {operationId: get, parameters: {query.source_note_id: "
                     "'$response.body#/alias'}}}}"),
            "${a/alias}");
}

TEST(ApiLearning, IfMatchGetsTheTagOfItsThing) {
  const auto api = described(R"(paths:
  /docs: {post: {operationId: add}}
  /docs/{id}:
    get: {operationId: get}
    put: {operationId: put, parameters: [{name: If-Match, in: header}]})");
  int count = 0;
  const Service service = [&count](const std::string& call, const Json& arguments) {
    const std::string id =
        call == "add" ? "doc-" + std::to_string(++count) : arguments.value("id", "");
    if (!id.starts_with("doc-")) return refusal();
    if (call == "put" && arguments.value("If-Match", "") != '"' + id + '"') return refusal("412");
    return Reply{Reply::Kind::done, "200", {{"id", id}}, {}, {{"etag", '"' + id + '"'}}};
  };
  EXPECT_GT(percent_accepted(api, service)["put"], 45);
}

TEST(ApiLearning, FindsOutWhatADescriptionLeavesUnsaid) {
  const auto api =
      described(R"(paths: {/a: {get: {operationId: get}, post: {operationId: add, requestBody: {
  content: {application/json: {schema: {required: [code], properties: {
    code: {type: string}, amount: {type: integer}, unit: {type: string, description: 'As in "kg".'},
    spoiler: {type: string}, a: {type: string}, b: {type: string}}}}}}}}})");
  const Service service = [](const std::string& call, const Json& arguments) {
    const Json body = arguments.value("body", Json::object());
    if (call == "get") return done();
    if (body.value("code", "").size() != 2) return refusal("400", "code must have two letters");
    if (body.value("amount", 0) <= 0) return refusal("400", "amount must be positive");
    if (body.value("unit", "") != "kg") return refusal("400", "unknown unit");
    return body.contains("spoiler") ? refusal("400") : done();
  };
  EXPECT_GT(percent_accepted(api, service)["add"], 40);
}

TEST(ApiLearning, ALifetimeIsSpeltInOtherWaysOrLeftOut) {
  const auto accepted_with = [](const std::string& schema, const Json& wanted) {
    const auto api =
        described(R"(paths: {/a: {get: {operationId: get}, put: {operationId: put, parameters:
      [{name: ttl, in: query, schema: )" +
                  schema + "}]}}}");
    const int percent = percent_accepted(api, [&](const std::string& call, const Json& arguments) {
      return call == "get" || arguments.value("ttl", Json()) == wanted ? done() : refusal("400");
    })["put"];
    const Json sent = wanted.is_null() ? Json::object() : Json{{"ttl", wanted}};
    return std::pair(percent, may_expire(*api, *api->find("put"), sent));
  };
  EXPECT_EQ(accepted_with("{type: string, format: duration, example: 48h}", "48h"),
            std::pair(100, false));
  EXPECT_EQ(accepted_with("{type: string, format: duration, example: 5s}", "1h"),
            std::pair(100, false));
  EXPECT_EQ(accepted_with("{type: integer}", 10'000'000), std::pair(100, false));
  EXPECT_EQ(accepted_with("{type: integer, example: 600}", 600), std::pair(100, true));
  EXPECT_EQ(accepted_with("{type: integer, example: 4}", 4).first, 0);
  EXPECT_EQ(accepted_with("{type: integer}", nullptr), std::pair(100, true));
}

TEST(ApiLearning, TheYearOfACardIsNoReasonToWait) {
  const auto api = described(R"(paths: {/a: {get: {}, put: {operationId: put, parameters: [
    {name: expiry_year, in: query, schema: {type: integer, minimum: 2025, maximum: 2040}}]}}})");
  Rng rng(1);
  EXPECT_EQ(draw_arguments(*api, *api->find("put"), {}, rng, Optionals::none)["expiry_year"], 2040);
  EXPECT_EQ(api->settle, kSecond);
}

TEST(ApiLearning, ADeclaredValueIsDrawnOnlyAsDeclared) {
  const auto api = folder::built_in_api(R"({"port": 1, "operations": [{"f": "get", "http": "GET /"},
    {"f": "book", "http": "PUT /", "value": {"seat": {"join": ["7-", {"from": 1, "to": 3}]}}},
    {"f": "rate", "http": "PUT /", "value": {"stars": {"from": 1, "to": 3},
                                            "text": "Dear ${name}"}},
    {"f": "wide", "http": "PUT /", "value": {"stars": {"from": 1, "to": 900}, "seat": "8"}}]})");
  std::set<std::string> sent;
  const Service service = [&sent](const std::string& call, const Json& arguments) {
    if (call == "book" || call == "rate") sent.insert(arguments.dump());
    return done({{"stars", "77"}});
  };
  percent_accepted(api, service);
  EXPECT_EQ(sent.size(), 6);
  EXPECT_THAT(sent, testing::Contains(R"({"stars":2,"text":"Dear ${name}"})"));
  CallMix mix(api, std::nullopt);
  Rng rng(1);
  mix.see(invocation(kApiCall, CallOp{"wide", {{"stars", 800}, {"seat", "8"}}}.value()));
  for (int i = 0; i < 200; ++i) {
    const CallOp rival = *CallOp::of(mix.draw_at(0, rng));
    if (rival.name == "wide") continue;
    ASSERT_THAT(sent, testing::Contains(resolved(rival.arguments, {})->dump()));
  }
}

TEST(ApiPatterns, GivesFourTextsThatMatch) {
  const std::vector<std::pair<const char*, const char*>> cases{
      {"^[a-z][a-z0-9-]{3,30}$", "[a-z][a-z0-9-]{3,30}"},
      {R"(^(?:VET|DOC)-\d{6}$)", "(VET|DOC)-[0-9]{6}"},
      {R"(^\+?[1-9]\d{7,14}$)", R"(\+?[1-9][0-9]{7,14})"},
      {R"(^#[0-9A-F]{2}(?<rest>[^\W_a-z]{4})$)", "#[0-9A-F]{2}[0-9A-Z]{4}"},
      {R"(^\p{Lu}[\u0061-\u007a]+\b$)", "[A-Z][a-z]+"},
      {R"(^(?=.*\d)(?=.*[A-Z]).{8,}$)", ".*([0-9].*[A-Z]|[A-Z].*[0-9]).*"}};
  for (const auto& [pattern, expected] : cases) {
    EXPECT_THAT(texts_matching(pattern, 0, 40, {"aaa"}),
                testing::AllOf(testing::SizeIs(4), testing::Each(testing::MatchesRegex(expected))))
        << pattern;
  }
  EXPECT_THAT(texts_matching("^[a-z]+$", 20, 21, {}),
              testing::Each(testing::SizeIs(testing::Ge(20))));
  EXPECT_EQ(texts_matching("a", 0, 9, {"x", "aaa"}).at(0), "aaa");
}

TEST(ApiPatterns, NoPatternTakesLongOrThrows) {
  for (const std::string& pattern :
       {std::string("(a{999}){999}{999}"), std::string("^(a*)*(?=b)$"), std::string(1'500, '('),
        std::string("((((){999}){999}){999}){999}x^"), std::string("[")}) {
    EXPECT_THAT(texts_matching(pattern, 0, 40, {std::string(40, 'a')}), testing::IsEmpty());
  }
  const std::string_view parts = R"(ab1()[]{},|*+?^$.\\:=!<>-dpu2)";
  Rng rng(1);
  for (int i = 0; i < 2'000; ++i) {
    std::string pattern;
    for (std::int64_t left = rng.between(1, 14); left > 0; --left)
      pattern += parts[rng.below(parts.size())];
    EXPECT_THAT(texts_matching(pattern, 2, 9, {}),
                testing::Each(testing::SizeIs(testing::AllOf(testing::Ge(2), testing::Le(9)))));
  }
}

}  // namespace faultline::api::learning_test
