"""Compose files and images in virtual time, with images of musl and BusyBox that are built here.

usage: compose_test.py [TEST] PROGRAM
"""
import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import counting_shop
from built_images import Image, like_alpine, save, with_libraries
from scratch_target import IDS, ScratchTarget, main

UP = "echo up; exec sleep 9999"


def setUpModule():
    global BUILT, DIGESTS
    if not shutil.which("musl-gcc") or not shutil.which("busybox"):
        raise unittest.SkipTest("these images need the packages musl-tools and busybox")
    scratch = tempfile.TemporaryDirectory()
    unittest.addModuleCleanup(scratch.cleanup)
    BUILT = Path(scratch.name)
    base = like_alpine()
    shops = {f"shop:{n}": Image([base, {"/usr/bin/shop": counting_shop.build(BUILT / n, f"-O{n}")}],
                                {"Entrypoint": ["shop"]}) for n in "12"}
    DIGESTS = save(BUILT / "images.tar", shops | {
        "base:1": Image([base]),
        "app:1": Image([base, {"/srv/seed/greeting": "hello\n", "/srv/conf": "of the image\n"}], {
            "Entrypoint": ["sh", "-c", f'echo "$0 $* $A $B $PWD $(id -un)"; {UP}', "entry"],
            "Cmd": ["usual"], "Env": ["A=image", "B=image"], "WorkingDir": "/srv", "User": "shop",
            "Volumes": {"/srv/seed": {}}})})


class WithImages(ScratchTarget):
    def compose(self, services, target={}, **more):
        """A service is BusyBox unless it names an image, and `run` is a script for its shell."""
        for service in services.values():
            service.setdefault("image", "base:1")
            if "run" in service:
                service["command"] = ["sh", "-c", service.pop("run").replace("$", "$$")]
        self.write("compose.yaml", json.dumps({"services": services} | more))
        self.write("kv/target.json", json.dumps(
            {"compose": "../compose.yaml", "ready": {"log": "up"}, "client": IDS,
             "workloads": ["unique-ids"]} | target))

    def run_with_images(self, arguments, code=0):
        return self.run_program(f"{arguments} --images {BUILT}/images.tar", code)

    def short_test(self, more="--nemesis none", code=0):
        return self.run_with_images(f"test --target kv --time-limit 5 --rate 3 {more}", code)

    def stored(self, name):
        return (self.here / "results/latest" / name).read_text()

    def said(self, host="n1"):
        lines = self.stored(f"{host}.log").splitlines()
        return [line for line in lines if not line.startswith("-- faultline") and line != "up"]

    def schedule(self, *faults, **plan):
        head = {"faultline": "schedule", "target": "kv", "environment": "virtual", "nodes": 1,
                "compose": "compose.yaml", "workload": "unique-ids", "nemeses": ["kill"]} | plan
        lines = [head, [10**9, 0, "invoke", "generate"]]
        lines += [[seconds * 10**9, "nemesis", "invoke", f, None, "n1"] for seconds, f in faults]
        self.write("own.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        return self.run_with_images("test --schedule own.jsonl")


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
        self.assertEqual(facts["images"], {"app:1": DIGESTS["app:1"]})

    def test_programs_see_only_their_image_and_nothing_of_our_variables(self):
        self.variables["PYTHONPATH"] = "/secret"
        self.compose({"a": {"run": f"ls /usr {self.here} 2>&1; env | grep -c secret; "
                                   f"echo changed >/etc/passwd; {UP}"},
                      "b": {"run": f"sleep 1; id -un; {UP}"}})
        self.short_test()
        self.assertEqual([line.count("No such file") for line in self.said()], [1, 1, 0])
        self.assertEqual((self.said()[2], self.said("n2")), ("0", ["root"]))

    def test_users_can_be_named_and_changed(self):
        self.compose({
            "a": {"user": "shop", "run": f"id; touch /tmp/f; stat -c %u:%g /tmp/f; {UP}"},
            "b": {"user": "1234:50", "group_add": ["7"], "run": f"id -u; id -G; {UP}"},
            "c": {"run": "chown -R shop /tmp && su shop -c 'id -u; su root -c id 2>&1 | wc -l';"
                         + UP}})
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
        panic = r"printf 'panic: no database\n\ngoroutine 1 [running]:\nmain.main()\n'; exit 2"
        self.compose({"a": {"restart": "on-failure", "volumes": ["v:/v"],
                            "run": f"[ -e /v/there ] || {{ {panic}; }}; {UP}"},
                      "b": {"run": f"sleep 2; >/v/there; {UP}", "volumes": ["v:/v"]}},
                     volumes={"v": {}})
        self.short_test()
        self.assertGreater(self.said().count("panic: no database"), 1)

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


class Errors(WithImages):
    def refused(self, services, code=254, arguments="--nemesis none"):
        self.compose(services)
        before = set(os.listdir(self.here))
        ended = self.short_test(arguments, code)
        self.assertLessEqual(set(os.listdir(self.here)) - before, {"cache", "results"})
        return ended.stderr

    def test_a_missing_image(self):
        self.assertRegex(self.refused({"a": {"image": "absent:7"}}), "service a: .*absent:7")

    def test_a_broken_archive(self):
        (self.here / "torn.tar").write_bytes((BUILT / "images.tar").read_bytes()[:300_000])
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


def event(name, **fields):
    return f"echo '{json.dumps({name: fields})}' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"


class Antithesis(WithImages):
    def harness(self, setup, last, code):
        folder = "/opt/antithesis/test/v1/orders"
        save(self.here / "harness.tar", {"tests:1": Image([like_alpine(), {
            f"{folder}/parallel_driver_ask": "#!/bin/sh\ncat /tmp/set-up && nc db 7000 </dev/null",
            f"{folder}/helper_words": "", f"{folder}/finally_check": f"#!/bin/sh\n{last}"}])})
        self.compose({"db": {"run": "exec nc -ll -p 7000 -e echo served"}, "workload": {
            "image": "tests:1", "run": f"sleep 5; echo $HOSTNAME >/tmp/set-up; {setup}; {UP}"}})
        return self.run_with_images("test --compose compose.yaml --env virtual --time-limit 2 "
                                    "--rate 3 --nemesis none --images harness.tar", code)

    def test_templates_run_after_setup_complete_and_their_assertions_are_judged(self):
        setup = event("antithesis_setup", status="complete")
        self.harness(setup, "true", 0)
        self.assertRegex(self.stored("clients.log"), "(?s)ask.*workload.*ask.*served")
        broken = event("antithesis_assert", assert_type="always", message="sums", condition=False)
        self.assertIn("sums", self.harness(setup, broken, 1).stdout)
        (self.here / "compose.yaml").unlink()
        self.assertIn("byte for byte", self.run_program("replay", 1).stdout)
        self.run_program("analyze", 1)

    def test_a_harness_that_never_completes_its_setup(self):
        self.assertIn("setup_complete", self.harness("true", "true", 255).stderr)

    def test_images_without_a_template_need_a_target(self):
        self.compose({"a": {"run": UP}})
        ended = self.run_with_images("test --compose compose.yaml --env virtual", 254)
        self.assertIn("--target", ended.stderr)


class Shop(WithImages):
    def setUp(self):
        super().setUp()
        self.write("shop/compose.yaml", counting_shop.COMPOSE)
        self.write("shop/target.json", json.dumps(counting_shop.TARGET))

    def shop(self, more, code, seconds=4):
        return self.run_with_images(f"test --target shop --time-limit {seconds} --rate 200 {more}",
                                    code)

    def test_a_lost_update_is_found_shrunk_and_explained(self):
        self.shop("--nemesis pause --test-count 5", 1)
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
        plain = [self.stored(name) for name in ("history.jsonl", "n3.log", "virtual.json")]
        self.variables["FAULTLINE_SAVE_AT"] = "1.5 3"
        self.assertIn("3 restored", self.shop("--nemesis kill,partition", 0).stderr)
        self.assertEqual([self.stored(name) for name in ("history.jsonl", "n3.log", "virtual.json")],
                         plain)

    def test_nodes_are_upgraded_to_another_image_and_keep_their_volumes(self):
        self.variables["ATOMIC"] = "1"
        self.shop("--versions installed,shop:2 --nemesis upgrade", 0, seconds=15)
        for node in ("n1", "n3"):
            self.assertIn(DIGESTS["shop:2"], self.stored(f"{node}.log"))
        self.assertIn("same image", self.shop("--versions installed,shop:1", 254).stderr)

    def test_another_user_replays_it_elsewhere_from_the_run_and_the_images(self):
        self.write("shop/compose.yaml", counting_shop.COMPOSE.replace(
            "sleep 9999", "sh -c 'ls -f -i -l /bin /bound; id; ulimit -n 9999; sleep 9999'\n"
                          "    volumes: [.:/bound]"))
        self.shop("--nemesis kill,partition --test-count 5", 1)
        there = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        shutil.copytree(self.here / "results/latest", there / "run")
        shutil.copy(BUILT / "images.tar", there)
        shutil.copy(self.program, there / "faultline")
        shutil.rmtree(self.here / "shop")
        user = 65534 if os.geteuid() == 0 else None
        there.chmod(0o777)

        def replay(*more):
            return subprocess.run(["./faultline", "replay", "run", *more], cwd=there, user=user,
                                  group=user, env={"HOME": str(there), "PATH": "/nowhere"},
                                  umask=0o077, capture_output=True, text=True)
        self.assertIn(DIGESTS["shop:1"][7:19], replay().stderr)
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
        self.run_program("test --compose compose.yaml --env virtual --target etcd --images etcd.tar "
                         "--nemesis kill,partition --time-limit 4 --rate 20")
        self.assertIn("byte for byte", self.run_program("replay").stdout)


if __name__ == "__main__":
    main()
