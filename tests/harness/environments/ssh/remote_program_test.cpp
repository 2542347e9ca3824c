// Against a real sshd on the loopback interface; skipped where there is none.
#include "harness/environments/ssh/remote_program.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/core/errors.hpp"
#include "tests/harness/environments/ssh/server_test.hpp"

namespace faultline::ssh::remote_program_test {
namespace {

using ::testing::HasSubstr;

class RemoteProgramTest : public ServerTest {
 protected:
  void start(const std::string& script) {
    connection_.emplace(loop_, clock_, server_->login());
    const auto log = [this](std::string_view line) { log_.emplace_back(line); };
    program_ = require(RemoteProgram::start(*connection_, {"sh", "-c", script}, log));
  }

  RunningProgram::End wait_for_end() {
    EXPECT_TRUE(eventually([&] { return program_->ended().has_value(); }));
    return program_->ended().value();
  }

  std::vector<std::string> log_;
  std::optional<Connection> connection_;
  std::unique_ptr<RunningProgram> program_;
};

TEST_F(RemoteProgramTest, ReadsItsInputUntilItEnds) {
  start("cat >&2; exit 3");
  EXPECT_TRUE(program_->send("1\n2\n3\n4\n5\n6\nunfinished"));
  EXPECT_TRUE(eventually([&] { return program_->has_read(); }));
  EXPECT_FALSE(program_->ended());
  program_->close_input();
  const RunningProgram::End end = wait_for_end();
  EXPECT_EQ(end.status, 3);
  EXPECT_EQ(end.last_lines, "3\n4\n5\n6\nunfinished");
  EXPECT_EQ(log_.size(), 7U);
  EXPECT_FALSE(program_->send("more"));
}

TEST_F(RemoteProgramTest, HasNotEndedBeforeAllOfItsOutputCanBeRead) {
  start("head -c 1000000 /dev/zero; printf done >&2");
  ASSERT_TRUE(eventually([&] { return !log_.empty(); }));  // its last line is logged at its end
  EXPECT_FALSE(program_->ended());
  ssize_t all = 0;
  std::array<char, 1 << 16> bytes{};
  EXPECT_TRUE(eventually([&] {
    program_->ended();
    const ssize_t size = ::read(program_->output(), bytes.data(), bytes.size());
    all += size > 0 ? size : 0;
    return size == 0;
  }));
  EXPECT_EQ(all, 1'000'000);
  EXPECT_TRUE(program_->ended());
}

TEST_F(RemoteProgramTest, ALostConnectionIsItsEnd) {
  start(R"(: >"$HERE/begun"; cat)");
  ASSERT_TRUE(appears("begun"));
  connection_.value().give_up();
  const RunningProgram::End end = wait_for_end();
  EXPECT_EQ(end.status, 255);
  EXPECT_THAT(end.last_lines, HasSubstr("lost"));
}

TEST_F(RemoteProgramTest, EndsWithItsOwner) {
  // The reader has a session of its own, so that it sees the end of its input in any case.
  start(R"(setsid -fw sh -c ': >"$HERE/begun"; cat; : >"$HERE/ended"')");
  ASSERT_TRUE(appears("begun"));
  program_.reset();
  EXPECT_TRUE(appears("ended"));
}

TEST_F(RemoteProgramTest, DoesNotStartWithoutAPipe) {
  Connection connection(loop_, clock_, server_->login());
  const NoDescriptorsLeft none;
  EXPECT_THAT(error_of(RemoteProgram::start(connection, {"true"}, {})), HasSubstr("pipe"));
}

}  // namespace
}  // namespace faultline::ssh::remote_program_test
