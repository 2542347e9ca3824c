// Files on their way to a real sshd on the loopback interface; skipped where there is none.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "harness/environments/linux/file_descriptor.hpp"
#include "tests/harness/environments/ssh/server_test.hpp"

namespace faultline::ssh::upload_test {
namespace {

using ::testing::HasSubstr;

class UploadTest : public ServerTest {
 protected:
  // Returns the error. Both paths are absolute, or in the directory of the server.
  std::string put(const std::string& from, const std::string& to) {
    Connection connection(loop_, clock_, server_->login());
    return error_of(
        wait_for(connection.put(server_->path(from), server_->path(to), 0750, 30 * kSecond)));
  }
};

TEST_F(UploadTest, AFileArrivesWholeAndWithItsMode) {
  std::string bytes;
  while (bytes.size() < 5'000'000) bytes += std::to_string(bytes.size()) + '\0';
  spill(server_->path("from"), bytes);
  EXPECT_EQ(put("from", "to 'it"), "");
  EXPECT_TRUE(slurp(server_->path("to 'it")) == bytes);
  EXPECT_EQ(std::filesystem::status(server_->path("to 'it")).permissions(),
            std::filesystem::perms(0750));
}

TEST_F(UploadTest, SaysWhichEndIsAtFault) {
  EXPECT_THAT(put("none", "to"), HasSubstr("none: No such file"));
  EXPECT_THAT(put("bin", "to"), HasSubstr("bin: Is a directory"));
  EXPECT_THAT(put("config", "no/folder"), HasSubstr("no such folder"));
  EXPECT_THAT(put("config", "/dev/full"), HasSubstr("may be full"));
}

TEST_F(UploadTest, AMachineWithoutSftpIsToldHowToGetIt) {
  server_.emplace(ServerOptions{"ForceCommand true"});
  EXPECT_THAT(put("config", "to"), HasSubstr("internal-sftp"));
}

// The file is a pipe, which ends when the test says so.
TEST_F(UploadTest, AFileThatWasNotClosedThereHasNotArrived) {
  const std::string pipe = server_->path("pipe");
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  Connection connection(loop_, clock_, server_->login());
  local::FileDescriptor writer(::open(pipe.c_str(), O_RDWR | O_CLOEXEC));
  std::optional<Result<int>> status;
  OrderEvents events;
  events.ended = [&](const Result<int>& how) { status = how; };
  connection.carry_out(std::make_shared<Order>(pipe, server_->path("to"), 0600, events));
  ASSERT_TRUE(appears("to"));
  server_->kill();
  writer.close();
  ASSERT_TRUE(eventually([&] { return status.has_value(); }));
  EXPECT_THAT(error_of(*status), HasSubstr("cannot be written"));
}

}  // namespace
}  // namespace faultline::ssh::upload_test
