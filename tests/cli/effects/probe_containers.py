"""Runs the probe's nodes in containers, on a Docker daemon of the test's own."""
import contextlib
import itertools
from pathlib import Path

PROBE = Path(__file__).resolve().parent / "probe"
NUMBERS = itertools.count(1)


@contextlib.contextmanager
def probe_containers(daemon):
    """Yields the names of three new containers. They take Python from the machine."""
    number = next(NUMBERS)
    network, subnet = f"probe{number}", f"10.97.{number}"
    addresses = [f"{subnet}.{host}" for host in (11, 12, 13)]
    names = [f"{network}-n{node}" for node in (1, 2, 3)]
    mounts = [f"--volume={path}:{path}:ro" for path in ("/usr", "/lib", "/lib64", PROBE)]
    daemon.docker("network", "create", f"--subnet={subnet}.0/24", network)
    try:
        for name, address in zip(names, addresses):
            daemon.docker("run", "--detach", f"--name={name}", f"--network={network}",
                          f"--ip={address}", "--workdir=/data", *mounts, "true:test",
                          "/usr/bin/python3", "-IS", PROBE / "node.py", name[-2:],
                          ",".join(addresses))
        yield ",".join(names)
    finally:
        daemon.run("docker", "rm", "--force", *names, check=False)
        daemon.docker("network", "rm", network)
