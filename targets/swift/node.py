"""Runs the services of a proxy or a storage node, each in a process of its own.

usage: node.py ROLE STORAGE_ADDRESSES

Swift's own launchers do not fit a test: they leave the process group, where a kill or a pause
would miss them, and change their user, which takes root. They also import Swift once each.
"""
import os
import sys
from array import array
from pathlib import Path

from swift.common import utils  # type: ignore[import]

PORTS = {"proxy": 8080, "object": 6200, "container": 6201, "account": 6202}
STORES = ("object", "container", "account")
PARTITION_POWER = 1


def write_rings(addresses: list[str]) -> None:
    """Gives each storage node one replica of every partition."""
    from swift.common.ring import RingData  # type: ignore[import]
    replicas = [array("H", [i] * 2 ** PARTITION_POWER) for i in range(len(addresses))]
    for store in STORES:
        disks = [{"id": i, "region": 1, "zone": i, "weight": 1, "device": "d", "ip": address,
                  "port": PORTS[store]} for i, address in enumerate(addresses)]
        RingData(replicas, disks, 32 - PARTITION_POWER).save(f"{store}.ring.gz")


def run(service: str) -> None:
    section = "object-replicator" if service == "replicator" else "swift-hash"
    conf = utils.readconf(utils.SWIFT_CONF_FILE, section)  # Each section includes the defaults.
    logger = utils.get_logger(conf, service, log_to_console=True)
    if service == "replicator":
        from swift.obj.replicator import ObjectReplicator  # type: ignore[import]
        ObjectReplicator(conf, logger).run_forever()
    else:
        from swift.common import wsgi
        # With poll(), eventlet spins through the last millisecond of each timer, which is slow in
        # virtual time. select() is Swift's own second choice.
        wsgi.get_hub = lambda: "selects"
        listener = wsgi.get_socket({"bind_port": PORTS[service]})
        wsgi.run_server(conf, logger, listener, {"server": service, "log_name": service})


def main() -> None:
    # This comes before the other imports, which would read /etc/swift/swift.conf.
    utils.set_swift_dir(os.getcwd())
    utils.eventlet_monkey_patch()
    write_rings(sys.argv[2].split(","))
    if sys.argv[1] == "proxy":
        return run("proxy")
    Path("disks/d").mkdir(parents=True, exist_ok=True)
    Path("disks/d/.ismount").touch()  # Swift takes a directory with this file for a mounted disk.
    from swift.common import wsgi  # noqa: F401 (imported once for all services)
    for service in (*STORES, "replicator"):
        if os.fork() == 0:
            return run(service)
    status = os.wait()[1]
    if os.WIFSIGNALED(status):  # A fault could excuse an exit, so the node ends by the same signal.
        os.kill(os.getpid(), os.WTERMSIG(status))
    sys.exit(f"a service ended with the wait status {status}")


if __name__ == "__main__":
    main()
