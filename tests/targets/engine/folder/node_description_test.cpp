// The mistakes in roles, files, lists and time limits, and the answers of a client to questions.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "harness/recordings/stored_target.hpp"
#include "targets/engine/folder/description.hpp"
#include "targets/engine/folder/question_clients.hpp"
#include "targets/engine/folder/roles.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::folder {
namespace {

class NodeDescriptionTest : public testing::Test {
 protected:
  static std::string file_with(const std::string& fields) {
    return R"({"start": ["node"], "client": ["client"], )" + fields + "}";
  }

  Result<TargetDescription> read_with(const std::string& fields) const {
    const KnownWorkload workload{"register", {"register", {Symbol::of("read")}}};
    return read_description(file_with(fields), folder_.path(), std::span(&workload, 1));
  }

  const ScratchDirectory folder_;
};

TEST_F(NodeDescriptionTest, BracesMayStandInDescriptionsAndAroundOtherWords) {
  EXPECT_TRUE(read_with(R"("about": "it uses {node}", "ready": {"log": "state {up}"})"));
}

TEST_F(NodeDescriptionTest, EachMistakeIsNamed) {
  spill(folder_ / "typo.conf", "listen {adress}");
  spill(folder_ / "wide.conf", std::string("a\0b\0", 4));
  spill(folder_ / "huge.conf", std::string(60'001, '#'));
  const std::vector<std::pair<const char*, const char*>> mistakes{
      {R"("files": {"a": "{target}/typo.conf"})", "/files/a: {adress} has no value here; is it"},
      {R"("files": {"a": "{target}/wide.conf"})", "save it as UTF-8"},
      {R"("files": {"a": "{target}/huge.conf"})", "at most 60000 bytes"},
      {R"("files": {"a": "{target}/none.conf"})", "there is no readable file none.conf"},
      {R"("files": {"../a": "typo.conf"})", "a file within the node's directory"},
      {R"("files": {"/etc/a": "typo.conf"})", "a file within the node's directory"},
      {R"("files": {"{target}/a": "typo.conf"})", "its template goes after the colon"},
      {R"("setup": ["x", "{list:peers}"])", "there is no list 'peers'"},
      {R"("setup": [["x"], ["y", "{first:db}"]])", "/setup/1/1: there is no role 'db'"},
      {R"("lists": {"a": {"each": "{list:a}"}})", "{list:a} has no value here"},
      {R"("lists": {"a": {"each": ["-j"]}}, "setup": ["x", "-{list:a}"])", "a whole argument"},
      {R"("lists": {"a": {"each": ["-j"]}}, "setup": ["{list:a}"])", "a whole argument"},
      {R"("roles": {"a": {"clients": false}})", "at least one role that has clients"},
      {R"("roles": {})", "at least one role that has clients"},
      {R"("roles": {"a": {}, "b": {}})", "only one role may leave out 'nodes'"},
      {R"("roles": {"a": {"nodes": 2}}, "nodes": 3)", "the roles need 2 nodes"},
      {R"("roles": {"a": {"nodes": 3}, "b": {}}, "nodes": 3)", "need more than 3 nodes"},
      {R"("timeouts": {"answer": 0})", "/timeouts/answer: expected seconds"},
      {R"("sync": "{set:s}", "settings": {"s": {"choices": ["true", "on"]}})", "a choice is 'on'"},
      {R"("settings": {"s": {"choices": {"a": 1}}})", "the text that it stands for"},
      {R"("leader": {"run": ["x"], "json": "/{address}"})", "{address} is not filled in"},
      {R"("ready": {"log": "{node} is up"})", "/ready/log: {node} is not filled in"},
      {R"("failures": {"log": ["lost {set:a}"]})", "/failures/log/0: {set:a} is not filled in"},
      {R"("environment": {"{node}_ID": "{index}"})", "{node} is not filled in"},
      {R"("settings": {"s": {"choices": {"a": "{data}/x"}}})", "{data} is not filled in"},
      {R"("survives": ["shutdowns if s=a"])", "'s=a': expected NAME=CHOICE"},
      {R"("survives": ["kills if s=a"])", "cannot depend on a setting"},
      {R"("leader": {"client": true, "run": ["x"]})", "'client' excludes 'run' and 'http'"}};
  for (const auto& [fields, message] : mistakes) {
    const auto read = read_with(fields);
    EXPECT_THAT(read ? "" : read.error().message, testing::HasSubstr(message)) << fields;
  }
}

TEST_F(NodeDescriptionTest, ACommandMayNameAFileThatHasTheNameOfItsTemplate) {
  spill(folder_ / "db.conf", "listen {address}");
  EXPECT_THAT(read_with(R"("setup": ["load", "db.conf"])").error().message,
              testing::HasSubstr("write {target}/db.conf"));
  EXPECT_TRUE(read_with(R"("setup": ["load", "./db.conf"], "files": {"db.conf": "db.conf"})"));
  EXPECT_TRUE(read_with(
      R"("setup": ["load", "db.conf"], "roles": {"a": {"files": {"db.conf": "db.conf"}}})"));
}

// A stored run is read without its folder, by another reader.
TEST_F(NodeDescriptionTest, AStoredRunHasItsClientsWhereTheRunHadThem) {
  const std::vector<std::pair<const char*, int>> clusters{
      {R"("nodes": 3)", 7},
      {R"("roles": {"a": {"nodes": 3, "clients": false}, "b": {"nodes": 1}})", 4},
      {R"("roles": {"a": {"clients": false}, "b": {"nodes": 1}, "c": {"nodes": 2}})", 3},
      {R"("roles": {"a": {"nodes": 1, "clients": false}, "b": {}, "c": {"nodes": 2}})", 6}};
  for (const auto& [fields, expected] : clusters) {
    const auto read = read_with(fields);
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(layout_of(*read, Settings(), 7).nodes_with_clients, expected) << fields;
    EXPECT_EQ(nodes_with_clients_in(file_with(fields), 7), expected) << fields;
  }
}

TEST(AnswerToAQuestion, OnlyAnOkWithAValueCounts) {
  const auto said = [](const char* function, const char* line) {
    const Result<std::string> value = value_of_answer(function, line);
    return value ? *value : "error: " + value.error().message;
  };
  EXPECT_EQ(said("contents", R"({"type":"ok","value":{"b":1.5}})"), R"({"b":1.5})");
  EXPECT_EQ(said("ready", R"({"type":"ok"})"), "null");
  EXPECT_EQ(said("ready", R"({"type":"fail","error":"bare"})"), "error: the client says 'bare'");
  for (const char* line : {R"({"type":"ok","vaule":1})", R"({"type":"info"})", "[]", "{}",
                           R"({"type":"ok","f":"leader","value":1})"}) {
    EXPECT_THAT(said("contents", line), testing::StartsWith("error: ")) << line;
  }
  EXPECT_THAT(said("ready", R"({"type":"ok","value":false})"), testing::StartsWith("error: "));
}

}  // namespace
}  // namespace faultline::folder
