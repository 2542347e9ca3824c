"""What the services of a Compose file see in virtual time, and which mistakes are refused.

usage: compose_test.py [TEST] PROGRAM
"""
import json
import os
import shutil
import subprocess

from built_images import Image, Link, like_alpine, save
from scratch_target import main
from with_images import UP, WithImages

PANIC = r"printf 'panic: no database\n\ngoroutine 1 [running]:\nmain.main()\n'; exit 2"
# It runs a command for which pivot_root fails, as it does under Docker's default profile.
NO_PIVOT_ROOT = """#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(int count, char** words) {
  struct sock_filter steps[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_pivot_root, 0, 1),
    BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EPERM), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
  struct sock_fprog filter = {4, steps};
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) ||
         prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) || execv(words[1], words + 1);
}
"""


class Services(WithImages):
    def test_the_file_and_the_image_are_combined_as_docker_does(self):
        self.write(".env", "WORD=dotenv\n")
        self.write("more.env", "A=file\nB=file\n")
        self.compose({
            "a": {"image": "app:1"},
            "b": {"image": "app:1", "command": "one ${WORD}", "env_file": "more.env",
                  "environment": {"B": "own"}, "working_dir": "/new/place", "user": "root"},
            "c": {"image": "app:1", "entrypoint": ["sh", "-c", f"echo $$# $$HOME; {UP}"]}})
        self.short_test()
        self.assertEqual([self.said(node) for node in ("n1", "n2", "n3")], [
            ["entry usual image image /srv shop"], ["entry one dotenv file own /new/place root"],
            ["0 /home/shop"]])
        facts = json.loads(self.stored("test.json"))["services"]
        self.assertEqual(facts["images"], {"app:1": self.digests["app:1"]})

    def test_programs_see_only_their_image_and_nothing_of_our_variables(self):
        self.variables["PYTHONPATH"] = "/secret"
        self.compose({"a": {"run": f"ls /usr {self.here} 2>&1; env | grep -c secret; "
                                   f"echo changed >/etc/passwd; {UP}"},
                      "b": {"run": f"sleep 1; id -un; {UP}"}})
        self.short_test()
        self.assertEqual([line.count("No such file") for line in self.said()], [1, 1, 0])
        self.assertEqual((self.said()[2], self.said("n2")), ("0", ["root"]))

    def test_a_run_is_the_same_without_pivot_root(self):
        self.compose({"a": {"volumes": ["/data"],
                            "run": f"ls /.. /data; echo | dd of=/data/f conv=fsync; {UP}"}})
        self.schedule((2, "kill"), (3, "start"))
        usual = self.stored("n1.log")
        self.write("refuse.c", NO_PIVOT_ROOT)
        subprocess.check_call(["cc", "refuse.c"], cwd=self.here)
        program, self.program = self.program, "./a.out"
        self.run_with_images(f"{program} test --schedule own.jsonl")
        self.assertEqual(self.stored("n1.log"), usual)

    def test_users_can_be_named_and_changed(self):
        become = "start-stop-daemon -S -p /none -x /bin/sh -c"
        self.compose({
            "a": {"user": "shop", "run": f"id; touch /tmp/f; stat -c %u:%g /tmp/f; {UP}"},
            "b": {"user": "1234:50", "group_add": ["7"], "run": f"id -u; id -G; {UP}"},
            "c": {"run": f"chown -R shop /tmp && {become} shop -- -c "
                         f"'id -u; {become} root -- -c id 2>&1 | grep -c permitted'; {UP}"}})
        self.short_test()
        self.assertEqual([self.said(node) for node in ("n1", "n2", "n3")], [
            ["uid=70(shop) gid=71(shop) groups=71(shop),50(staff)", "70:71"], ["1234", "50 7"],
            ["70", "1"]])

    def test_services_find_each_other_by_names_and_fixed_addresses(self):
        ask = "for h in b door box 172.28.5.9; do nc $h 7000 </dev/null; done"
        self.compose({
            "a": {"run": f"sleep 0.5; {ask}; hostname -i; grep -c web /etc/hosts; {UP}"},
            "b": {"hostname": "box", "run": "echo up; exec nc -ll -p 7000 -e hostname",
                  "networks": {"default": {"aliases": ["door"], "ipv4_address": "172.28.5.9"}}},
            "web": {"run": UP, "deploy": {"replicas": 2}}},
            networks={"default": {"ipam": {"config": [{"subnet": "172.28.0.0/16"}]}}})
        ended = self.short_test()
        self.assertEqual(self.said(), ["box"] * 4 + ["172.28.0.2", "2"])
        self.assertIn("n1 is a; n2 is b; n3 is web-1; n4 is web-2", ended.stderr)

    def test_volumes_are_shared_and_bound_files_are_copies(self):
        self.write("conf", "bound\n")
        self.write("data/old", "old\n")
        self.compose({
            "init": {"run": "echo prepared >/v/file", "volumes": ["shared:/v"]},
            "a": {"image": "app:1", "entrypoint": [],
                  "depends_on": {"init": {"condition": "service_completed_successfully"}},
                  "volumes": ["shared:/var/run/v", "./conf:/srv/conf:ro", "./data:/d", "./no:/no"],
                  "run": "cat /run/v/file seed/greeting conf /d/old; rm /d/old; touch /d/new /no/x;"
                         f"(echo >conf) 2>&1 | grep -c Read-only; {UP}"}}, volumes={"shared": {}})
        self.short_test()
        self.assertEqual(self.said(), ["prepared", "hello", "bound", "old", "1"])
        self.assertEqual(os.listdir(self.here / "data"), ["old"])
        self.assertFalse((self.here / "no").exists())

    def test_a_power_failure_takes_what_was_not_synced_from_a_volume(self):
        self.compose({"a": {
            "volumes": ["/data"], "tmpfs": ["/memory"],
            "run": "ls /memory; cat /data/safe /data/lost /kept 2>/dev/null | wc -l;"
                   "if [ ! -e /kept ]; then touch /memory/gone /data/lost;"
                   "echo | dd of=/data/safe conv=fsync 2>/dev/null;"
                   "echo | dd of=/kept conv=fsync 2>/dev/null;"
                   "echo up; sleep 1; for i in $(seq 200); do echo >>/data/lost; done; fi;"
                   + UP}})
        ended = self.schedule((2, "kill"), (3, "start"))
        first, second = map(int, self.said())
        self.assertEqual(first, 0)
        self.assertTrue(2 <= second < 202, second)
        self.assertIn("a syncs /kept, which is on no volume", ended.stderr)

    def test_a_service_waits_until_another_is_healthy(self):
        self.compose({
            "a": {"run": f"cat /v/ready; {UP}", "volumes": ["v:/v"],
                  "depends_on": {"z": {"condition": "service_healthy"}}},
            "z": {"run": f"sleep 3; echo ready >/v/ready; {UP}", "volumes": ["v:/v"],
                  "healthcheck": {"test": "test -e /v/ready", "interval": "1s", "retries": 9}}},
            volumes={"v": {}})
        self.short_test()
        self.assertEqual(self.said(), ["ready"])

    def test_only_a_service_with_a_restart_policy_may_exit(self):
        def exits(**policy):
            return {"run": "echo up; [ -e /once ] && exec sleep 9999; >/once; sleep 2; exit 3",
                    **policy}
        self.compose({"a": exits(restart="on-failure"), "helper": exits(restart="always")})
        self.short_test("--nemesis none --containers a")
        self.assertEqual([self.stored(f"{n}.log").count("\nup") for n in ("n1", "n2")], [2, 2])
        self.compose({"a": exits(restart="always"), "b": exits()})
        self.assertIn("n2 exited with status 3", self.short_test(code=1).stdout)

    def test_a_service_may_fail_until_another_is_there(self):
        self.compose({"a": {"restart": "on-failure", "volumes": ["v:/v"],
                            "run": f"[ -e /v/there ] || {{ {PANIC}; }}; {UP}"},
                      "b": {"run": f"sleep 2; >/v/there; {UP}", "volumes": ["v:/v"]}},
                     volumes={"v": {}})
        self.short_test()
        self.assertGreater(self.said().count("panic: no database"), 1)

    def test_under_faults_only_a_service_that_depends_on_another_may_fail_as_it_starts(self):
        def run(code, delay, **fields):
            fail = f"sleep {delay}; {PANIC}"
            self.compose({"a": {"restart": "always", **fields, "run": "echo up; echo >>/starts;"
                                f"[ $(wc -l </starts) = 2 ] && {{ {fail}; }}; exec sleep 9999"},
                          "b": {"image": "app:1"}})
            faults = (2, "kill"), (3, "start"), (12, "start")
            return self.schedule(*faults, code=code, nodes=2).stdout
        self.assertIn("that it depends on", run(0, 0.1, depends_on=["b"]))
        self.assertIn("panic: no database", run(1, 0.1))
        self.assertIn("panic: no database", run(1, 6, depends_on=["b"]))

    def test_what_the_first_start_wrote_is_safe(self):
        self.compose({"a": {"volumes": ["/data"], "run": "cat /data/* 2>/dev/null | wc -l;"
                            f"for i in $(seq 200); do echo >>/data/setup; done; {UP}"}})
        self.schedule((2, "kill"), (3, "start"))
        self.assertEqual(self.said(), ["0", "200"])

    def test_faults_spare_helpers(self):
        self.compose({"a": {"run": UP}, "b": {"run": UP}, "c": {"run": UP}}, {"services": ["c"]})
        self.short_test("--nemesis kill --nemesis-interval 0.2")
        self.assertEqual(["killed" in self.stored(f"{n}.log") for n in ("n1", "n2", "n3")],
                         [True, False, False])
        self.assertIn("the service c,", self.stored("n1.log"))

    def test_writing_to_dev_stderr_keeps_the_log(self):
        self.compose({"a": {"run": f"echo one; echo two >/dev/stderr; echo three; {UP}"}})
        self.short_test()
        self.assertEqual(self.said(), ["one", "two", "three"])

    def test_a_large_folder_can_be_emptied_while_it_is_listed(self):
        self.compose({"a": {"run": "mkdir /d; cd /d; for i in $(seq 3000); do >name-$i; done;"
                                   f"ls | wc -l; rm -r /d; ls /d 2>&1 | wc -l; {UP}"}})
        self.short_test()
        self.assertEqual(self.said(), ["3000", "1"])

    def test_a_target_names_an_image_without_a_compose_file(self):
        self.write("kv/conf", "for {node}\n")
        self.write("kv/run.sh", f'cat node.conf; echo "$PWD $WHO"; cat /srv/conf; {UP}')
        self.describe(image="app:1", client_image="base:1", nodes=2,
                      start=["sh", "{target}/run.sh"], files={"node.conf": "{target}/conf"},
                      environment={"WHO": "{address}"})
        self.run_with_images("test --target kv --time-limit 2 --rate 5 --nemesis none")
        self.assertEqual(self.said("n2"), ["for n2", "/mnt/n2 10.99.0.2", "of the image"])
        self.run_with_images("doctor --target kv")
        self.assertIn("--env virtual", self.run_program("test --target kv --env local", 254).stderr)

    def test_a_power_failure_spares_what_another_service_has_synced(self):
        names = "for i in $(seq 30); do"
        self.compose({
            "a": {"volumes": ["v:/v"], "run": "[ -e /once ] && cat /v/* | wc -l; [ -e /once ] || "
                  f"{{ >/once; echo up; sleep 1; {names} >/v/$i; done; }}; {UP}"},
            "b": {"volumes": ["v:/v"], "run": f"sleep 1.5; {names} echo | "
                  f"dd of=/v/$i conv=fsync 2>/dev/null; done; {UP}"}},
            {"services": ["a"]}, volumes={"v": {}})
        for seed in range(1, 5):
            self.schedule((2, "kill"), (3, "start"), seed=seed)
            self.assertEqual(self.said(), ["30"])

    def test_a_power_failure_takes_writes_to_a_file_that_a_helper_has_made(self):
        self.compose({
            "a": {"volumes": ["v:/v"], "run": "[ -e /once ] && wc -l </v/f; [ -e /once ] || {"
                  ">/once; echo up; sleep 1; for i in $(seq 200); do echo >>/v/f; done; };" + UP},
            "b": {"volumes": ["v:/v"], "run": f"sleep 0.5; echo >/v/f; {UP}"}},
            {"services": ["a"]}, volumes={"v": {}})
        self.schedule((2, "kill"), (3, "start"))
        self.assertIn(int(self.said()[0]), range(1, 201))

    def test_wiping_a_node_spares_a_volume_that_a_helper_writes(self):
        self.compose({"a": {"volumes": ["v:/v", "/own"],
                            "run": f"ls /own /v | xargs; >/own/mine; sync; {UP}"},
                      "b": {"volumes": ["v:/v"], "run": f"sleep 0.5; >/v/its; {UP}"},
                      "c": {"run": UP, "scale": 2}}, {"services": ["a", "c"]}, volumes={"v": {}})
        self.schedule((2, "wipe"), nemeses=["wipe"], nodes=3)
        self.assertEqual(self.said(), ["/own: /v:", "/own: /v: its"])

    def test_a_program_sees_neither_other_processes_nor_the_machine(self):
        self.compose({"a": {"run": "sleep 1; ps -o comm >/ps; xargs </ps; ulimit -u; cat "
                                   "/proc/1/cmdline /proc/interrupts 2>&1 | grep -c 'No such'; "
                                   + UP},
                      "b": {"run": "echo up; exec nc -l -p 1"}})
        self.short_test()
        self.assertEqual(self.said(), ["COMMAND sh ps", "unlimited", "2"])

    def test_the_crash_of_a_helper_is_noted_once_although_it_is_restarted(self):
        self.compose({"a": {"run": UP},
                      "b": {"run": "sleep 1; kill -SEGV $$", "restart": "always"}})
        ended = self.short_test("--nemesis none --containers a")
        self.assertEqual(ended.stderr.count("signal 11"), 1)
        self.assertGreater(self.stored("n2.log").count("the service b"), 2)

    def test_on_failure_does_not_restart_a_node_that_succeeds(self):
        self.compose({"a": {"restart": "on-failure", "run": "echo up; date +%s; [ -e /once ] && "
                                                            "exec sleep 9999; >/once; sleep 1"}})
        self.short_test()
        first, second = map(int, self.said())
        self.assertGreaterEqual(second - first, 5)

    def test_a_link_may_lead_out_of_the_folder_of_the_target(self):
        self.write("common/run.sh", f"echo linked; {UP}")
        self.describe(image="base:1", nodes=1, start=["sh", "{target}/run.sh"])
        (self.here / "kv/run.sh").symlink_to("../common/run.sh")
        self.short_test()
        self.assertEqual(self.said(), ["linked"])
        shutil.rmtree(self.here / "common")
        self.assertIn("byte for byte", self.run_program("replay").stdout)

    def test_a_volume_is_filled_only_from_the_first_version(self):
        self.compose({"a": {"run": f"ls /srv/seed | wc -l; {UP}", "entrypoint": [],
                            "volumes": ["/srv/seed"]}})
        self.short_test("--versions installed,app:1 --nemesis upgrade")
        self.assertEqual(self.said()[0], "0")
        self.short_test("--versions app:1,installed --nemesis upgrade")
        self.assertEqual(self.said()[0], "1")

    def test_only_the_nodes_whose_image_has_the_name_of_the_version_are_upgraded(self):
        self.compose({"a": {"run": UP}, "b": {"run": UP, "image": "shop:1", "entrypoint": []}})
        ended = self.short_test("--versions installed,shop:2 --nemesis upgrade --seed 2")
        self.assertIn("n1 is a; n2 is b, with the --versions", ended.stderr)
        self.assertNotIn("mixed", ended.stdout)
        self.assertNotIn("killed", self.stored("n1.log"))
        self.assertIn(self.digests["shop:2"], self.stored("n2.log"))

    def test_what_another_test_would_not_repeat_is_named(self):
        self.variables |= {"PASSED": "1", "INSERTED": "2"}
        self.write(".env", "OF_FILE=3\n")
        self.write("compose.override.yml", "services: {}")
        self.compose({"a": {"run": UP, "environment": ["PASSED", "B=${INSERTED}${OF_FILE}"]}})
        said = self.short_test().stderr
        self.assertIn("take INSERTED, PASSED from your environment", said)
        self.assertIn("compose.override.yml is not read", said)


class Errors(WithImages):
    def refused(self, services, code=254, arguments="--nemesis none"):
        self.compose(services)
        before = set(os.listdir(self.here))
        ended = self.short_test(arguments, code)
        self.assertLessEqual(set(os.listdir(self.here)) - before, {"cache", "results"})
        return ended.stderr

    def test_a_missing_image(self):
        self.assertRegex(self.refused({"a": {"image": "absent:7"}}),
                         "service a: .*absent:7.*it has shop:1")

    def test_an_archive_without_a_compose_file(self):
        self.assertIn("--compose", self.run_with_images("test --env virtual", 254).stderr)

    def test_a_node_that_fails_again_and_again(self):
        said = self.refused({"a": {"run": "echo no such option; exit 2", "restart": "always"}}, 255)
        self.assertRegex(said, "(?s)again and again.*status 2.*no such option")
        self.assertEqual(self.said().count("no such option"), 11)

    def test_a_broken_archive(self):
        (self.here / "torn.tar").write_bytes(self.archive.read_bytes()[:300_000])
        self.assertIn("torn.tar", self.refused({"a": {}}, arguments="--images torn.tar"))

    def test_a_layer_that_leads_out_of_its_root(self):
        save(self.here / "evil.tar", {"evil:1": Image([{"../../../../escaped": "text"}])})
        said = self.refused({"a": {"image": "evil:1"}}, arguments="--images evil.tar")
        self.assertIn("../escaped", said)
        self.assertEqual(list(self.here.rglob("escaped")), [])

    def test_a_service_that_never_becomes_healthy(self):
        check = {"test": "echo no luck; exit 1", "interval": "1s"}
        self.assertRegex(self.refused({"db": {"run": UP, "healthcheck": check}}, 255),
                         r"db \(n1\) is not healthy after 3 s: .*status 1: no luck")

    def test_what_is_not_supported_is_named_before_anything_starts(self):
        said = self.refused({"a": {"pid": "host", "network_mode": "host"}})
        self.assertRegex(said, "services.a.pid")
        self.assertRegex(said, "services.a.network_mode")
        self.assertFalse((self.here / "results").exists())

    def test_what_an_image_lacks(self):
        self.assertIn("no executable file nosuch", self.refused({"a": {"command": "nosuch"}}, 255))
        self.assertIn("no user 'bob'", self.refused({"a": {"run": UP, "user": "bob"}}, 255))
        self.assertIn("has no command", self.refused({"a": {}}, 255))

    def test_a_job_that_fails(self):
        needs = {"job": {"condition": "service_completed_successfully"}}
        said = self.refused({"a": {"run": UP, "depends_on": needs},
                             "job": {"run": "echo no schema; exit 4"}}, 255)
        self.assertRegex(said, r"(?s)job \(n2\) exited with status 4.*no schema")

    def test_a_restart_policy_does_not_hide_a_wrong_access_to_memory(self):
        for delay in ("", "sleep 0.3;"):
            run = f"[ -e /once ] || {{ >/once; {delay} kill -SEGV $$; }}; {UP}"
            self.compose({"a": {"run": run, "restart": "always"}})
            self.assertIn("signal 11", self.short_test("--nemesis none", 1).stdout)

    def test_a_link_through_proc_makes_nothing_on_the_machine(self):
        links = {f"/w{n}": Link(f"/proc/1/fd/{n}{self.here}/escaped") for n in range(3, 12)}
        save(self.here / "links.tar", {"links:1": Image([like_alpine(), links])})
        for link in links:
            said = self.refused({"a": {"image": "links:1", "run": UP, "working_dir": link}}, 255,
                                "--images links.tar")
            self.assertIn("working directory", said)


if __name__ == "__main__":
    main()
