// faultline test --env ssh, against machines of its own: network namespaces, each with an sshd
// (fleet.sh). Skipped where those cannot be made.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "tests/cli/program.hpp"
#include "tests/paths.hpp"

namespace faultline {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

const std::string kFleet = source_root() + "/tests/harness/environments/ssh/fleet.sh";

class SshTest : public ::testing::Test {
 protected:
  void SetUp() override {
    const Ended probe = program_.shell(
        "PATH=$PATH:/usr/sbin && command -v sshd && command -v nft && command -v ip && "
        "unshare --net --mount --pid --fork true");
    if (probe.code != 0) {
      GTEST_SKIP() << "needs root, openssh-server, iproute2 and nftables: " << probe.err;
    }
  }

  // A script of bash on a network with that many machines; $T is the program with what it needs to
  // reach them, $ON 3 runs a command on the third.
  Ended on_fleet(int machines, const std::string& script) const {
    program_.write("script", R"sh(
T="$P test --nodes-file $FLEET/nodes --ssh-key $FLEET/id --ssh-known-hosts $FLEET/known"
# schedule FILE MORE: runs the events in FILE on all machines, with MORE members in the plan.
schedule() {
  { printf '{"faultline":"schedule","environment":"ssh","machines":["%s"],"nodes":%s,' \
      "$(paste -sd , "$FLEET/nodes" | sed 's/,/","/g')" "$(wc -l <"$FLEET/nodes")"
    echo '"ssh-key":"'$FLEET/id'","ssh-known-hosts":"'$FLEET/known'",'"$2}"; cat "$1"; } >all.jsonl
  exec $P test --schedule all.jsonl
}
on() { m=$1; shift; ssh -i "$FLEET/id" -o UserKnownHostsFile="$FLEET/known" root@10.98.0.$m "$@"; }
)sh" + script);
    return program_.shell(fmt::format("export P; {} {} bash ./script", kFleet, machines));
  }

  // Writes the target ./store: one node that runs this script, and clients that are always right.
  void write_store(const std::string& script) const {
    std::filesystem::create_directory(program_.path("store"));
    program_.write("store/node.sh", script);
    program_.write("store/client.py",
                   slurp(source_root() + "/tests/failing_calls/store/client.py"));
    program_.write("store/target.json", R"({
      "nodes": 1, "start": ["sh", "{target}/node.sh"], "ready": {"log": "up"},
      "client": ["python3", "{target}/client.py"], "workloads": ["rw-register"]})");
  }

  const Program program_;
};

TEST_F(SshTest, ARaftWithABugIsCaughtAndNothingStays) {
  const Ended ended = on_fleet(3, R"(
for m in 1 2 3; do on $m 'nft add table inet own; nft list ruleset; ls -A /var/tmp' >before-$m; done
$T --target raft --bug ack-before-commit --nemesis partition,kill --nemesis-interval 0.5 \
  --time-limit 20 --test-count 6
code=$?
for m in 1 2 3; do
  on $m 'nft list ruleset; ls -A /var/tmp' | diff before-$m - && on $m '! pgrep -f "[f]aultline_"'
done || exit 99
exit $code)");
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("INVALID"));
}

TEST_F(SshTest, MachinesUndoEverythingWhenTheControllerIsKilled) {
  const Ended ended = on_fleet(2, R"(
$T --target raft --time-limit 60 --nemesis partition --nemesis-interval 0.3 >/dev/null &
faultline=$!
until on 1 nft list ruleset | grep -q drop; do sleep 0.1; done
kill -9 $faultline
left() { for m in 1 2; do on $m 'nft list ruleset; ls -A /var/tmp; pgrep -f "[f]aultline_"'; done; }
sleep 14  # the watchdogs wait for 15 s
SECONDS=0
while left | grep -q . && [ $SECONDS -lt 20 ]; do sleep 0.5; done
left
$P analyze results/latest >/dev/null
echo "analyzed: $?")");
  EXPECT_THAT(ended.out, testing::MatchesRegex("analyzed: [012]\n")) << ended.err;
}

// A machine that restarts forgets its packet rules.
TEST_F(SshTest, APartitionComesBackWhenAMachineRestarts) {
  const Ended ended = on_fleet(2, R"(
cat >events <<END
[100000000,"nemesis","invoke","start-partition",null,["both","n1>n2 n2>n1"]]
[100000000000,"nemesis","invoke","stop-partition"]
END
is_cut() {
  for _ in $(seq 200); do on 1 nft list ruleset | grep -q drop && return; sleep 0.2; done
  exit 1
}
schedule events '"target":"raft"' >&2 &
is_cut && echo cut
touch "$FLEET/restart-1"
while [ -e "$FLEET/restart-1" ]; do sleep 0.1; done
is_cut && echo cut again
until grep -qs '"died"' results/latest/history.jsonl; do kill -0 $! || break; sleep 0.05; done
kill -9 $!)");
  EXPECT_EQ(ended.out, "cut\ncut again\n") << ended.err;
  const std::string log = slurp(program_.latest("n1.log"));
  EXPECT_THAT(log, HasSubstr("the machine was started anew"));
  EXPECT_THAT(slurp(program_.latest("history.jsonl")), HasSubstr("as its machine restarted"));
}

TEST_F(SshTest, ARunWhoseFolderIsRemovedHasNoVerdict) {
  write_store("echo up; exec sleep 1000");
  const Ended ended = on_fleet(1, R"(
$T --target ./store --nemesis none --concurrency 1 --time-limit 100 &
until grep -qs '"ok"' results/latest/history.jsonl; do kill -0 $! || exit; sleep 0.05; done
on 1 'rm -r /var/tmp/faultline_*'
wait $!)");
  EXPECT_EQ(ended.code, 255) << ended.out << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("the folder of this run is gone"));
  EXPECT_THAT(ended.err, Not(HasSubstr("could not be cleaned up")));
}

TEST_F(SshTest, ASignalWhileTheClusterStartsLeavesAReport) {
  write_store("echo begun; exec sleep 1000");
  const Ended ended = on_fleet(1, R"(
$T --target ./store --nemesis none &
until grep -qsx begun results/latest/n1.log; do kill -0 $! || exit; sleep 0.05; done
kill -TERM $!
wait $!)");
  EXPECT_EQ(ended.code, 2) << ended.out << ended.err;
  EXPECT_TRUE(std::filesystem::exists(program_.latest("report.html")));
}

TEST_F(SshTest, AMachineWithoutRoomSaysSoAndKeepsNothing) {
  const Ended ended = on_fleet(1, R"(
on 1 mount -o remount,size=64k /var/tmp
$T --target raft --nemesis none --time-limit 1 >&2
echo "$? $(on 1 ls -A /var/tmp).")");
  EXPECT_EQ(ended.out, "255 .\n") << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("cannot be written there"));
}

TEST_F(SshTest, AVersionIsBroughtToTheMachinesAndTheirDataComeBack) {
  if (program_.shell("command -v etcd").code != 0) GTEST_SKIP() << "etcd is not installed";
  const Ended ended = on_fleet(1, R"(
mkdir copy && printf '#!/bin/sh\n[ $# = 1 ] || echo "this is $0"\nexec etcd "$@"\n' >copy/etcd
chmod +x copy/etcd
E="$T --target etcd --time-limit 2 --rate 20 --recovery-bound 60"
$E --versions installed,copy --nemesis upgrade --keep-data || exit
grep 'this is' results/latest/n1.log
$E --nemesis none --data results/latest || exit
on 1 'ls -A /var/tmp')");
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("this is /var/tmp/faultline_"));
  EXPECT_THAT(ended.out, Not(HasSubstr("\nfaultline_")));
}

TEST_F(SshTest, SaysWhatIsWrongWithAMachine) {
  const Ended ended = on_fleet(2, R"(
sed -i 2d "$FLEET/known"
$T --target raft --time-limit 1)");
  EXPECT_EQ(ended.code, 255) << ended.out << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("n2 (root@10.98.0.2): its host key is not known"));
  EXPECT_THAT(ended.err, Not(HasSubstr("n1 (")));
}

}  // namespace
}  // namespace faultline
