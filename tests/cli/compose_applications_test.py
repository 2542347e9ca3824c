"""Whole applications from Compose files in virtual time: a harness for Antithesis, a shop, etcd.

usage: compose_applications_test.py [TEST] PROGRAM
"""
import json
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import counting_shop
from built_images import Image, like_alpine, save, with_libraries
from scratch_target import main
from with_images import UP, WithImages


def event(name, **fields):
    return f"echo '{json.dumps({name: fields})}' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"


SETUP = event("antithesis_setup", status="complete")
HOLDS = event("antithesis_assert", assert_type="always", message="sums", condition=True)
BROKEN = event("antithesis_assert", assert_type="always", message="sums", condition=False)
LIBRARY_USER = """#include <string.h>
int main(int count, char** words) {
  notify_coverage(1);
  for (int i = 1; i < count; ++i) fuzz_json_data(words[i], strlen(words[i]));
  pause();
}
"""
SOCKET_USER = r"""#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
int main(int count, char** words) {
  struct sockaddr_un place = {AF_UNIX};
  char said[9];
  int own = socket(AF_UNIX, SOCK_STREAM, 0);
  strcpy(place.sun_path, words[1]);
  if (count == 2)
    return connect(own, (void*)&place, sizeof place) || write(1, said, read(own, said, 9)) < 0;
  bind(own, (void*)&place, sizeof place);
  for (listen(own, 1);;) write(accept(own, 0, 0), "hello\n", 6);
}
"""


class Antithesis(WithImages):
    def harness(self, setup, last, code):
        folder = "/opt/antithesis/test/v1/orders"
        save(self.here / "harness.tar", {"tests:1": Image([like_alpine(), {
            f"{folder}/parallel_driver_ask": "#!/bin/sh\ncat /tmp/set-up && nc db 7000 </dev/null",
            f"{folder}/helper_words": "", f"{folder}/finally_check": f"#!/bin/sh\n{last}"}])})
        self.compose({"db": {"run": "echo up; exec nc -ll -p 7000 -e echo served"}, "workload": {
            "image": "tests:1", "run": f"sleep 5; echo $HOSTNAME >/tmp/set-up; {setup}; {UP}"}})
        return self.run_with_images("test --compose compose.yaml --env virtual --time-limit 2 "
                                    "--rate 3 --nemesis none --images harness.tar", code)

    def test_templates_run_after_setup_complete_and_their_assertions_are_judged(self):
        self.assertIn("n1 is db; clients run in workload", self.harness(SETUP, "true", 0).stderr)
        self.assertRegex(self.stored("clients.log"), "(?s)ask.*workload.*ask.*served")
        self.assertIn("sums", self.harness(SETUP, BROKEN, 1).stdout)
        (self.here / "compose.yaml").unlink()
        self.assertIn("byte for byte", self.run_program("replay", 1).stdout)
        self.run_program("analyze", 1)

    def test_with_a_target_a_service_that_has_a_template_is_a_node(self):
        self.harness(SETUP, "true", 0)
        ended = self.short_test("--nemesis none --images harness.tar")
        self.assertIn("n1 is db; n2 is workload\n", ended.stderr)

    def test_a_command_on_a_node_keeps_its_assertions_off_the_failing_disk(self):
        driver = "#!/bin/sh\necho $ANTITHESIS_SDK_LOCAL_OUTPUT; " + BROKEN.replace(
            "$ANTITHESIS_OUTPUT_DIR/sdk.jsonl", "$ANTITHESIS_SDK_LOCAL_OUTPUT")
        save(self.here / "harness.tar", {"tests:1": Image(
            [like_alpine(), {"/opt/antithesis/test/v1/t/parallel_driver_a": driver}])})
        self.compose({"db": {"image": "tests:1", "run": f"{SETUP}; {UP}"}})
        ended = self.run_program("test --compose compose.yaml --env virtual --time-limit 2 "
                                 "--rate 3 --nemesis none --images harness.tar", 1)
        self.assertIn("sums", ended.stdout)
        self.assertIn("/mnt/scratch/n1/", self.stored("clients.log"))

    def test_a_harness_that_never_completes_its_setup(self):
        self.assertIn("setup_complete", self.harness("true", "true", 255).stderr)

    def test_images_that_are_no_harness_need_a_target(self):
        self.assertIn("--target", self.without_templates({"a": {"run": UP}}, 255).stderr)

    def without_templates(self, services, code, options="--nemesis none", **more):
        self.compose(services, **more)
        return self.run_with_images(
            f"test --compose compose.yaml --env virtual --time-limit 20 --rate 1 {options}", code)

    def test_services_may_be_the_workload_if_they_reach_an_assertion(self):
        for assertion, code in (("true", 2), (HOLDS, 0), (BROKEN, 1)):
            self.without_templates({"a": {"run": f"{SETUP}; sleep 15; {assertion}; {UP}"}}, code)

    def test_a_spared_service_that_fails_may_have_been_the_workload(self):
        ended = self.without_templates({
            "a": {"run": f"{SETUP}; {HOLDS}; {UP}"},
            "b": {"run": "sleep 2; exit 1", "labels": ["com.antithesis.exclude.faults=all"]}}, 2)
        self.assertIn("the service b (n2) exited with status 1", ended.stdout)

    def test_a_last_command_may_take_minutes(self):
        self.assertIn("sums", self.harness(SETUP, f"sleep 300; {BROKEN}", 1).stdout)

    def test_the_stub_of_the_library_loses_no_assertion(self):
        self.write("stub.c", "void fuzz_json_data() {} void notify_coverage() {}")
        self.write("user.c", LIBRARY_USER)
        subprocess.run("musl-gcc -w -shared -fPIC stub.c -o libvoidstar.so && "
                       "musl-gcc -w user.c -L. -lvoidstar -Wl,-rpath,/usr/lib -o user",
                       shell=True, cwd=self.here, check=True)
        save(self.here / "linked.tar", {"linked:1": Image([like_alpine(), {
            "/usr/lib/libvoidstar.so": self.here / "libvoidstar.so",
            "/bin/user": self.here / "user"}])})
        lines = [re.search("'(.*)'", one)[1] for one in (SETUP, BROKEN)]
        ended = self.without_templates({"a": {"image": "linked:1", "command": ["user", *lines]}}, 1,
                                       "--nemesis none --images linked.tar")
        self.assertIn('always "sums" was false', ended.stdout)

    def test_a_hook_runs_before_those_that_depend_on_its_service(self):
        hook = {"command": ["sh", "-c", "until test -e /shared/go; do sleep 1; done; "
                            "echo $$WORD >/shared/mark"],
                "environment": ["WORD=made"]}

        def services():
            return {"a": {"run": UP, "post_start": [hook], "volumes": ["shared:/shared"]},
                    "b": {"run": f"cat /shared/mark; {SETUP}; {HOLDS}; {UP}", "depends_on": ["a"],
                          "volumes": ["shared:/shared"]},
                    "c": {"run": UP, "healthcheck": {"test": "true", "interval": "2s"}},
                    "d": {"run": f"touch /shared/go; {UP}", "volumes": ["shared:/shared"],
                          "depends_on": {"c": {"condition": "service_healthy"}}}}
        self.without_templates(services(), 0, volumes={"shared": {}})
        self.assertEqual(self.said("n2"), ["made"])
        hook["command"] = "false"
        self.assertIn("its post_start exited with status 1",
                      self.without_templates(services(), 255, volumes={"shared": {}}).stderr)

    def test_a_service_that_is_exempt_from_faults_is_no_node(self):
        for field, name in (("labels", "exclude_from_faults"), ("annotations", "exclude.faults")):
            ended = self.without_templates({
                "a": {"run": UP, field: [f"com.antithesis.{name}=kill"]},
                "b": {"run": f"{SETUP}; {HOLDS}; {UP}", field: {f"com.antithesis.{name}": ""}}}, 0)
            self.assertIn("n1 is b; n2 is a, a helper", ended.stderr)

    def test_services_share_a_unix_socket_on_a_volume(self):
        self.write("socket.c", SOCKET_USER)
        subprocess.run(["musl-gcc", "-w", "socket.c", "-o", "socket"], cwd=self.here, check=True)
        self.without_templates({
            "a": {"run": "exec /socket /one/door serve",
                  "volumes": ["./socket:/socket", "shared:/one"]},
            "b": {"run": f"sleep 1; /socket /two/door; {SETUP}; {HOLDS}; {UP}",
                  "volumes": ["./socket:/socket", "shared:/two:ro"]}}, 0, volumes={"shared": {}})
        self.assertEqual(self.said("n2"), ["hello"])


class Shop(WithImages):
    def setUp(self):
        super().setUp()
        self.write("shop/compose.yaml", counting_shop.COMPOSE)
        self.write("shop/target.json", json.dumps(counting_shop.TARGET))

    def shop(self, more, code, seconds=4):
        return self.run_with_images(f"test --target shop --time-limit {seconds} --rate 200 {more}",
                                    code)

    def test_a_lost_update_is_found_shrunk_and_explained(self):
        self.shop("--nemesis pause --test-count 20 --jobs 1", 1, seconds=1)
        found = os.path.realpath(self.here / "results/latest")
        shutil.rmtree(self.here / "shop")
        self.run_program(f"shrink {found}", 1)
        ops = [json.loads(line) for line in self.stored("history.jsonl").splitlines()[1:]]
        asked = [op for op in ops if op[2:4] == ["invoke", "add"]]
        self.assertIn(len(asked), range(2, 5))
        self.assertIn("add", self.run_program("explain --time-limit 10").stdout)

    def test_faults_at_points_find_the_missing_sync(self):
        self.variables["ATOMIC"] = "1"
        self.shop("--nemesis point --test-count 2", 0)
        self.assertIn("sync /var/lib/shop/journal", self.stored("points.json"))
        self.variables["LAZY"] = "1"
        self.shop("--nemesis kill --nemesis-interval 0.3 --test-count 10", 1)

    def test_checkpoints_change_nothing(self):
        self.variables["ATOMIC"] = "1"
        self.shop("--nemesis kill,partition", 0)
        names = "history.jsonl", "n3.log", "virtual.json"
        plain = [self.stored(name) for name in names]
        self.variables["FAULTLINE_SAVE_AT"] = "1.5 3"
        self.assertIn("3 restored", self.shop("--nemesis kill,partition", 0).stderr)
        self.assertEqual([self.stored(name) for name in names], plain)

    def test_nodes_are_upgraded_to_another_image_and_keep_their_volumes(self):
        self.variables["ATOMIC"] = "1"
        self.shop("--versions installed,shop:2 --nemesis upgrade", 0, seconds=15)
        for node in ("n1", "n3"):
            self.assertIn(self.digests["shop:2"], self.stored(f"{node}.log"))
        self.assertIn("same image", self.shop("--versions installed,shop:1", 254).stderr)

    def test_another_user_replays_it_elsewhere_from_the_run_and_the_images(self):
        self.write("shop/compose.yaml", counting_shop.COMPOSE.replace(
            "sleep 9999", "sh -c 'ls -f -i -l /bin /bound; id; ulimit -n 9999; sleep 9999'\n"
                          "    volumes: [.:/bound]"))
        self.shop("--nemesis kill,partition --test-count 5", 1)
        there = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        shutil.copytree(self.here / "results/latest", there / "run")
        shutil.copy(self.archive, there)
        shutil.copy(self.program, there / "faultline")
        shutil.rmtree(self.here / "shop")
        user = 65534 if os.geteuid() == 0 else None
        there.chmod(0o777)

        def replay(*more):
            return subprocess.run(["./faultline", "replay", "run", *more], cwd=there, user=user,
                                  group=user, env={"HOME": str(there), "PATH": "/nowhere"},
                                  umask=0o077, capture_output=True, text=True)
        self.assertIn(self.digests["shop:1"][7:19], replay().stderr)
        ended = replay("--images", "images.tar")
        self.assertIn("byte for byte", ended.stdout, ended.stderr)
        for name in ("client-service.log", "n3.log"):
            self.assertEqual((there / "results/latest" / name).read_text(), self.stored(name))


class Etcd(WithImages):
    def test_three_nodes_in_an_image_without_a_shell_repeat(self):
        if not shutil.which("etcd"):
            self.skipTest("etcd is not installed")
        save(self.here / "etcd.tar", {"etcd:3": Image([with_libraries("etcd")], {"Cmd": ["etcd"]})})
        cluster = ",".join(f"e{n}=http://e{n}:2380" for n in "123")
        self.compose({f"e{n}": {"image": "etcd:3", "volumes": ["/data"], "environment": {
            "ETCD_NAME": f"e{n}", "ETCD_DATA_DIR": "/data", "ETCD_INITIAL_CLUSTER": cluster,
            "ETCD_LISTEN_PEER_URLS": "http://0.0.0.0:2380",
            "ETCD_LISTEN_CLIENT_URLS": "http://0.0.0.0:2379",
            "ETCD_INITIAL_ADVERTISE_PEER_URLS": f"http://e{n}:2380",
            "ETCD_ADVERTISE_CLIENT_URLS": f"http://e{n}:2379"}} for n in "123"})
        self.run_program("test --compose compose.yaml --env virtual --target etcd --images etcd.tar"
                         " --nemesis kill,partition --time-limit 4 --rate 20")
        self.assertIn("byte for byte", self.run_program("replay").stdout)


if __name__ == "__main__":
    main()
