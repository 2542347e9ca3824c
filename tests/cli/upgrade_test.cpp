// --versions, the nemesis upgrade, --keep-data and --data, as a user runs them.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>

#include "tests/cli/program.hpp"

namespace faultline::upgrade_tests {
namespace {

using nlohmann::json;
using testing::HasSubstr;
using testing::Not;

int lines_with(const std::string& text, const std::string& part) {
  int count = 0;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (line.find(part) != std::string::npos) ++count;
  }
  return count;
}

TEST(RaftUpgrade, ThePlantedMistakeIsFoundReplayedAndShrunkToOneUpgrade) {
  const Program program;
  const Ended found = program.run("test --bug swapped-fields --test-count 50");
  ASSERT_EQ(found.code, 1) << found.out << found.err;
  const Ended replayed = program.run("replay --from-schedule");
  EXPECT_EQ(replayed.code, 1) << replayed.out << replayed.err;
  EXPECT_THAT(replayed.out, HasSubstr("the same history byte for byte"));
  const Ended shrunk = program.run("shrink --output least.jsonl");
  ASSERT_EQ(shrunk.code, 1) << shrunk.out << shrunk.err;
  const std::string least = slurp(program.path("least.jsonl"));
  EXPECT_EQ(lines_with(least, R"("invoke","upgrade")"), 1) << least;
  EXPECT_EQ(lines_with(least, R"("invoke","downgrade")"), 0) << least;
  EXPECT_EQ(program.run("test --schedule least.jsonl").code, 1);
}

TEST(RaftUpgrade, NeitherVersionAloneShowsTheMistakesNorDoBothWithoutThem) {
  const Program program;
  for (const char* options :
       {"--bug swapped-fields,ack-names-next --versions 1",
        "--bug swapped-fields,ack-names-next --versions 2", "--versions 1,2"}) {
    const Ended ended = program.run(fmt::format("test {} --test-count 4 --time-limit 10", options));
    EXPECT_EQ(ended.code, 0) << options << ": " << ended.out << ended.err;
  }
  EXPECT_GT(lines_with(slurp(program.latest("history.jsonl")), R"("info","upgrade")"), 0);
}

TEST(RaftUpgrade, OptionsThatDoNotFitAreRefused) {
  const Program program;
  const std::pair<const char*, const char*> cases[] = {
      {"--versions 1,3", "raft has the versions 1 and 2"},
      {"--versions 1,2 --nemesis kill", "without upgrade, no node would get version 2"},
      {"--versions 1 --nemesis upgrade", "it needs two versions"},
      {"--target paxos --versions 1,2", "paxos has only one"},
      {"--keep-data", "this option is for real systems"},
      {"--data nowhere", "the directory of a run"}};
  for (const auto& [options, message] : cases) {
    const Ended ended = program.run(fmt::format("test {}", options));
    EXPECT_EQ(ended.code, 254) << options;
    EXPECT_THAT(ended.err, HasSubstr(message));
  }
}

TEST(RaftUpgrade, ARunThatEndsWithAMixedClusterSaysSo) {
  const Program program;
  std::string schedule = R"({"faultline":"schedule","nodes":3,"versions":["1","2"],)"
                         R"("nemeses":["upgrade"]})"
                         "\n[0,0,\"invoke\",\"read\",0]\n";
  const auto after = [&](const char* function, const char* node, int version) {
    schedule += fmt::format(R"([1000000000,"nemesis","invoke","{}",null,["{}","{}"]])"
                            "\n",
                            function, node, version);
    program.write("steps.jsonl", schedule);
    return program.run("test --schedule steps.jsonl").out;
  };
  EXPECT_THAT(after("upgrade", "n3", 2), HasSubstr("mixed cluster: of 3 nodes, only n3 had"));
  EXPECT_THAT(after("downgrade", "n3", 1), Not(HasSubstr("mixed")));
  EXPECT_THAT(after("upgrade", "n2", 2), HasSubstr("only n2 had version 2"));
  EXPECT_THAT(after("upgrade", "n1", 2), HasSubstr("only n1, n2 had version 2"));
  EXPECT_THAT(after("upgrade", "n3", 2), Not(HasSubstr("mixed")));
}

// The programs only say their numbers. The second is too new, so the refusal names both.
TEST(EtcdUpgrade, AFolderComesBeforeTheNumberOfTheInstalledEtcd) {
  const Program program;
  const auto add_etcd = [&](const std::string& folder, const std::string& number) {
    std::filesystem::create_directory(program.path(folder));
    program.write(folder + "/etcd", "#!/bin/sh\necho etcd Version: " + number + "\n");
    std::filesystem::permissions(program.path(folder + "/etcd"), std::filesystem::perms::owner_all);
  };
  const auto refusal = [&] {
    return program.shell(R"(PATH=$PWD/bin:$PATH "$P" test --target etcd --versions 3.4,next)").err;
  };
  add_etcd("bin", "3.4.23");
  add_etcd("next", "3.9.0");
  EXPECT_THAT(refusal(), HasSubstr("from 3.4.23 to 3.9.0"));
  add_etcd("3.4", "3.4.37");
  EXPECT_THAT(refusal(), HasSubstr("from 3.4.37 to 3.9.0"));
}

// A store on one node with a file for each key. It never syncs, so an upgrade that came with a
// power failure would lose data. {} stands for the prefix of the files.
constexpr const char* kStore = R"(#!/bin/sh
exec python3 -IS -c '
import os, socket
server = socket.create_server(("", 7000))
while True:
    with server.accept()[0] as client:
        words = client.recv(4096).decode().split()
        if not words:
            continue
        key, _, value = words[1][1:].partition("/")
        path, status, body = "{}" + key, 200, ""
        old = open(path).read() if os.path.exists(path) else None
        expected, is_cas, value = value.rpartition("-")
        if is_cas and expected != old:
            status = 409
        elif value:
            with open("new", "w") as file:
                file.write(value)
            os.rename("new", path)
        elif old is None:
            status = 404
        else:
            body = old
        head = "HTTP/1.1 %d x\r\nConnection: close\r\nContent-Length: %d\r\n\r\n"
        client.sendall((head % (status, len(body)) + body).encode())
'
)";

struct FolderUpgrade : testing::Test {
  Program program;

  void SetUp() override {
    add_version("1.0", fmt::format(fmt::runtime(kStore), "key-"));
    add_version("1.1", fmt::format(fmt::runtime(kStore), "key-"));
    add_version("forgets", fmt::format(fmt::runtime(kStore), "other-"));
    program.write("kv/target.json", R"({
      "nodes": 1,
      "start": ["kv-server"],
      "ready": {"tcp": 7000},
      "client": {"http": {
        "read": {"url": "http://{address}:7000/{key}", "nothing": 404},
        "write": {"url": "http://{address}:7000/{key}/{value}"},
        "cas": {"url": "http://{address}:7000/{key}/{old}-{new}", "fail": {"409": "mismatch"}}}},
      "versions": {
        "1.0": {"folder": "1.0"},
        "1.1": {"folder": "1.1"},
        "built": {"prepare": ["cp", "{target}/1.1/bin/kv-server", "{version}"]},
        "unbuilt": {"prepare": ["sh", "-c", "echo no compiler; exit 3"]}},
      "upgrade": {"skip": false}})");
  }
  void add_version(const std::string& name, const std::string& script) const {
    const std::string path = "kv/" + name + "/bin/kv-server";
    std::filesystem::create_directories(program.path(path).parent_path());
    program.write(path, script);
    std::filesystem::permissions(program.path(path), std::filesystem::perms::owner_all);
  }
  void change_target(const std::string& before, const std::string& after) const {
    std::string text = slurp(program.path("kv/target.json"));
    program.write("kv/target.json", text.replace(text.find(before), before.size(), after));
  }
  Ended test(const std::string& options) const {
    return program.shell(
        "XDG_CACHE_HOME=$PWD/cache exec \"$P\" test --target kv --time-limit 3 --rate 20 "
        "--ops-per-key 10 " +
        options);
  }
};

TEST_F(FolderUpgrade, VersionsThatCannotBeRunAreRefusedBeforeTheRun) {
  std::filesystem::create_directory(program.path("empty"));
  program.write("wrong.deb", "no package");
  const std::pair<const char*, const char*> cases[] = {
      {"1.0,2.0", "or one of the names: installed, 1.0, 1.1, built, unbuilt"},
      {"1.1,1.0", "does not allow going back"},
      {"1.0,built", "does not allow skipping a version"},
      {"built,unbuilt", "version unbuilt: sh exited with status 3\nno compiler"},
      {"1.0,empty", "has no program kv-server"},
      {"1.0,wrong.deb", "version wrong: "},
      {"1.0,kv/1.0", "two versions have this name"},
      {"1.0,n2=kv/1.1", "must not be that of a node"}};
  for (const auto& [versions, message] : cases) {
    const Ended ended = test(fmt::format("--versions {}", versions));
    EXPECT_EQ(ended.code, 254) << versions;
    EXPECT_THAT(ended.err, HasSubstr(message));
  }
  EXPECT_FALSE(std::filesystem::exists(program.path("results")));
}

TEST_F(FolderUpgrade, AStartThatNamesOneProgramForAllVersionsIsRefused) {
  change_target(R"("start": ["kv-server"],)",
                R"("start": ["/usr/bin/kv-server"], "version": ["kv-server", "--version"],)");
  const Ended ended = test("--versions 1.0,1.1");
  EXPECT_EQ(ended.code, 254);
  EXPECT_THAT(ended.err, HasSubstr("since 'start' names /usr/bin/kv-server; write kv-server"));
}

struct VirtualUpgrade : FolderUpgrade {
  void SetUp() override {
    if (!program.has_environment("virtual")) GTEST_SKIP() << program.diagnosis();
    FolderUpgrade::SetUp();
  }
  Ended upgrade(const std::string& versions) const {
    return test("--env virtual --nemesis upgrade --versions " + versions);
  }
  Ended run_one(const std::string& options) const {
    return test("--env virtual --nemesis none --versions " + options);
  }
};

TEST_F(VirtualUpgrade, ANodeKeepsWhatItWroteThroughAFolderACommandAndAPackage) {
  const Ended packed = program.shell(R"(mkdir -m 755 pack pack/DEBIAN && cp -r kv/1.1/bin pack &&
    printf 'Package: kv\nVersion: 2\nArchitecture: all\n' >pack/DEBIAN/control &&
    dpkg-deb --build pack kv.deb)");
  if (packed.code != 0) GTEST_SKIP() << packed.err;
  const Ended ended = upgrade("1.1,built,2.0=kv.deb --nemesis-interval 0.2");
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::string history = slurp(program.latest("history.jsonl"));
  EXPECT_THAT(history, HasSubstr(R"("info","upgrade",null,["n1","built")"));
  EXPECT_THAT(history, HasSubstr(R"("info","upgrade",null,["n1","2.0")"));
  EXPECT_THAT(history, Not(HasSubstr("lost-writes")));
  EXPECT_THAT(slurp(program.latest("n1.log")), HasSubstr("/cache/faultline/packages/"));
}

TEST_F(VirtualUpgrade, AVersionThatLosesTheOldDataIsInvalidWhateverPathTheTargetSets) {
  const std::string old = program.path("kv/1.0/bin");
  change_target(R"("nodes": 1,)",
                R"("nodes": 1, "environment": {"PATH": ")" + old + R"(:/usr/bin:/bin"},)");
  const Ended ended = upgrade("1.0,kv/forgets");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\nINVALID: key "));
}

TEST_F(VirtualUpgrade, ARunThatDidNotReachTheLastVersionIsUnknown) {
  const Ended ended =
      upgrade("1.0,1.1,a=kv/1.1,b=kv/1.1,c=kv/1.1,d=kv/1.1,e=kv/1.1,f=kv/1.1 --nemesis-interval 1");
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("no node got the last version"));
}

TEST_F(VirtualUpgrade, ANodeThatDoesNotComeUpIsTheReason) {
  add_version("exits", "#!/bin/sh\necho cannot read these files; exit 7\n");
  add_version("hangs", "#!/bin/sh\nexec sleep 1000\n");
  const Ended exits = upgrade("1.0,kv/exits --recovery-bound 1");
  EXPECT_EQ(exits.code, 1) << exits.out << exits.err;
  EXPECT_THAT(line_after(exits.out, "INVALID:"),
              HasSubstr("n1 does not come up with version exits: it exited with status 7"));
  const Ended hangs = upgrade("1.0,kv/hangs --recovery-bound 1");
  EXPECT_EQ(hangs.code, 1) << hangs.out << hangs.err;
  EXPECT_THAT(line_after(hangs.out, "INVALID:"),
              HasSubstr("n1 does not come up with version hangs: after 60 s: "));
}

TEST_F(VirtualUpgrade, KeptDataAreCheckedThroughSeveralRuns) {
  const Ended first = run_one("1.0 --keep-data");
  ASSERT_EQ(first.code, 0) << first.out << first.err;
  const Ended second = run_one("1.1 --data results/latest --keep-data --seed 2");
  ASSERT_EQ(second.code, 0) << second.out << second.err;
  const std::string kept = std::filesystem::canonical(program.latest("")).string();
  const Ended third = run_one("1.1 --seed 3 --data " + kept);
  ASSERT_EQ(third.code, 0) << third.out << third.err;
  EXPECT_THAT(run_one("1.1 --data results/latest").err, HasSubstr("that run kept no data"));
  EXPECT_THAT(run_one("1.1 --nodes 2 --data " + kept).err, HasSubstr("that run had --nodes 1"));

  const Ended lost = run_one("kv/forgets --data " + kept);
  EXPECT_EQ(lost.code, 1) << lost.out << lost.err;
  EXPECT_THAT(lost.out, HasSubstr("\nINVALID: the data of the earlier run: key "));
  std::filesystem::remove_all(kept);
  EXPECT_EQ(program.run("analyze").code, 1);
}

TEST_F(VirtualUpgrade, ARunReplaysFromAnotherDirectory) {
  ASSERT_EQ(upgrade("kv/1.1/../1.0,new=kv/1.1").code, 0);
  // The second replay is that of a run with a schedule, whose file has the paths, too.
  for (const char* before : {"true", R"("$P" replay --from-schedule)"}) {
    const Ended ended = program.shell(fmt::format(
        R"({} >/dev/null && mkdir -p other && cd other && "$P" replay ../results/latest)", before));
    EXPECT_THAT(ended.out, HasSubstr("the same history byte for byte")) << ended.err;
  }
}

TEST_F(VirtualUpgrade, KeptListsOfTransactionsAreCheckedThroughSeveralRuns) {
  if (program.shell("command -v etcd").code != 0) GTEST_SKIP() << "etcd is not installed";
  const auto run = [&](const std::string& options) {
    return program.run(
        "test --target etcd --env virtual --workload append --nemesis none --nodes 1 --rate 30 "
        "--time-limit 1 " +
        options);
  };
  EXPECT_THAT(run("--keep-data --consistency serializable").err, HasSubstr("allows stale reads"));
  ASSERT_EQ(run("--keep-data").code, 0);
  const Ended second = run("--data results/latest --keep-data --seed 2");
  ASSERT_EQ(second.code, 0) << second.out << second.err;
  const std::string kept = std::filesystem::canonical(program.latest("")).string();
  const Ended third = run("--seed 3 --data " + kept);
  EXPECT_EQ(third.code, 0) << third.out << third.err;
  ASSERT_EQ(program.shell("tar -czf " + kept + "/data/n1.tar.gz -T /dev/null").code, 0);
  EXPECT_THAT(run("--data " + kept).out, HasSubstr("INVALID: the data of the earlier run"));
}

TEST_F(FolderUpgrade, ItWorksInRealTime) {
  const Ended ended = test("--versions 1.0,kv/forgets --nemesis upgrade --json");
  if (lacks_local(ended)) GTEST_SKIP() << ended.err;
  EXPECT_THAT(slurp(program.latest("n1.log")), HasSubstr("/kv/forgets)\n")) << ended.err;
  EXPECT_EQ(json::parse(slurp(program.latest("test.json")))["versions"],
            json::array({"1.0", "kv/forgets"}));
}

}  // namespace
}  // namespace faultline::upgrade_tests
