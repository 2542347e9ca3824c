// The environment ssh during a run: programs, their faults, and machines that restart or vanish.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <functional>
#include <string>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/environments/ssh/remote_words.hpp"
#include "tests/harness/environments/ssh/environment_test.hpp"

namespace faultline::ssh::ssh_faults_test {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

class SshFaultsTest : public EnvironmentTest {
 protected:
  void run(const std::function<Task<>()>& main) {
    ASSERT_EQ(prepare(), "");
    environment().run(main());
  }

  void launch(const char* script) { EXPECT_TRUE(launching().launch(0, {"sh", "-c", script})); }

  Task<> until_exists(const char* name) {
    return until([this, name] { return fs::exists(n1().path(name)); });
  }

  // Returns why the environment is lost, or "".
  std::string loss() {
    try {
      launching().death(0);
      return "";
    } catch (const EnvironmentLost& lost) {
      return lost.what();
    }
  }

  // Runs a script beside a node, or among the clients; output_ is its output or the error then.
  Task<> run_beside(NodeId host, std::string script, const char* log = "") {
    ProgramStart start;
    start.host = host;
    start.argv = argv_of("sh", "-c", script);
    start.log = log;
    start.label = "label";
    const Result<Finished> ended = co_await run_command(*environment().powers().programs,
                                                        environment().clock(), start, 30 * kSecond);
    output_ = ended ? ended->output : ended.error().message;
  }

  // The next beat has this answer, as if from node.sh.
  void answer_once(const std::string& script) {
    n1().before("beat", "rm \"$HERE/before-beat\"; " + script + "; exit");
  }

  std::string output_;
};

TEST_F(SshFaultsTest, EachFaultReachesTheNodeOnce) {
  for (const char* verb : {"start", "kill", "pause", "resume"}) {
    n1().before(verb, R"(printf '%s ' "$2" >>"$HERE/verbs")");
  }
  run([&]() -> Task<> {
    EXPECT_FALSE(processes().start(0)) << "nothing was launched";
    launch("sleep 99");
    EXPECT_FALSE(processes().start(0));
    EXPECT_FALSE(processes().resume(0));
    EXPECT_TRUE(processes().pause(0));
    EXPECT_FALSE(processes().pause(0));
    EXPECT_TRUE(processes().resume(0));
    EXPECT_TRUE(processes().kill(0));
    EXPECT_FALSE(processes().kill(0));
    EXPECT_FALSE(processes().pause(0));
    EXPECT_TRUE(processes().start(0));
    co_await settle();
    EXPECT_EQ(unsettled_, "");
    EXPECT_EQ(slurp(n1().path("verbs")), "start pause resume kill start ");
  });
}

TEST_F(SshFaultsTest, AResumeThatFailedCanBeAskedForAgain) {
  n1().before("resume", "echo not now; exit 1");
  run([&]() -> Task<> {
    launch("sleep 99");
    EXPECT_TRUE(processes().pause(0));
    EXPECT_TRUE(processes().resume(0));
    co_await settle();
    EXPECT_EQ(unsettled_, "n1: not now");
    EXPECT_TRUE(processes().resume(0));
    co_await settle();
  });
}

TEST_F(SshFaultsTest, AProgramThatIsMissingOrExitsIsDead) {
  run([&]() -> Task<> {
    EXPECT_TRUE(launching().launch(0, argv_of("no-such-program")));
    co_await settle();
    EXPECT_THAT(unsettled_, HasSubstr("no program no-such-program"));
    EXPECT_THAT(launching().death(0), HasSubstr("did not start"));
    launch("sleep 0.6; exit 3");  // it outlives a beat
    co_await until([&] { return !launching().death(0).empty(); });
    EXPECT_EQ(launching().death(0), "exited with status 3");
  });
}

TEST_F(SshFaultsTest, ProgramsRunOnTheirHostAndShareALog) {
  fs::create_directory(run_ / "taken.log");
  run([&]() -> Task<> {
    co_await run_beside(kClients, "pwd");
    EXPECT_EQ(output_, launching().directory(kClients) + "\n");
    co_await run_beside(0, "pwd; echo one >&2", "shared.log");
    EXPECT_EQ(output_, launching().directory(0) + "\n");
    co_await run_beside(0, "echo two >&2", "shared.log");
    EXPECT_EQ(slurp(run_ / "shared.log"), "label: one\nlabel: two\n");
    co_await run_beside(0, "true", "taken.log");
    EXPECT_THAT(output_, HasSubstr("taken.log"));
  });
}

TEST_F(SshFaultsTest, AFolderIsBroughtOnceAndProgramsAreToldOfTheCopy) {
  const std::string files = run_ / "files";
  fs::create_directory(files);
  spill(files + "/note", "brought");
  run([&]() -> Task<> {
    EXPECT_TRUE(launching().bring(argv_of(files, files)));
    co_await settle();
    EXPECT_EQ(unsettled_, "");
    EXPECT_FALSE(fs::exists(folder() / "files1"));
    fs::remove_all(files);
    co_await run_beside(0, "echo " + files + "2; cat " + files + "/note");
    EXPECT_EQ(output_, files + "2\nbrought");
    EXPECT_EQ(loss(), "");
  });
}

TEST_F(SshFaultsTest, SaysWhyAFolderCannotBeBrought) {
  n1().before("unpack", "echo no tar; exit 1");
  run([&]() -> Task<> {
    EXPECT_TRUE(launching().bring(argv_of(n1().path("bin"))));
    co_await settle();
    EXPECT_EQ(unsettled_, "n1: no tar");
    fs::create_directory(folder() / "files1.tar");
    EXPECT_TRUE(launching().bring(argv_of(n1().path("pam"))));
    co_await settle();
    EXPECT_THAT(unsettled_, HasSubstr("cannot be written"));
    EXPECT_TRUE(launching().bring(argv_of(run_ / "none")));
    co_await settle();
    EXPECT_THAT(unsettled_, HasSubstr("cannot be packed"));
    EXPECT_THAT(loss(), HasSubstr("cannot be packed"));
  });
}

TEST_F(SshFaultsTest, AMachineThatRestartsLosesItsNodeAndGetsItsPartitionBack) {
  add_machine();
  run([&]() -> Task<> {
    launch("sleep 99");
    environment().powers().network->cut(Grudge(1, std::pair(1, 0)));
    co_await settle();
    EXPECT_TRUE(fs::remove(n1().path("rules")));
    answer_once("echo gone");
    co_await until([&] { return slurp(n1().path("rules")).find("drop") != std::string::npos; });
    EXPECT_THAT(launching().death(0), HasSubstr("machine restarted"));
  });
}

TEST_F(SshFaultsTest, AMachineThatWasOutOfReachGetsTheCutsThatItMissed) {
  add_machine();
  n1().before("beat", "echo away; exit 1");
  run([&]() -> Task<> {
    co_await until_noted("out of reach");
    environment().powers().network->cut(Grudge(1, std::pair(1, 0)));
    co_await settle();
    EXPECT_EQ(unsettled_, "n1 is out of reach: away");
    fs::remove(n1().path("before-beat"));
    co_await until([&] { return slurp(n1().path("rules")).find("drop") != std::string::npos; });
    co_await settle();
    EXPECT_EQ(unsettled_, "");
  });
}

TEST_F(SshFaultsTest, AMachineThatIsOutOfReachInTheEndIsLeftToItsWatchdog) {
  n1().before("beat", "echo away; exit 1");
  testing::internal::CaptureStderr();
  run([&] { return until_noted("out of reach"); });
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("cleaned up (away)"));
}

TEST_F(SshFaultsTest, AConnectionThatKeepsSilentIsReplaced) {
  answer_once("sleep 99");
  run([&] { return until_noted("in reach again"); });
  EXPECT_GE(n1().count_in_log("Accepted"), 2);
}

TEST_F(SshFaultsTest, AMachineThatCannotBeginAgainIsNoted) {
  answer_once(R"(echo 'echo no setsid; exit 1' >"$HERE/before-begin"; echo gone)");
  run([&] { return until_noted("ready again: no setsid"); });
}

TEST_F(SshFaultsTest, AMachineMayRestartWhileOthersStillBegin) {
  const std::string beats = n1().path("beats");
  answer_once(R"(echo ': >"$HERE/beats"' >"$HERE/before-beat"; echo gone)");
  add_machine().before("begin", "until [ -e " + beats + " ]; do sleep 0.01; done");
  EXPECT_EQ(prepare(), "");
  EXPECT_TRUE(is_noted("started anew"));
}

// The answer comes while the machine is being cleaned.
TEST_F(SshFaultsTest, AMachineIsNotBegunAgainAfterTheEnd) {
  answer_once(R"(: >"$HERE/beats"; until [ -e "$HERE/over" ]; do sleep 0.01; done; echo gone)");
  run([&]() -> Task<> {
    co_await until_exists("beats");
    spill(n1().path("over"), "");
  });
  EXPECT_FALSE(is_noted("started anew"));
  EXPECT_TRUE(is_clean());
}

TEST_F(SshFaultsTest, WithoutItsGuardianTheRunIsLostAndLeavesNoFolderOfClients) {
  std::string clients;
  run([&]() -> Task<> {
    clients = launching().directory(kClients);
    const auto guardian = local::run_program(
        argv_of("pgrep", "-P", std::to_string(::getpid()), "-f", "[g]uardian --channel"));
    ::kill(std::stoi(require(guardian).output), SIGKILL);
    co_await until([&] { return !loss().empty(); });
  });
  environment_.reset();
  EXPECT_FALSE(fs::exists(clients));
}

}  // namespace
}  // namespace faultline::ssh::ssh_faults_test
