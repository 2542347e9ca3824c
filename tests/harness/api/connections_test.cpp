// Logins, cookies and pages, against services that are functions.
#include "harness/api/connections.hpp"

#include <gmock/gmock.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>

#include "harness/api/names.hpp"
#include "tests/harness/api/described_api.hpp"

namespace faultline::api::connections_test {

struct Sent {
  NodeId node;
  std::string call;
  Json arguments;
  std::map<std::string, std::string> headers;
};
using Service = std::function<Reply(Sent)>;

struct ServingTransport final : Transport {
  ServingTransport(const Service& its_service, NodeId its_node)
      : service(its_service), node(its_node) {}
  void set_headers(const Headers& given) override { headers = given; }
  Task<Reply> send(const Call& call, const Json& arguments, Duration /*timeout*/) override {
    Sent sent{node, call.name, arguments, {}};
    sent.headers.insert(headers.begin(), headers.end());
    co_return service(sent);
  }
  const Service& service;
  NodeId node;
  Headers headers;
};

Reply done(Json body, Headers headers = {}) {
  return {Reply::Kind::done, "200", std::move(body), {}, std::move(headers)};
}

class ApiConnections : public testing::Test {
 protected:
  void describe(const std::string& yaml, const char* more = "{}") {
    cluster_secrets() = {};
    api = described(yaml, more);
    connections.emplace(*api, [this](NodeId node, int /*count*/) {
      return std::make_unique<ServingTransport>(service, node);
    });
  }

  Reply read(NodeId node = 0, const char* call = "list", const Json& arguments = Json::object()) {
    Reply reply;
    asio::io_context loop;
    asio::co_spawn(
        loop, connections->read_to_end(node, *api->find(call), arguments, kSecond),
        [&reply](const std::exception_ptr& /*thrown*/, Reply one) { reply = std::move(one); });
    loop.run();
    return reply;
  }

  // Each node keeps its own sessions, and a read shows the token that it has got.
  void serve_sessions(const std::function<std::string(Sent)>& token_of) {
    service = [this, token_of](const Sent& sent) -> Reply {
      if (sent.call != "login") {
        if (sessions[sent.node] != token_of(sent) || sent.call == "admin")
          return {Reply::Kind::refused, "401"};
        return done({{"token", sessions[sent.node]}});
      }
      if (sent.arguments.at("password") != password) return {Reply::Kind::refused, "401", "no"};
      const std::string token = sessions[sent.node] = "a-long-session-" + std::to_string(++logins);
      return done({{"token_type", "bearer"},
                   {"user", "somebody-with-a-longer-name"},
                   {"access_token", token}},
                  {{"set-cookie", "sid=" + token + "; Path=/"}, {"x-token", token}});
    };
  }

  std::shared_ptr<const TestedApi> api;
  Service service;
  std::optional<Connections> connections;
  std::map<NodeId, std::string> sessions{{0, "none"}, {1, "none"}};
  std::string password = "sesame";
  int logins = 0;
};

constexpr const char* kWithLogin = R"(paths:
  /login: {post: {operationId: login, security: [],
                  parameters: [{name: password, in: query, required: true, example: sesame}]}}
  /items: {get: {operationId: list}, post: {operationId: add}}
  /admin: {get: {operationId: admin}}
security: [{s: []}]
components: {securitySchemes: {s: )";

std::string with_scheme(const std::string& scheme = "{type: http, scheme: bearer}") {
  return kWithLogin + scheme + "}}";
}

std::string bearer_token(Sent sent) {
  const std::string header = sent.headers["Authorization"];
  return header.starts_with("Bearer ") ? header.substr(7) : "";
}

TEST_F(ApiConnections, LogsInAgainWhenATokenIsLostOrBelongsToAnotherNode) {
  describe(with_scheme());
  serve_sessions(bearer_token);
  EXPECT_EQ(read(0).body.dump(), R"({"token":"{secret:token}"})");
  EXPECT_EQ(read(1).body.dump(), R"({"token":"{secret:token}"})");
  EXPECT_EQ(read(0).status, "200");
  EXPECT_EQ(read(1).status, "200");
  EXPECT_EQ(logins, 2);
  sessions[0] = "lost";
  EXPECT_EQ(read(0).status, "200");
  EXPECT_EQ(logins, 3);
  EXPECT_EQ(cluster_secrets().names.size(), 3);
}

TEST_F(ApiConnections, ACallThatNoTokenHelpsIsRefusedWithoutFurtherLogins) {
  describe(with_scheme());
  serve_sessions(bearer_token);
  for (int i = 0; i < 3; ++i) EXPECT_EQ(read(0, "admin").kind, Reply::Kind::unserved);
  for (int i = 0; i < 5; ++i) EXPECT_EQ(read(0, "admin").kind, Reply::Kind::refused);
  EXPECT_EQ(logins, 3);
}

TEST_F(ApiConnections, ALoginThatIsRefusedIsNoAnswerOfTheCall) {
  describe(with_scheme(), R"({"login": "login"})");
  serve_sessions(bearer_token);
  EXPECT_EQ(read().status, "200");
  password = sessions[0] = "changed";
  const Reply reply = read();
  EXPECT_EQ(reply.kind, Reply::Kind::unserved);
  EXPECT_EQ(reply.status + " " + reply.body.get<std::string>(), "login-refused 401 no");
  EXPECT_EQ(api->find("login"), nullptr);
}

TEST_F(ApiConnections, ATokenGoesWhereItsSchemeOrTheUserSays) {
  const auto works = [this](const char* scheme, const char* more, std::string (*token_of)(Sent)) {
    describe(with_scheme(scheme), more);
    serve_sessions(token_of);
    return read().status == "200";
  };
  EXPECT_TRUE(works("{type: apiKey, in: header, name: Key}", "{}",
                    [](Sent sent) { return sent.headers["Key"]; }));
  EXPECT_TRUE(works("{type: apiKey, in: query, name: k}", "{}",
                    [](Sent sent) { return bare_text(sent.arguments["k"]); }));
  EXPECT_TRUE(works("{type: apiKey, in: cookie, name: sid}", "{}",
                    [](Sent sent) { return sent.headers["Cookie"].substr(4); }));
  EXPECT_TRUE(works("{type: oauth2}", R"({"headers": {"Own": "t {secret:t}"},
    "login": {"call": "POST /login", "with": {"password": "sesame"},
    "take": {"t": {"header": "X-Token"}}}})",
                    [](Sent sent) { return sent.headers["Own"].substr(2); }));
  EXPECT_FALSE(works("{type: oauth2}", R"({"login": false})", bearer_token));
  EXPECT_FALSE(works("{type: oauth2}", R"({"leave_out": "login"})", bearer_token));
}

TEST_F(ApiConnections, MistakesInALoginAreNamed) {
  for (const auto& [more, said] :
       {std::pair(R"({"login": "logn"})", "did you mean 'login'?"),
        std::pair(R"({"login": {"call": "login", "with": {"pass": 1}}})", "has no such argument"),
        std::pair(R"({"login": {"call": "login", "expired": [500]}})", "such as 401"),
        std::pair(R"({"login": 5})", "a call's name"),
        std::pair(R"({"headers": {"a": "{secret:b}"}})", "takes a secret 'b'")}) {
    EXPECT_THAT([text = more] { described(with_scheme(), text); },
                testing::ThrowsMessage<std::runtime_error>(testing::HasSubstr(said)));
  }
}

constexpr const char* kWithPages = R"(paths: {/items: {post: {}, get: {operationId: list,
  parameters: [{name: page_token, in: query}, {name: offset, in: query}]}}})";

TEST_F(ApiConnections, ReadsAllPagesAndLeavesOutTheirCursors) {
  using Next = std::function<void(Reply&, int)>;
  const auto items_with = [this](const char* argument, const Next& next, const char* more = "{}") {
    describe(kWithPages, more);
    service = [&](const Sent& sent) {
      const int page = std::stoi(bare_text(sent.arguments.value(argument, Json(0))));
      Reply reply = done({{"items", {2 * page, 2 * page + 1}}});
      if (page < 2) next(reply, page + 1);
      return reply;
    };
    return read().body.dump();
  };
  const std::string all = R"({"items":[0,1,2,3,4,5]})";
  const auto in_field = [](const char* name, const std::string& prefix = "") -> Next {
    return [=](Reply& reply, int page) { reply.body[name] = prefix + std::to_string(page); };
  };
  EXPECT_EQ(items_with("page_token", in_field("nextPageToken")), all);
  EXPECT_EQ(items_with("offset", in_field("next_offset")), all);
  EXPECT_EQ(items_with("p", in_field("next", "http://elsewhere/items?a=%26&p=")), all);
  EXPECT_EQ(items_with("after", in_field("last"),
                       R"({"pages": {"list": {"argument": "after", "next": "/last"}}})"),
            all);
  const Next in_header = [](Reply& reply, int page) {
    reply.headers = {{"link", R"(</items?p=0>; rel="prev", </items?p=)" + std::to_string(page) +
                                  R"(>; rel="next")"}};
  };
  EXPECT_EQ(items_with("p", in_header), all);
  EXPECT_EQ(items_with("p", in_header, R"({"pages": {"list": false}})"), R"({"items":[0,1]})");
}

TEST_F(ApiConnections, AListingEndsAtItsLimitOrWhereItsCursorFails) {
  describe(kWithPages);
  int count = 0;
  service = [&count](const Sent& /*sent*/) {
    return done({{"items", {++count}}, {"cursor", std::to_string(count)}});
  };
  EXPECT_EQ(read().body["items"].size(), 100);
  service = [](const Sent& /*sent*/) { return done({{"items", {1}}, {"cursor", "same"}}); };
  EXPECT_EQ(read().body.dump(), R"({"items":[1]})");
  service = [](const Sent& sent) {
    return sent.arguments.empty() ? done({{"items", {1}}, {"cursor", "a"}})
                                  : Reply{Reply::Kind::unserved, "refused"};
  };
  EXPECT_FALSE(read().is_answer());
}

TEST_F(ApiConnections, JoinsMapsAndGoesOnAfterEmptyPagesUntilAFeedBlocks) {
  describe(kWithPages);
  service = [](const Sent& sent) {
    const int page = sent.arguments.value("page_token", 0);
    if (page == 4) return Reply{Reply::Kind::silent, "timeout"};
    Json notes = Json::object();
    if (page % 3 == 0) notes[std::to_string(page)] = "text";
    return done({{"notes", notes}, {"cursor_count", 7}, {"next_cursor", page + 1}});
  };
  EXPECT_EQ(read().body.dump(), R"({"notes":{"0":"text","3":"text"},"cursor_count":7})");
}

TEST_F(ApiConnections, APageThatTimesOutOnceIsNotTheEnd) {
  describe(kWithPages);
  int asked = 0;
  service = [&asked](const Sent& sent) {
    if (sent.arguments.empty()) return done({{"items", {1}}, {"cursor", "a"}});
    return ++asked == 1 ? Reply{Reply::Kind::silent, "timeout"} : done({{"items", {2}}});
  };
  EXPECT_EQ(read().body.dump(), R"({"items":[1,2]})");
}

TEST_F(ApiConnections, ARedirectToTheLoginIsNoSuccessAndARefusedLoginShowsNoSecret) {
  describe(with_scheme(), R"({"login": "login"})");
  cluster_secrets().set("root", "root-secret");
  service = [this](const Sent& sent) -> Reply {
    if (sent.call != "login") return {Reply::Kind::done, "303", {}, {}, {{"location", "/login?a"}}};
    if (++logins > 1) return {Reply::Kind::refused, "422", "root-secret, root-secret"};
    return done({{"token", "a-long-session"}});
  };
  EXPECT_EQ(read().status, "401");
  EXPECT_EQ(read().body, "422 {secret:root}, {secret:root}");
}

}  // namespace faultline::api::connections_test
