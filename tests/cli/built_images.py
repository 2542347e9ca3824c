"""Builds container images from this machine's programs, in the format of `docker save`."""
import hashlib
import io
import json
import re
import shutil
import subprocess
import tarfile
from pathlib import Path
from typing import Any, NamedTuple, Union


class Link(NamedTuple):
    to: str


# A text is an executable file, a path is copied, and None is a folder.
Files = dict[str, Union[str, Path, Link, None]]
MUSL = Path("/lib/ld-musl-x86_64.so.1")


def tar_of(files: Files) -> bytes:
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w") as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name.lstrip("/"))
            entry.mode = 0o755
            body = b""
            if content is None:
                entry.type = tarfile.DIRTYPE
            elif isinstance(content, Link):
                entry.type, entry.linkname = tarfile.SYMTYPE, content.to
            else:
                body = content.read_bytes() if isinstance(content, Path) else content.encode()
            entry.size = len(body)
            archive.addfile(entry, io.BytesIO(body))
    return data.getvalue()


def with_libraries(name: str) -> Files:
    """Returns a program of this machine, and the libraries that it names."""
    program = shutil.which(name)
    assert program is not None
    listed = subprocess.run(["ldd", program], capture_output=True, text=True).stdout
    files: Files = {path: Path(path) for path in re.findall(r"(/\S+) \(0x", listed)}
    return files | {f"/bin/{name}": Path(program)}


def like_alpine() -> Files:
    """Returns BusyBox and musl, with the absolute links and the accounts that Alpine has."""
    applets = subprocess.check_output(["busybox", "--list"], text=True).split()
    files: Files = {f"/bin/{name}": Link("/bin/busybox") for name in applets}
    return files | with_libraries("busybox") | {
        str(MUSL): MUSL, "/run": None, "/var/run": Link("/run"), "/tmp": None,
        "/etc/passwd": "root:x:0:0::/root:/bin/sh\nshop:x:70:71::/home/shop:/bin/sh\n",
        "/etc/group": "root:x:0:\nshop:x:71:\nstaff:x:50:shop\n"}


class Image(NamedTuple):
    layers: list[Files]
    config: dict[str, Any] = {}


def save(path: Path, images: dict[str, Image]) -> dict[str, str]:
    """Writes an archive, and returns the digest of each image."""
    blobs: dict[str, bytes] = {}

    def add(data: bytes) -> str:
        digest = hashlib.sha256(data).hexdigest()
        blobs[digest] = data
        return digest

    manifest = []
    for name, image in images.items():
        layers = [add(tar_of(layer)) for layer in image.layers]
        config = {"architecture": "amd64", "os": "linux", "config": image.config,
                  "rootfs": {"type": "layers", "diff_ids": [f"sha256:{one}" for one in layers]}}
        manifest.append({"Config": add(json.dumps(config).encode()), "RepoTags": [name],
                         "Layers": layers})
    with tarfile.open(path, "w") as archive:
        for name, data in (blobs | {"manifest.json": json.dumps(manifest).encode()}).items():
            entry = tarfile.TarInfo(name)
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return {name: f"sha256:{entry['Config']}" for name, entry in zip(images, manifest)}
