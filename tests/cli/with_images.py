"""A fixture for tests of Compose files in virtual time, with images of musl and BusyBox."""
import json
import shutil
import tempfile
import unittest
from pathlib import Path

import counting_shop
from built_images import Image, like_alpine, save
from scratch_target import IDS, ScratchTarget

UP = "echo up; exec sleep 9999"


class WithImages(ScratchTarget):
    @classmethod
    def setUpClass(cls):
        if not shutil.which("musl-gcc") or not shutil.which("busybox"):
            raise unittest.SkipTest("these images need the packages musl-tools and busybox")
        built = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        base = like_alpine()
        shops = {f"shop:{n}": Image([base, {"/bin/shop": counting_shop.build(built / n, f"-O{n}")}],
                                    {"Entrypoint": ["shop"]}) for n in "12"}
        app = {"/srv/seed/greeting": "hello\n", "/srv/conf": "of the image\n"}
        cls.archive = built / "images.tar"
        cls.digests = save(cls.archive, shops | {
            "base:1": Image([base]),
            "app:1": Image([base, app], {
                "Entrypoint": ["sh", "-c", f'echo "$0 $* $A $B $PWD $(id -un)"; {UP}', "entry"],
                "Cmd": ["usual"], "Env": ["A=image", "B=image"], "WorkingDir": "/srv",
                "User": "shop", "Volumes": {"/srv/seed": {}}})})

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
        return self.run_program(f"{arguments} --images {self.archive}", code)

    def short_test(self, more="--nemesis none", code=0):
        return self.run_with_images(f"test --target kv --time-limit 5 --rate 3 {more}", code)

    def stored(self, name):
        return (self.here / "results/latest" / name).read_text()

    def said(self, host="n1"):
        lines = self.stored(f"{host}.log").splitlines()
        return [line for line in lines if not line.startswith("-- faultline") and line != "up"]

    def schedule(self, *faults, code=0, **plan):
        head = {"faultline": "schedule", "target": "kv", "environment": "virtual", "nodes": 1,
                "compose": "compose.yaml", "workload": "unique-ids", "nemeses": ["kill"]} | plan
        lines = [head, [10**9, 0, "invoke", "generate"]]
        lines += [[seconds * 10**9, "nemesis", "invoke", f, None, "n1"] for seconds, f in faults]
        self.write("own.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        return self.run_with_images("test --schedule own.jsonl", code)
