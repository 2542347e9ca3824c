// Nodes that come up, or do not, as real processes in a local environment.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "targets/engine/folder/folder_target.hpp"
#include "tests/harness/environments/local/local_run.hpp"

namespace faultline::folder {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class StartingTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!run_.prepared()) GTEST_SKIP() << run_.prepared().error().message;
    options_.name = "store";
    options_.needs = {"register", {f::kRead}};
    options_.start_timeout = kSecond / 2;
  }

  // What is said when `start` runs a script of the shell; empty: all nodes came up.
  std::string start(const std::string& script, const std::string& ready) {
    const std::string text = R"({"client": ["client"], "ready": )" + ready +
                             R"(, "start": ["sh", "-c", ")" + script + R"("]})";
    const KnownWorkload workload{"register", options_.needs};
    auto description = read_description(text, "/", std::span(&workload, 1));
    if (!description) return description.error().message;
    options_.description = std::move(*description);
    target_ = make_folder_target(options_);
    const Result<void> started = run_.run(target_->start(run_.environment()));
    return started ? "" : started.error().message;
  }

  local::LocalRun run_{2};
  FolderOptions options_;
  std::unique_ptr<Target> target_;
};

// Says hello, listens on port 7001 within milliseconds and knows no page.
std::string server(const std::string& address) {
  return "echo hello; exec perl -MIO::Socket::INET -e '"
         "my $port = IO::Socket::INET->new(LocalAddr => shift, LocalPort => 7001, Listen => 9); "
         "<$_>, print $_ qq(HTTP/1.1 404 Not Found\\\\r\\\\nContent-Length: 0\\\\r\\\\n\\\\r\\\\n) "
         "while $_ = $port->accept' " +
         address;
}

TEST_F(StartingTest, AServerOnAnotherPortIsToldWithWhatWasAsked) {
  options_.start_timeout = 2 * kSecond;
  EXPECT_THAT(start(server("0.0.0.0"), R"({"http": "http://{address}:7000/status"})"),
              AllOf(testing::ContainsRegex("store: n1 is not up after [2-4] s: http"),  // measured
                    HasSubstr(" s: http://10.99.0.1:7000/status: "
                              "Connection refused; it listens on port 7001; its log ends:"),
                    HasSubstr("hello")));
}

// That does not change: nobody waits for it.
TEST_F(StartingTest, AServerThatOnlyItsNodeReachesIsToldWhereToListen) {
  options_.start_timeout = 3600 * kSecond;  // longer than this test may take
  options_.news_interval = kSecond;
  const std::string told = start(server("127.0.0.1"), R"({"tcp": 7001})");
  EXPECT_THAT(told,
              HasSubstr("10.99.0.1:7001: Connection refused; it listens on 127.0.0.1:7001, where "
                        "other nodes and clients cannot reach it: it must listen on {address}, "
                        "here 10.99.0.1, or "
                        "on 0.0.0.0; its log"));
}

TEST_F(StartingTest, SoIsAPortThatIsClosed) {
  EXPECT_THAT(start("sleep 99", R"({"tcp": 7000})"),
              HasSubstr("10.99.0.1:7000: Connection refused; it listens on no port"));
}

TEST_F(StartingTest, AStatusOtherThan200IsToldWithItsText) {
  options_.start_timeout = 2 * kSecond;
  EXPECT_THAT(start(server("0.0.0.0"), R"({"http": "http://{address}:7001/nowhere"})"),
              HasSubstr("http://10.99.0.1:7001/nowhere: answered with status 404: "));
}

TEST_F(StartingTest, ACommandIsToldWithItsLastWords) {
  EXPECT_THAT(start("sleep 99", R"({"run": ["sh", "-c", "echo no quorum >&2; exit 3"]})"),
              HasSubstr("exit 3: exited with status 3: no quorum"));
}

TEST_F(StartingTest, AProgramThatEndsIsNotWaitedFor) {
  options_.start_timeout = 3600 * kSecond;  // longer than this test may take
  EXPECT_THAT(start("echo to the background; sleep 1", R"({"tcp": 7000})"),
              AllOf(HasSubstr("exited with status 0 as soon as it was started, but must stay in "
                              "the foreground"),
                    HasSubstr("to the background")));
}

}  // namespace
}  // namespace faultline::folder
