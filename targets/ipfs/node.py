"""Creates the repository of a private node at the first start, and then runs Kubo.

usage: node.py ADDRESS SYNC_BLOCKS SERVE, with the values of these settings in target.json
"""
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

# This key is not a secret. It keeps the nodes from speaking with those of the public network.
SWARM_KEY = "/key/swarm/psk/1.0.0/\n/base16/\n" + "fa17" * 16 + "\n"


def create_repository(path: Path, address: str, sync_blocks: str, serve: str) -> None:
    draft = path.with_name("draft")
    shutil.rmtree(draft, ignore_errors=True)
    # This profile removes bootstrap peers, delegated routers and DNS resolvers, and switches off
    # mDNS, port mapping, AutoConf and AutoTLS. `init` itself does not use the network.
    subprocess.run(["ipfs", "init", "--profile", "test"], check=True,
                   env=os.environ | {"IPFS_PATH": str(draft)})
    config = json.loads((draft / "config").read_text())
    config["Addresses"] = {"Swarm": [f"/ip4/{address}/tcp/4001"], "API": f"/ip4/{address}/tcp/5001"}
    config["Routing"] = {"Type": "none", "DelegatedRouters": []}
    config["Provide"] = {"Enabled": False}
    config["HTTPRetrieval"] = {"Enabled": False}
    config["AutoNAT"] = {"ServiceMode": "disabled"}
    config["Version"] = {"SwarmCheckEnabled": False}
    config["Plugins"] = {"Plugins": {"telemetry": {"Disabled": True}}}
    config["Swarm"]["Transports"] = {"Network": {"Relay": False, "Websocket": False}}
    config["Bitswap"] = {"ServerEnabled": serve == "true"}
    [blocks] = [each for each in config["Datastore"]["Spec"]["mounts"]
                if each["mountpoint"] == "/blocks"]
    blocks.get("child", blocks)["sync"] = sync_blocks == "true"
    (draft / "config").write_text(json.dumps(config, indent=2))
    (draft / "swarm.key").write_text(SWARM_KEY)
    draft.rename(path)


if __name__ == "__main__":
    repository = Path(os.environ["IPFS_PATH"])
    if not repository.exists():
        create_repository(repository, *sys.argv[1:])
    os.execvp("ipfs", ["ipfs", "daemon", "--migrate=false"])
