#include "targets/engine/folder/description.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <tuple>

#include "tests/scratch_directory.hpp"

namespace faultline::folder {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

Symbol operator""_f(const char* name, std::size_t size) {
  return Symbol::of({name, size});
}

const std::vector<KnownWorkload>& workloads() {
  static const std::vector<KnownWorkload> known{
      {"register", {"register", {"read"_f, "write"_f, "cas"_f}}},
      {"rw-register", {"register", {"read"_f, "write"_f}}},
      {"set", {"set", {"add"_f, "read"_f}}},
      {"unique-ids", {"ids", {"generate"_f}}}};
  return known;
}

// With server.py in the folder.
class DescriptionTest : public testing::Test {
 protected:
  DescriptionTest() { spill(folder_ / "server.py", "pass\n"); }

  Result<TargetDescription> read(const std::string& text) const {
    return read_description(text, folder_.path(), workloads());
  }
  TargetDescription good(const std::string& text) const {
    auto description = read(text);
    if (description) return std::move(*description);
    ADD_FAILURE() << text << "\n" << description.error().message;
    return {};
  }
  // The lines of what is wrong.
  std::vector<std::string> wrong(const std::string& text) const {
    const auto description = read(text);
    EXPECT_FALSE(description.has_value()) << text;
    std::vector<std::string> lines;
    std::istringstream in(description ? "" : description.error().message);
    for (std::string line; std::getline(in, line);) lines.push_back(line);
    return lines;
  }

  const ScratchDirectory folder_;
};

constexpr const char* kStart = R"("start": ["python3", "{target}/server.py"])";

std::string with_start(const std::string& more) {
  return std::string("{") + kStart + ", " + more + "}";
}
std::string with_client(const std::string& more) {
  return with_start(R"("client": ["client"], )" + more);
}

TEST_F(DescriptionTest, CommentsTrailingCommasAndAMarkAreAllowed) {
  const TargetDescription read = good(
      "\xef\xbb\xbf// a store\n{\n  \"start\": [\"server\", \"// no /* comment\", \"a,]\",], /* "
      ",\n "
      "*/\n  \"client\": [\"client\"], // the last\n}\n");
  EXPECT_EQ(read.start.size(), 3U);
  ASSERT_EQ(read.services.size(), 1U);
  EXPECT_EQ(read.services.front().workload, "register");
  EXPECT_EQ(read.services.front().ability.functions.size(), 3U);
}

TEST_F(DescriptionTest, WhatIsNoJsonIsSaidWithLineColumnAndCause) {
  for (const auto& [text, place, cause] :
       {std::tuple("{\n  \"start\": [\"a\"]\n  \"client\": [\"b\"]\n}",
                   "line 3, column 10: ", "is a comma missing before it?"),
        std::tuple("{\r\n  \"start\": [\"a\" \"b\"]\r\n}", "line 2, ",
                   "is a comma missing before it?"),
        std::tuple("{\"start\": [\"a]\n}", "line 2, ", "is a quote not closed?"),
        std::tuple("// nothing\n", "", "it is empty"),
        std::tuple("{\"start\": [\"a\"], /* open", "line 1, ", "is a comment not closed?"),
        std::tuple("{\"start\": [\"a\"", "line 1, ", "is a bracket not closed?"),
        std::tuple("{\"start\": ['a']}", "line 1, ", "\"double quotes\""),
        std::tuple("{start: [\"a\"]}", "line 1, ", "a name must be in \"double quotes\""),
        std::tuple("\xff\xfe{", "", "save it as UTF-8")}) {
    EXPECT_THAT(wrong(text), ElementsAre(AllOf(StartsWith(place), HasSubstr(cause)))) << text;
  }
}

TEST_F(DescriptionTest, WhatIsWrongHasItsLine) {
  const std::string text =
      "\xef\xbb\xbf// a store\r\n{\r\n  \"start\": [\r\n    \"a\",\r\n    7\r\n  ],\r\n"
      "  \"client\": [\"b\"],\r\n  \"ready\": {\"tcp\": 0},\r\n  \"client\": [\"c\"],\r\n}\r\n";
  EXPECT_THAT(wrong(text), ElementsAre("line 5, /start/1: expected a string",
                                       "line 7, /client: it is given twice, again in line 9",
                                       StartsWith("line 8, /ready/tcp: expected a whole number")));
}

TEST_F(DescriptionTest, AllThatIsWrongIsSaidAtOnceWithItsPlace) {
  const auto lines = wrong(R"({
    "strat": ["a"],
    "client": ["python3", "{target}/client.py", "{adress}", "{data}"],
    "ready": {"tcp": 70000},
    "leader": {"http": "https://{address}/x", "json": "leader"},
    "settings": {"reads": {"choices": []}},
    "workloads": ["regsiter", 7]
  })");
  const auto has = [&](const char* place, const char* what) {
    return std::ranges::any_of(lines, [&](const std::string& line) {
      return line.find(std::string(", ") + place) != line.npos && line.find(what) != line.npos;
    });
  };
  EXPECT_TRUE(has("/: ", "'start' is missing"));
  EXPECT_TRUE(has("/strat: ", "is it 'start'?"));
  EXPECT_TRUE(has("/client/1: ", "there is no client.py in"));
  EXPECT_TRUE(has("/client/2: ", "is it {address}?"));
  EXPECT_TRUE(has("/client/3: ", "{data} has no value here"));
  EXPECT_TRUE(has("/ready/tcp: ", "from 1 to 65535"));
  EXPECT_TRUE(has("/leader/http: ", "http://{address}:PORT"));
  EXPECT_TRUE(has("/leader/json: ", "/leader"));
  EXPECT_TRUE(has("/settings/reads/choices: ", "the default first"));
  EXPECT_TRUE(has("/workloads/0: ", "is it 'register'?"));
  EXPECT_TRUE(has("/workloads/1: ", "the name of a workload"));
  EXPECT_EQ(lines.size(), 11U) << testing::PrintToString(lines);
}

TEST_F(DescriptionTest, CommandsAreWordsThatAreFoundFromTheNodesDirectory) {
  EXPECT_THAT(wrong(R"({"start": "python3 server.py", "client": ["c"]})"),
              ElementsAre(HasSubstr(R"(["python3", "server.py"])")));
  EXPECT_THAT(wrong(R"({"start": ["python3", "server.py"], "client": ["c"]})"),
              ElementsAre(HasSubstr("write {target}/server.py")));
  EXPECT_THAT(wrong(R"({"start": ["./server.py"], "client": ["c"]})"),
              ElementsAre(HasSubstr("write {target}/server.py")));
  good(R"({"start": ["sh", "-c", "echo ${HOME} {{node}}"], "client": ["c"]})");
}

TEST_F(DescriptionTest, WhatInstallMakesNeedsNotBeThere) {
  good(R"({"install": ["{target}/server.py"], "start": ["{target}/built"], "client": ["c"]})");
  EXPECT_THAT(wrong(R"({"install": ["{target}/x"], "start": ["{target}/built"], "client": ["c"]})"),
              ElementsAre(HasSubstr("/install/0: there is no x in")));
}

TEST_F(DescriptionTest, PlaceholdersAreChecked) {
  good(with_client(R"("settings": {"reads": {"choices": ["log", "local"]}},
                      "environment": {"READS": "{set:reads}", "ALL": "{nodes:7000}"})"));
  EXPECT_THAT(wrong(with_client(R"("environment": {"A": "{set:reeds}"})")),
              ElementsAre(HasSubstr("no setting 'reeds'")));
  EXPECT_THAT(wrong(with_client(R"("environment": {"A": "{peers:http}"})")),
              ElementsAre(HasSubstr("as in {peers:7000}")));
  for (const auto& [given, meant] :
       {std::pair("{address:7000}", ": write it as {address}:7000"),
        std::pair("{node:8080}", ": write it as {nodes:8080}"),
        std::pair("{index:x}", ": write it as {index}"),
        std::pair("{addresses:80}", ": write it as {nodes:80}"),
        std::pair("{addres}", "is it {address}?"), std::pair("{addres:80}", "is it {address}:80?"),
        std::pair("{nod:80}", "is it {nodes:80}?"), std::pair("{peer:80}", "is it {peers:80}?")}) {
    EXPECT_THAT(wrong(with_client(fmt::format(R"("environment": {{"A": "{}"}})", given))),
                ElementsAre(HasSubstr(meant)))
        << given;
  }
}

TEST_F(DescriptionTest, HowManyNodesItWants) {
  EXPECT_EQ(good(with_client(R"("nodes": 3)")).nodes, 3);
  EXPECT_EQ(good(with_client(R"("about": "x")")).nodes, 0);
  EXPECT_THAT(wrong(with_client(R"("nodes": 100)")), ElementsAre(HasSubstr("from 1 to 99")));
}

TEST_F(DescriptionTest, WorkloadsHaveTheirClients) {
  const TargetDescription one = good(with_client(R"("workloads": ["set", "rw-register", "ids"])"));
  ASSERT_EQ(one.services.size(), 3U);
  EXPECT_EQ(one.clients.size(), 1U);
  EXPECT_EQ(one.services[1].ability.functions.size(), 2U);
  EXPECT_EQ(one.services[2].ability.object, "ids");
  const TargetDescription own =
      good(with_start(R"("workloads": {"set": ["a"], "register": ["b"]})"));
  ASSERT_EQ(own.clients.size(), 2U);
  EXPECT_EQ(own.services[0].workload, "set") << "the first is the default";
  EXPECT_EQ(own.services[1].client, 1U);
  EXPECT_THAT(wrong(with_client(R"("workloads": {"set": ["a"]})")),
              ElementsAre(HasSubstr("/client: ")));
  EXPECT_THAT(wrong(with_start(R"("about": "x")")), ElementsAre(HasSubstr("'client' is missing")));
}

TEST_F(DescriptionTest, AStatedWorkloadWithAMisspeltFieldIsNotTakenForAClient) {
  EXPECT_THAT(
      wrong(with_client(R"("workloads": {"theatre": {"operation": [], "check": ["true"]}})")),
      ElementsAre(HasSubstr("'operations' is missing"), HasSubstr("is it 'operations'?")));
}

std::string http(const std::string& calls, const std::string& more = "") {
  return with_start(R"("client": {"http": {)" + calls + "}}" + more);
}

TEST_F(DescriptionTest, AClientOfHttpMustKnowWhatAStatedWorkloadAsksFor) {
  const auto with_last = [](const char* last) {
    return http(R"("sold": {"url": "http://{address}:80/"})",
                fmt::format(R"(, "workloads": {{"theatre": {{"operations": [{{"f": "sold"}}],
                                "last": ["{}"], "check": ["true"]}}}})",
                            last));
  };
  EXPECT_EQ(good(with_last("sold")).stated.size(), 1U);
  EXPECT_THAT(wrong(with_last("sould")), ElementsAre(HasSubstr("no request for 'sould'")));
}

TEST_F(DescriptionTest, AClientOfHttpHasARequestForEachFunction) {
  constexpr const char* kRead = R"("read": {"url": "http://{address}:80/{key}", "nothing": 404})";
  constexpr const char* kWrite =
      R"("write": {"method": "PUT", "url": "http://{address}:80/{key}", "body": {"v": "{value}"}})";
  const std::string both = std::string(kRead) + "," + kWrite;
  const TargetDescription read = good(http(both));
  EXPECT_EQ(read.services.front().workload, "rw-register");
  const HttpCall& write = read.clients.front().http.at("write");
  EXPECT_EQ(write.url.port, 80);
  EXPECT_EQ(write.body.fill([](const Placeholder&, Quoting quoting) {
    return quoting == Quoting::json ? "3" : "?";
  }),
            R"({"v":3})");
  EXPECT_THAT(wrong(http(both, R"(, "workloads": ["register"])")),
              ElementsAre(HasSubstr("register needs 'cas'")));
  EXPECT_THAT(wrong(http(kRead)), ElementsAre(HasSubstr("/client: ")));
}

TEST_F(DescriptionTest, WhatARequestCannotBeIsRefused) {
  const auto read = [](const std::string& fields) {
    return http(R"("write": {"url": "http://{address}:80/"}, "read": {)" + fields + "}");
  };
  const std::string url = R"("url": "http://{address}:80/")";
  for (const auto& [fields, what] :
       {std::pair<std::string, const char*>{R"("url": "http://10.0.0.1:80/")", "of the node"},
        {R"("url": "http://{address}:80/{value}")", "{value} has no value here"},
        {url + R"(, "fail": {"409": "x"}, "ok": [200, 409])", "409 has a meaning already"},
        {url + R"(, "fail": {"no": "x"})", "in quotes"},
        {url + R"(, "method": "put")", "one of GET, PUT"},
        {url + R"(, "headers": {"A": "b\r\nC: d"})", "not a valid header"},
        {url + R"(, "jsn": "/a")", "is it 'json'?"}}) {
    EXPECT_THAT(wrong(read(fields)), ElementsAre(HasSubstr(what))) << fields;
  }
  EXPECT_THAT(wrong(http(R"("reed": {}, "read": {"url": "http://{address}:80/"},
                            "write": {"url": "http://{address}:80/"})")),
              ElementsAre(HasSubstr("is it 'read'?")));
}

}  // namespace
}  // namespace faultline::folder
