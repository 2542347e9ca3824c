"""Runs the probe's nodes in containers, on a Docker daemon of the test's own."""
import time

SUBNET = "10.97.1"
NAMES = ["probe-n1", "probe-n2", "probe-n3"]
ADDRESSES = [f"{SUBNET}.{host}" for host in (11, 12, 13)]


class ProbeContainers:
    """Three containers that all cases share, since new ones take seconds. They use the machine's
    libraries, and end with the daemon."""

    names = ",".join(NAMES)

    def __init__(self, daemon, probe):
        self.daemon, self.node = daemon, probe / "node"
        mounts = [f"--volume={path}:{path}:ro" for path in ("/usr", "/lib", "/lib64", probe)]
        daemon.docker("network", "create", f"--subnet={SUBNET}.0/24", "probe")
        for name, address in zip(NAMES, ADDRESSES):
            daemon.docker("run", "--detach", f"--name={name}", "--network=probe", f"--ip={address}",
                          "--workdir=/data", *mounts, "true:test", self.node, name[-2:],
                          ",".join(ADDRESSES))
        self.wait_until_up()

    def send(self, command, check):
        return self.daemon.run(self.node, "admin", ",".join(ADDRESSES), command, check=check)

    def wait_until_up(self):
        deadline = time.monotonic() + 60
        while self.send("ping/all", check=time.monotonic() > deadline).returncode != 0:
            time.sleep(0.02)

    def reset(self):
        """Lets the nodes start again without data. It fails if a run has left one down."""
        self.wait_until_up()
        self.send("reset/all", check=True)
        self.wait_until_up()
