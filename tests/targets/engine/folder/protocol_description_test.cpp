#include "targets/engine/folder/protocol_description.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/messages/mapping_lines.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::folder::protocol_description_test {
namespace {

using messages::FieldRole;
using messages::MappedField;
using messages::Mapping;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

constexpr const char* kProto = "syntax = \"proto3\";\nmessage Vote { uint64 term = 1; }\n";

class ProtocolDescriptionTest : public testing::Test {
 protected:
  // Returns the mapping and what is wrong with it.
  std::pair<Mapping, std::string> read(const std::string& text) const {
    Problems problems;
    const Json document = parse_relaxed(text, problems).value();
    Mapping mapping = read_protocol(Place(document, problems), folder_.path()).mapping;
    return {std::move(mapping), problems.text()};
  }
  Mapping good(const std::string& text) const {
    auto [mapping, problems] = read(text);
    EXPECT_EQ(problems, "") << text;
    return mapping;
  }
  static std::string raft_with(const std::string& fields) {
    return R"({"name": "raft", )" + fields + "}";
  }
  std::string wrong(const std::string& fields) const { return read(raft_with(fields)).second; }

  const ScratchDirectory folder_;
};

TEST_F(ProtocolDescriptionTest, ANameIsEnough) {
  EXPECT_EQ(good(R"("Raft")").protocol, Protocol::raft);
  EXPECT_EQ(good(R"("multi-paxos")").protocol, Protocol::paxos);
  const Mapping mapping = good(R"({"name": "paxos"})");
  EXPECT_EQ(mapping.protocol, Protocol::paxos);
  EXPECT_FALSE(mapping.replies_in_order || mapping.has_other_traffic || mapping.is_printed);
  for (const char* const text : {R"("zab")", "3", "[]", "{}", R"({"name": true})"})
    EXPECT_THAT(read(text).second, HasSubstr(R"("raft" or "paxos")")) << text;
}

TEST_F(ProtocolDescriptionTest, ReadsKindsAndTheirFields) {
  const Mapping mapping = good(raft_with(R"(
      "fields": {"term": "epoch", "commit": 8},
      "messages": {"vote": {"when": ["Ask", 5], "last_log_index": "/last/0"},
                   "append": {"when": {"/head/type": 3, "live": true}}})"));
  EXPECT_THAT(mapping.fields, ElementsAre(Pair(FieldRole::term, MappedField{{{"epoch"}}}),
                                          Pair(FieldRole::commit, MappedField{{{"8"}}})));
  const Mapping::Kind& vote = mapping.kinds.at(MessageKind::vote);
  EXPECT_THAT(vote.test.names, ElementsAre("Ask", "5"));
  EXPECT_THAT(vote.fields.at(FieldRole::last_log_index).at, ElementsAre(ElementsAre("last", "0")));
  EXPECT_THAT(mapping.kinds.at(MessageKind::append).test.values,
              ElementsAre(Pair(ElementsAre("head", "type"), ElementsAre("3")),
                          Pair(ElementsAre("live"), ElementsAre("1"))));
}

TEST_F(ProtocolDescriptionTest, ReadsTheOtherSettings) {
  const Mapping mapping = good(raft_with(R"(
      "labels": {"proposal": "Forward"}, "member_entries": [1, "joint"], "skip": ["old-term"],
      "replies_in_order": true, "other_traffic": true, "printed": true, "prefix": "/raft")"));
  EXPECT_EQ(mapping.prefix, "/raft");
  ASSERT_EQ(mapping.labels.size(), 1U);
  EXPECT_EQ(mapping.labels[0].first, "proposal");
  EXPECT_THAT(mapping.labels[0].second.names, ElementsAre("Forward"));
  EXPECT_THAT(mapping.member_entries, ElementsAre("1", "joint"));
  EXPECT_THAT(mapping.skipped, ElementsAre("old-term"));
  EXPECT_TRUE(mapping.replies_in_order == true && mapping.has_other_traffic && mapping.is_printed);
}

TEST_F(ProtocolDescriptionTest, ALibraryIsAMappingToWhichKeysAdd) {
  spill(folder_ / "raft.proto", kProto);
  for (const std::string name :
       {"dragonboat", "etcd-raft", "hashicorp/raft", "openraft", "raft-rs", "Ratis"}) {
    const Mapping mapping = good('"' + name + '"');
    EXPECT_TRUE(mapping.is_library && mapping.kinds.contains(MessageKind::append)) << name;
    EXPECT_EQ(mapping.schema, nullptr) << "it goes by the numbers of the fields";
  }
  const Mapping mapping = good(R"({"name": "etcd-raft", "prefix": "", "fields": {"group": 20}})");
  EXPECT_EQ(mapping.prefix, "");
  EXPECT_TRUE(mapping.has_other_traffic);
  EXPECT_TRUE(mapping.fields.contains(FieldRole::term) &&
              mapping.fields.contains(FieldRole::group));
  EXPECT_THAT(read(R"("zab")").second, HasSubstr("or one of these libraries: dragonboat, "));
}

TEST_F(ProtocolDescriptionTest, ReadsTheLinesThatFaultlineWrites) {
  const std::string lines =
      R"("omits_zeros": true, "receipts": false, )"
      R"("fields": {"term": {"at": "/b/0", "then": "/b/1"}, )"
      R"("commit": {"at": ["a", "b"], "plus": -1}, "done": true, "group": null}, )"
      R"("messages": {"vote-reply": {"when": "R", "ok": {"at": "s", "is": ["fine", 0, null]}}, )"
      R"("append-reply": {"ok": {"at": "v", "same_as": "id"}}}, "labels": {"x": "x"})";
  EXPECT_EQ(messages::lines_text(good(raft_with(lines))), lines);
}

TEST_F(ProtocolDescriptionTest, SuggestsTheNameThatWasMeant) {
  EXPECT_THAT(wrong(R"("messages": {"apend": {}})"),
              HasSubstr("/messages/apend: there is no kind of message 'apend'; did you mean "
                        "'append'?"));
  EXPECT_THAT(wrong(R"("fields": {"prev_log_idx": 3})"),
              HasSubstr("there is no field 'prev_log_idx'; did you mean 'prev_log_index'?"));
  EXPECT_THAT(wrong(R"("skip": ["old_term"])"), HasSubstr("did you mean 'old-term'?"));
  EXPECT_THAT(wrong(R"("mesages": {})"), HasSubstr("'messages'"));
}

TEST_F(ProtocolDescriptionTest, RefusesKindsAndRulesOfTheOtherProtocol) {
  EXPECT_THAT(wrong(R"("messages": {"prepare": {}})"), HasSubstr("there are: pre-vote, "));
  EXPECT_THAT(wrong(R"("skip": ["wrong-value"])"), HasSubstr("there is no rule 'wrong-value'"));
  good(R"({"name": "paxos", "messages": {"prepare": {}}, "skip": ["wrong-value"]})");
}

TEST_F(ProtocolDescriptionTest, SaysWhereAValueIsWrongAndWhatItExpects) {
  const std::vector<std::pair<const char*, const char*>> cases{
      {R"("fields": {"term": true})", "/fields/term: expected the name or the number of a field"},
      {R"("fields": {"term": {"plus": 1}})", "/fields/term: "},
      {R"("fields": {"term": {"at": "a", "is": 1}})", "/fields/term/is: this is only for a flag"},
      {R"("fields": {"ok": {"at": "a", "equals": 1}})", "equals"},
      {R"("batch": "/")", "/batch: expected the name or the number of a field"},
      {R"("header": {"bytes": 4, "length_at": 2, "length_bytes": 4})",
       "must lie within the header"},
      {R"("fields": 3)", "/fields: expected"},
      {R"("messages": {"vote": "Ask"})", "/messages/vote: expected"},
      {R"("messages": {"vote": {"when": {}}})", "/when: expected a kind on the wire"},
      {R"("messages": {"vote": {"when": [null]}})", "/when/0: expected a kind on the wire"},
      {R"("messages": {"vote": {"when": {"a": {}}}})", "/when/a: expected a text, a number"},
      {R"("labels": {"two words": "Ask"})", "a label is one word"},
      {R"("member_entries": [])", "/member_entries: expected"},
      {R"("other_traffic": "yes")", "/other_traffic: expected"},
      {R"("printed": true, "decoder": ["x"])", "/decoder: nodes that print their messages need"}};
  for (const auto& [fields, problem] : cases) EXPECT_THAT(wrong(fields), HasSubstr(problem));
}

TEST_F(ProtocolDescriptionTest, FindsTheProtoFilesOfTheFolderButNotThoseOfLibraries) {
  for (const char* const name : {"vendor", "api"})
    std::filesystem::create_directory(folder_ / name);
  spill(folder_ / "vendor/broken.proto", "message {");
  EXPECT_EQ(good(R"("raft")").schema, nullptr);
  spill(folder_ / "api/raft.proto", kProto);
  EXPECT_NE(good(R"("raft")").schema, nullptr);
}

TEST_F(ProtocolDescriptionTest, AListOfProtoFilesGetsRoundABrokenOne) {
  spill(folder_ / "broken.proto", "message {");
  spill(folder_ / "raft.proto", kProto);
  EXPECT_THAT(read(R"("raft")").second, HasSubstr("the files are: broken.proto, raft.proto"));
  EXPECT_EQ(good(raft_with(R"("proto": [])")).schema, nullptr);
  EXPECT_NE(good(raft_with(R"("proto": "{target}/raft.proto", "proto_message": "Vote")")).schema,
            nullptr);
  EXPECT_THAT(wrong(R"("proto": "gone.proto")"), HasSubstr("gone.proto cannot be read"));
  EXPECT_THAT(wrong(R"("proto": "raft.proto", "proto_message": "Gone")"), HasSubstr("Gone"));
}

}  // namespace
}  // namespace faultline::folder::protocol_description_test
