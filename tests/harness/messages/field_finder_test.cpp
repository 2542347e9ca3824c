#include "harness/messages/field_finder.hpp"

#include <gtest/gtest.h>

#include "harness/messages/field_names.hpp"

namespace faultline::messages::field_finder_test {
namespace {

using Role = FieldRole;
constexpr std::int64_t kNone = ProtocolMessage::kUnknown;

struct Found {
  explicit Found(const std::string& text, MappedFields mapped = {})
      : Found(Json::parse(text), false, std::move(mapped)) {}
  Found(Json its_fields, bool is_protobuf, MappedFields mapped)
      : fields(std::move(its_fields)),
        mapping{.fields = std::move(mapped)},
        finder(fields, {&mapping, is_protobuf, 1}) {}
  FieldFinder* operator->() { return &finder; }

  const Json fields;
  Mapping mapping;
  FieldFinder finder;
};

MappedField at(FieldPath path) {
  return {{std::move(path)}};
}

TEST(FieldFinder, KnowsEachSpellingOfAName) {
  for (const std::string name : {"PrevLogIndex", "prevLogIndex", "prev_log_index", "PREV-LOG-INDEX",
                                 "PrevLogEntry", "prev_idx"}) {
    EXPECT_EQ(Found("{\"" + name + "\": 7}")->number(Role::prev_log_index), 7) << name;
  }
  EXPECT_FALSE(Found(R"({"prev_log_indexes": 7})")->has(Role::prev_log_index));
}

TEST(FieldFinder, FindsNestedFieldsAndPrefersTheOuterOnes) {
  Found found(R"({"body": {"term": 9, "prev_log_id": {"index": 4, "term": 2}}, "currentTerm": 3})");
  EXPECT_EQ(found->number(Role::term), 3);
  EXPECT_EQ(found->number(Role::prev_log_index), 4);
  EXPECT_EQ(found->number(Role::prev_log_term), 2);
  EXPECT_FALSE(Found(R"({"entries": [{"term": 1}]})")->has(Role::term));
}

TEST(FieldFinder, FollowsPathsInsteadOfTheUsualNames) {
  Found found(R"({"term": 1, "epoch": 2, "args": [5, {"at": 6}], "commit": 8})",
              {{Role::term, at({"epoch"})}, {Role::commit, at({"args", "2"})}});
  EXPECT_EQ(found->number(Role::term), 2);

  EXPECT_EQ(found->number(Role::commit), kNone);
  found.mapping.kinds[MessageKind::vote].fields = {{Role::term, at({"args", "1", "at"})}};
  found->turn_to(MessageKind::vote);
  EXPECT_EQ(found->number(Role::term), 6);
}

TEST(FieldFinder, ReadsProtocolBuffersByNumber) {
  const Json fields{{"1", 3}, {"9", Json::binary({0x12, 0x02, 0x10, 0x2a})}};
  const MappedFields paths{{Role::term, at({"1"})},
                           {Role::commit, at({"8"})},
                           {Role::last_included_index, at({"9", "2", "2"})}};
  Found found(fields, true, paths);
  EXPECT_EQ(found->number(Role::term), 3);
  EXPECT_EQ(found->number(Role::last_included_index), 42);
  EXPECT_EQ(found->number(Role::commit), 0) << "a missing number is zero";
  EXPECT_EQ(Found(fields, false, paths)->number(Role::commit), kNone);
}

TEST(FieldFinder, TakesOnlyWholeNumbersOfAHarmlessSize) {
  const auto term = [](const std::string& value) {
    return Found("{\"term\": " + value + "}")->number(Role::term);
  };
  EXPECT_EQ(term(R"("12")"), 12);
  EXPECT_EQ(term("18446744073709551615"), -1);
  for (const char* const value : {"1.5", "true", "null", "[1]", R"("")", R"("1x")",
                                  "9223372036854775807", R"("99999999999999999999")"}) {
    EXPECT_EQ(term(value), kNone) << value;
  }
}

TEST(FieldFinder, ReadsABallotThatIsAPair) {
  const auto ballot = [](const std::string& value) {
    return Found("{\"ballot\": " + value + "}")->ballot(Role::ballot);
  };
  for (const char* const value :
       {"[3, 2]", R"([3, "n2"])", R"({"round": 3, "server": 2})", R"({"nodeId": 2, "round": 3})",
        R"("3.2")", R"([3, "10.99.0.2:7000"])"}) {
    EXPECT_EQ(ballot(value), ballot_of(3, 2)) << value;
  }
  EXPECT_EQ(ballot("17"), 17);
  EXPECT_EQ(ballot("[3, 2000000]"), kNone);
  EXPECT_EQ(ballot("[1, 2, 3]"), kNone);
}

TEST(FieldFinder, ReadsFlagsOfEachType) {
  const auto flag = [](const std::string& value) {
    return Found("{\"Success\": " + value + "}")->flag(Role::ok);
  };
  for (const char* const yes : {"true", "1", R"("OK")"}) EXPECT_EQ(flag(yes), true) << yes;
  for (const char* const no : {"false", "0", "null", R"("Reject")"})
    EXPECT_EQ(flag(no), false) << no;
  EXPECT_EQ(Found("{}")->flag(Role::ok), std::nullopt);
}

TEST(FieldFinder, SkipsANameWhoseValueIsOfAnotherType) {
  EXPECT_EQ(Found(R"({"leader_commit": {"term": 2, "index": 5}})")->number(Role::commit), 5);
  EXPECT_FALSE(Found(R"({"committed": true})")->has(Role::commit));
  EXPECT_EQ(Found(R"({"accepted": true, "entries": [1]})")->items(Role::accepted).size(), 1U);
}

TEST(FieldFinder, ReadsAFieldAsTheMappingSays) {
  Found found(
      R"({"next": 8, "round": 3, "id": 2, "state": "fine", "for": "10.99.0.2", "best": 3})");
  EXPECT_EQ(found->number({{{"gone"}, {"next"}}, -1}), 7);
  EXPECT_EQ(found->number({.at = {{"round"}}, .then = {"id"}}), ballot_of(3, 2));
  EXPECT_TRUE(found->flag({.at = {{"state"}}, .is = {"good", "fine"}}));
  EXPECT_FALSE(found->flag({.at = {{"state"}}, .is = {""}}));
  EXPECT_TRUE(found->flag({.at = {{"error"}}, .is = {""}}));
  EXPECT_TRUE(found->flag({.at = {{"for"}}, .is = {"{receiver}"}}));
  EXPECT_TRUE(found->flag({.at = {{"best"}}, .same_as = {"round"}}));
  EXPECT_FALSE(found->flag({.at = {{"best"}}, .same_as = {"id"}}));
  EXPECT_EQ(found->number(at({"gone"})), kNone);
  found.mapping.omits_zeros = true;
  EXPECT_EQ(found->number(at({"gone"})), 0);
}

TEST(FieldFinder, GoesIntoPayloads) {
  Found found(R"({"text": "{\"term\": 4}", "base64": "eyJhIjogWzddfQ=="})");
  EXPECT_FALSE(found->has(Role::term));
  found->open_payloads(Role::term);
  EXPECT_EQ(found->number(Role::term), 4);
  EXPECT_EQ(found->number(at({"base64", "a", "0"})), 7);
  Found colfer(Json{{"1", Json::binary({0, 3, 1, 0x81, 1, 7, 2, 'h', 'i', 0x7f})}}, true, {});
  EXPECT_EQ(colfer->number(at({"1", "1"})), 129);
  EXPECT_EQ(colfer->at({"1", "7"})->get_binary().size(), 2U);
}

TEST(FieldFinder, ADigestIgnoresTheOrderOfMapsAndEmptyFields) {
  const auto digest = [](const char* text) {
    Found found(text);
    return found->digest(&found.fields);
  };
  const std::uint64_t one = digest(R"({"key": "a", "list": [1, 2]})");
  EXPECT_EQ(digest(R"({"list": [1, 2], "old": null, "n": 0, "key": "a"})"), one);
  EXPECT_NE(digest(R"({"key": "b", "list": [1, 2]})"), one);
  EXPECT_NE(digest(R"({"key": "a", "list": [2, 1]})"), one);
  EXPECT_EQ(digest("{}"), 0U);
}

TEST(FieldFinder, TheHighestOtherNumberLeavesOutWhatARoleHasTaken) {
  Found found(R"({"term": 9, "next": 4, "from": 1})");
  EXPECT_EQ(found->number(Role::term), 9);
  EXPECT_EQ(found->highest_other_number(), 4);
}

TEST(FieldNames, EachRoleIsFoundByItsOwnName) {
  for (std::size_t i = 0; i < kFieldRoles; ++i) {
    const auto role = static_cast<Role>(i);
    EXPECT_EQ(field_role_named(name_of(role)), role);
    const bool is_list = role == Role::entries || role == Role::values || role == Role::accepted;
    Found found(Json{{name_of(role), is_list ? Json::array({5}) : Json(5)}}, false, {});
    found.mapping.is_printed = true;
    EXPECT_TRUE(found->has(role)) << name_of(role);
  }
}

TEST(FieldNames, ANameOnTheWireSuggestsAKindOfItsProtocol) {
  using enum MessageKind;
  EXPECT_EQ(kind_suggested_by("Raft.RequestVote", Protocol::raft), vote);
  EXPECT_EQ(kind_suggested_by("RequestPreVote", Protocol::raft), pre_vote);
  EXPECT_EQ(kind_suggested_by("append_entries_resp", Protocol::raft), append_reply);
  EXPECT_EQ(kind_suggested_by("/raft/install-snapshot", Protocol::raft), snapshot);
  EXPECT_EQ(kind_suggested_by("Promise", Protocol::paxos), prepare_reply);
  EXPECT_EQ(kind_suggested_by("accepted", Protocol::paxos), accept_reply);
  EXPECT_EQ(kind_suggested_by("p2a", Protocol::paxos), accept);
  EXPECT_EQ(kind_suggested_by("decide_ok", Protocol::paxos), other);
  EXPECT_EQ(kind_suggested_by("prepare", Protocol::raft), std::nullopt);
  EXPECT_EQ(kind_suggested_by("put", Protocol::raft), std::nullopt);
}

}  // namespace
}  // namespace faultline::messages::field_finder_test
