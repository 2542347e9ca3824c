"""A client of Consul's locks, with py-consul: reads operations, prints their outcomes."""
import json
import os
import sys
from typing import Any

from consul import Consul, ConsulException, NotFound  # type: ignore[import]
from consul.exceptions import ClientError  # type: ignore[import]

Message = dict[str, Any]
# An operation takes two requests. OSError includes the network errors of the library.
TIMEOUT = float(os.environ["FAULTLINE_TIMEOUT"]) / 2
ERRORS = (ConsulException, OSError)


class Client:
    """One logical process, which holds its locks with a session of its own."""

    def __init__(self) -> None:
        self.consul = Consul(os.environ["FAULTLINE_ADDRESS"], 8500, connections_timeout=TIMEOUT)
        self.session = ""

    def keep_session(self) -> None:
        """Renews the session, or creates one if Consul has ended it and released its locks."""
        try:
            if self.session:
                self.consul.session.renew(self.session)
                return
        except NotFound:
            pass
        # Without a lock delay, only the fencing token protects against the previous holder.
        self.session = self.consul.session.create(ttl=10, lock_delay=0)

    def acquire(self, key: str) -> Message:
        """Locks in a transaction, since only its answer has the LockIndex of this very grant."""
        lock = {"KV": {"Verb": "lock", "Key": key, "Session": self.session}}
        try:
            granted = self.consul.txn.put([lock])["Results"][0]["KV"]
        except ClientError as error:  # status 409: the transaction was rolled back
            is_taken = "lock is already held" in str(error)  # Or else the session may have ended.
            return {"type": "fail", "error": "taken" if is_taken else "rolled-back"}
        return {"type": "ok", "value": granted["LockIndex"]}

    def release(self, key: str) -> Message:
        if self.consul.kv.put(key, None, release=self.session):
            return {"type": "ok"}
        return {"type": "fail", "error": "not-held"}

    def invoke(self, op: Message) -> Message:
        outcome = "fail"
        try:
            self.keep_session()
            outcome = "info"
            return (self.acquire if op["f"] == "acquire" else self.release)(f"lock{op['key']}")
        except ERRORS as error:
            why = str(error) if isinstance(error, ConsulException) else type(error).__name__
            return {"type": outcome, "error": why}


def main() -> None:
    client, process = Client(), None
    for line in sys.stdin:
        op = json.loads(line)
        if op.get("process") != process:
            client.session, process = "", op["process"]
        print(json.dumps(client.invoke(op)), flush=True)


if __name__ == "__main__":
    main()
