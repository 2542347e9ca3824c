// What is taken from the answers of a service: their bodies, and the effects of writes in them.
#include <gtest/gtest.h>

#include "harness/api/answer_body.hpp"
#include "harness/api/compare/readings.hpp"

namespace faultline::api::answers_test {
namespace {

TEST(AnswerBody, LinesOfJsonBecomeAList) {
  EXPECT_EQ(body_of_answer("{\"a\": 1}\r\n\n[2]\n"), Json::parse(R"([{"a": 1}, [2]])"));
  EXPECT_EQ(body_of_answer("{\"a\": 1}\nend\n"), "{\"a\": 1}\nend\n");
  EXPECT_EQ(body_of_answer("1\n2\n"), "1\n2\n");
}

TEST(AnswerBody, NumbersKeepAllTheirDigits) {
  EXPECT_NE(body_of_answer("[100000000000000000000]"), body_of_answer("[100000000000000001000]"));
  EXPECT_NE(body_of_answer("0.12345678901234567891"), body_of_answer("0.12345678901234567892"));
  const std::string usual =
      R"([18446744073709551615, -9223372036854775808, 6.02e23, 0.30000000000000004,
          1.500000000000000000000, "\" 100000000000000000000"])";
  EXPECT_EQ(body_of_answer(usual), Json::parse(usual));
}

class EffectsOfWrites : public testing::Test {
 protected:
  static Reply done(const char* body) { return {Reply::Kind::done, "200", Json::parse(body)}; }

  void write(const char* arguments, const Reply& reply) {
    effects.see({&adding, Json::parse(arguments)}, reply);
  }
  bool are_shown_by(const char* body) {
    Effects copy = effects;  // It would remember the answer.
    return copy.are_shown_by({&listing, Json::object()}, done(body), noise);
  }

  const Call adding{.name = "add"};
  const Call listing{.name = "list", .is_read = true};
  Noise noise{{}, {}};
  Effects effects;
};

TEST_F(EffectsOfWrites, ShowAsValuesAndKeysThatWereSentOrMade) {
  write(R"({"name": "plum", "size": 7})", done(R"({"id": "x1"})"));
  EXPECT_FALSE(are_shown_by(R"(["x1"])")) << "it could be a constant";
  write("{}", done(R"({"id": "x2"})"));
  for (const char* body :
       {R"(["plum"])", R"({"plum": true})", R"([{"size": 7}])", R"(["x1"])", R"("1,plum,7")"})
    EXPECT_TRUE(are_shown_by(body)) << body;
  EXPECT_FALSE(are_shown_by(R"({"version": 7})"));
}

TEST_F(EffectsOfWrites, AreNeitherConstantsNorNoiseNorRefusedValues) {
  for (int i = 0; i < 2; ++i) write(R"({"name": "plum"})", done(R"({"status": "ok"})"));
  write(R"({"name": "pear"})", {Reply::Kind::refused, "401"});
  noise.ignore("list /trace");
  EXPECT_FALSE(are_shown_by(R"({"status": "ok", "trace": "plum", "hint": "pear"})"));
}

TEST_F(EffectsOfWrites, ShowAsAChangeOnlyIfAWriteCameInBetween) {
  effects.see({&listing, Json::object()}, done(R"({"count": 0})"));
  EXPECT_FALSE(are_shown_by(R"({"count": 1})"));
  write("{}", done("null"));
  EXPECT_FALSE(are_shown_by(R"({"count": 0})"));
  EXPECT_TRUE(are_shown_by(R"({"count": 1})"));
  effects.see_fault();
  EXPECT_FALSE(are_shown_by(R"({"count": 1})")) << "it could be a term";
}

TEST_F(EffectsOfWrites, ShowIfAWrittenNameGetsAnotherAnswerThanAnUnusedOne) {
  write(R"({"key": "k1"})", done("null"));
  effects.see_unused("list", done(R"({"found": false})"));
  const Request read{&listing, {{"key", "k1"}}};
  EXPECT_FALSE(effects.are_shown_by(read, done(R"({"found": false})"), noise));
  EXPECT_TRUE(effects.are_shown_by(read, done(R"({"found": true})"), noise));
}

}  // namespace
}  // namespace faultline::api::answers_test
