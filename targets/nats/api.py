"""Sends the calls of api.json to JetStream. Each call is the method of Calls with that name."""
import json
import os
import signal
import socket
import sys
import time
from contextlib import suppress
from typing import Any, Optional, Sequence
from zlib import crc32

from client import (  # type: ignore[import]
    NO_MESSAGE, NO_STREAM, PATIENCE, Connection, Message, Refused)

MAX_REPLICAS = 5
MAX_LISTED = 40  # messages of one stream
# Faultline waits 3 s. The socket's timeout is not enough, since each PING restarts it.
MAX_CALL_SECONDS = 2.8
FETCH_NS = 100_000_000  # how long a fetch waits for messages
# These errors leave the outcome open: the cluster is incomplete, has no peers, is not active, not
# assigned, not available or not led from here; resources are lacking; Raft failed; the stream or
# the consumer is offline.
UNAVAILABLE = (10004, 10005, 10006, 10007, 10008, 10009, 10023, 10041, 10118, 10119, 10194, 10195)


class ApiError(Exception):
    """JetStream refused a call by its rules."""

    def __init__(self, description: str, code: int = 0) -> None:
        super().__init__(description)
        self.code = code


def checked(answer: Message) -> Message:
    """Returns the answer, or raises the error in it."""
    error = answer.get("error")
    if error is None:
        return answer
    if error.get("err_code") in UNAVAILABLE:
        raise ConnectionError(error["description"])
    raise ApiError(error.get("description", "error"), error.get("err_code", 0))


def from_leader(info: Message) -> Message:
    """Rejects the information that any replica may send while its group has no leader."""
    if not info.get("cluster", {}).get("leader"):
        raise Refused("no-leader")
    return info


def without_noise(stream: Message) -> Message:
    """Drops `first_ts` of an empty stream, where it is zero or comes from the server's clock."""
    if not stream["state"]["messages"]:
        del stream["state"]["first_ts"]
    if not stream["state"]["last_seq"]:  # Before the first message, 0 and 1 mean the same.
        stream["state"]["first_seq"] = 0
    return stream


def by_name(items: Optional[list[Message]]) -> Message:
    return {item["name"]: item for item in items or []}


class Calls:
    def __init__(self, address: str, nodes: int) -> None:
        self.connection = Connection(address)
        self.nodes = nodes

    def _request(self, subject: str, body: Optional[Message] = None) -> Message:
        encoded = json.dumps(body).encode() if body else b""
        return checked(self.connection.ask(f"$JS.API.{subject}", encoded))

    def _stream(self, stream: str, **options: Any) -> Message:
        return from_leader(self._request(f"STREAM.INFO.{stream}", options))

    def _consumer(self, stream: str, consumer: str) -> Message:
        return from_leader(self._request(f"CONSUMER.INFO.{stream}.{consumer}"))

    def _names(self) -> list[str]:
        return self._request("STREAM.NAMES")["streams"] or []

    def _ensure_stream(self, stream: str, config: Optional[Message]) -> None:
        try:
            self._stream(stream)
        except ApiError as error:
            if error.code != NO_STREAM or config is None:
                raise
            self.create_stream(stream, config)
            time.sleep(0.05)  # The answer may overtake the subscription of the new leader.

    def create_stream(self, stream: str, config: Message) -> Message:
        return self._request(f"STREAM.CREATE.{stream}", {
            "name": stream, "subjects": [f"{stream}.>"], "storage": "file",
            "num_replicas": min(self.nodes, MAX_REPLICAS), **config})

    def update_stream(self, stream: str, change: Message) -> Message:
        return self._request(f"STREAM.UPDATE.{stream}", self._stream(stream)["config"] | change)

    def delete_stream(self, stream: str) -> Message:
        return self._request(f"STREAM.DELETE.{stream}")

    def back_up(self, stream: str) -> Message:
        """Downloads an archive of the stream and its consumers, after a check of all messages."""
        self._stream(stream)  # This also opens the connection.
        self.connection.number += 1
        inbox = f"{self.connection.inbox}.backup.{self.connection.number}"
        self.connection.socket.sendall(f"SUB {inbox} {inbox}\r\n".encode())
        options = {"deliver_subject": inbox, "jsck": True}
        answer = self._request(f"STREAM.SNAPSHOT.{stream}", options)
        while True:
            words, part = self.connection.receive()
            if words[2].decode() == inbox and (words[0] == b"HMSG" or not part):
                break
        self.connection.socket.sendall(f"UNSUB {inbox}\r\n".encode())
        if part and not part.startswith(b"NATS/1.0 204"):  # The last message has at most a status.
            raise Refused("aborted")
        return answer

    def purge(self, stream: str, **options: Any) -> Message:
        return self._request(f"STREAM.PURGE.{stream}", options)

    def delete_message(self, stream: str, **options: Any) -> Message:
        return self._request(f"STREAM.MSG.DELETE.{stream}", options)

    def publish(self, stream: str, key: str, data: str = "", repeat: int = 1,
                headers: Optional[Message] = None, if_missing: Optional[Message] = None) -> Message:
        """Stores `data`, `repeat` times in a row, as one message of the subject STREAM.KEY."""
        lines = "".join(f"{name}: {value}\r\n" for name, value in (headers or {}).items())
        message = (f"{stream}.{key}", data.encode() * repeat, lines)
        try:
            return checked(self.connection.ask(*message))
        except Refused:  # Nobody listens, so the stream is missing or has no leader.
            self._ensure_stream(stream, if_missing)
        try:
            return checked(self.connection.ask(*message))
        except Refused as error:  # The call may have created the stream.
            raise ConnectionError(error) from error

    # These calls differ only in their headers.
    publish_if = publish_after_id = publish_once = publish_marker = increment = publish

    def publish_batch(self, stream: str, keys: list[str], batch: str) -> Message:
        """The batch is atomic if the stream allows that. Otherwise each message stands alone."""
        is_atomic = self._stream(stream)["config"].get("allow_atomic")
        answer: Message = {}
        for number, key in enumerate(keys, 1):
            headers = {"Nats-Batch-Id": batch, "Nats-Batch-Sequence": number}
            if number == len(keys):
                headers["Nats-Batch-Commit"] = 1
            try:
                answer = self.publish(stream, key, batch, headers=headers if is_atomic else None)
            except Refused as error:  # The earlier messages may be stored.
                raise ConnectionError(error) from error
        return answer

    def create_consumer(self, stream: str, consumer: str, config: Message,
                        start: Optional[Message] = None,
                        if_missing: Optional[Message] = None) -> Message:
        self._ensure_stream(stream, if_missing)
        return self._request(f"CONSUMER.DURABLE.CREATE.{stream}.{consumer}", {
            "stream_name": stream, "config": {"durable_name": consumer, **config, **(start or {})}})

    def update_consumer(self, stream: str, consumer: str, change: Message) -> Message:
        config = self._consumer(stream, consumer)["config"]
        return self.create_consumer(stream, consumer, config | change)

    def delete_consumer(self, stream: str, consumer: str) -> Message:
        return self._request(f"CONSUMER.DELETE.{stream}.{consumer}")

    def _require_level(self, level: int) -> None:
        """A server does not answer calls that are newer than its level of the API."""
        if self._request("INFO")["api"].get("level", 0) < level:
            raise ApiError("unsupported")

    def pause_consumer(self, stream: str, consumer: str, **options: Any) -> Message:
        self._require_level(1)
        return self._request(f"CONSUMER.PAUSE.{stream}.{consumer}", options)

    def reset_consumer(self, stream: str, consumer: str, **options: Any) -> Message:
        self._require_level(4)
        self._consumer(stream, consumer)  # Nobody would answer for a missing consumer.
        return self._request(f"CONSUMER.RESET.{stream}.{consumer}", options)

    def _pull(self, stream: str, consumer: str, batch: int) -> list[Message]:
        # Messages arrive under their own subjects, so only a new subscription identifies them.
        self.connection.number += 1
        inbox = f"{self.connection.inbox}.pull.{self.connection.number}"
        body = json.dumps({"batch": batch, "expires": FETCH_NS})
        self.connection.socket.sendall(
            f"SUB {inbox} {inbox}\r\nPUB $JS.API.CONSUMER.MSG.NEXT.{stream}.{consumer} {inbox} "
            f"{len(body)}\r\n{body}\r\n".encode())
        messages: list[Message] = []
        while len(messages) < batch:
            words, _ = self.connection.receive()
            subject, subscription, reply = (word.decode() for word in words[1:4])
            if subject == inbox:  # a status, such as 408 Request Timeout
                break
            if subscription == inbox:
                messages.append({"subject": subject, "reply": reply})
        self.connection.socket.sendall(f"UNSUB {inbox}\r\n".encode())
        return messages

    def fetch(self, stream: str, consumer: str, batch: int, acks: Sequence[str] = ()) -> Message:
        """Fetches up to `batch` messages, and answers the first ones with `acks`."""
        config = self._consumer(stream, consumer)["config"]
        messages = self._pull(stream, consumer, batch)
        if config["ack_policy"] != "none":
            with suppress(Refused):  # The fetch has taken effect, so the call must not fail.
                for message, kind in zip(messages, acks):
                    self.connection.ask(message["reply"], kind.encode())
        return {"messages": messages}

    def ack(self, reply: str, kind: str) -> Message:
        if not reply:
            raise ApiError("nothing was fetched")
        # The subject is $JS.ACK.[DOMAIN.ACCOUNT.]STREAM.CONSUMER.DELIVERIES.SEQ.NUMBER.TIME.PENDING
        stream, consumer, _, seq, number = reply.split(".")[-7:-2]
        info = self._consumer(stream, consumer)
        # The message may come from an earlier consumer of that name. Such an ack gets no answer.
        if (info["config"]["ack_policy"] == "none" or int(seq) > info["delivered"]["stream_seq"]
                or int(number) > info["delivered"]["consumer_seq"]):
            raise ApiError("the consumer expects no such ack")
        return self.connection.ask(reply, kind.encode())

    def step_down(self, stream: str, consumer: Optional[str] = None) -> Message:
        answer = self._request(f"CONSUMER.LEADER.STEPDOWN.{stream}.{consumer}" if consumer
                               else f"STREAM.LEADER.STEPDOWN.{stream}")
        time.sleep(0.5)  # Requests are dropped by design until the next leader has taken over.
        return answer

    def streams(self) -> Message:
        return {name: without_noise(self._stream(name, deleted_details=True, subjects_filter=">"))
                for name in self._names()}

    def consumers(self) -> Message:
        return {stream: {name: self._consumer(stream, name)
                         for name in self._request(f"CONSUMER.NAMES.{stream}")["consumers"] or []}
                for stream in self._names()}

    def _list(self, subject: str, field: str) -> Message:
        answer = self._request(subject)
        if answer.get("missing"):
            raise Refused("no-leader")
        return by_name([from_leader({"name": info["config"].get("name"), **info})
                        for info in answer[field] or []])

    def lists(self) -> Message:
        """Returns the configurations that the leader of the metadata gathers from all others."""
        return {name: {"config": stream["config"],
                       "consumers": {consumer: {"config": info["config"]} for consumer, info in
                                     self._list(f"CONSUMER.LIST.{name}", "consumers").items()}}
                for name, stream in self._list("STREAM.LIST", "streams").items()}

    def _get(self, stream: str, **which: Any) -> Optional[Message]:
        try:
            message = self._request(f"STREAM.MSG.GET.{stream}", which)["message"]
        except ApiError as error:
            if error.code != NO_MESSAGE:
                raise
            return None
        if len(data := message.get("data", "")) > 100:
            message["data"] = f"{data[:20]}... ({len(data)} characters, CRC {crc32(data.encode())})"
        return message

    def messages(self, stream: str) -> Message:
        """Returns the oldest messages, and the last message of each subject."""
        subjects = self._stream(stream, subjects_filter=">")["state"].get("subjects") or {}
        oldest: list[Message] = []
        seq = 1
        while len(oldest) < MAX_LISTED and (found := self._get(stream, seq=seq, next_by_subj=">")):
            oldest.append(found)
            seq = found["seq"] + 1
        return {"oldest": oldest,
                "last": [self._get(stream, last_by_subj=subject) for subject in sorted(subjects)]}

    def replicas(self) -> Message:
        """Returns the server's own copies of the streams and consumers. Streams whose messages
        depend on consumers are listed as `queues`, so that their findings are grouped apart."""
        if self.nodes > MAX_REPLICAS:  # The servers then hold different streams by design.
            return {}
        with socket.create_connection((self.connection.address, 8222), PATIENCE) as monitor:
            monitor.sendall(b"GET /jsz?accounts=1&streams=1&consumers=1&config=1 HTTP/1.0\r\n\r\n")
            report = json.loads(monitor.makefile("rb").read().partition(b"\r\n\r\n")[2])
        streams = by_name(by_name(report.get("account_details")).get("$G", {}).get("stream_detail"))
        groups: Message = {"logs": {}, "queues": {}}
        for name, stream in streams.items():
            stream["consumer_detail"] = by_name(stream.get("consumer_detail"))
            for consumer in stream["consumer_detail"].values():
                if consumer.get("config", {}).get("max_deliver") == 1:
                    del consumer["num_redelivered"]  # Only the leader reports 0 in this case.
            is_log = stream["config"]["retention"] == "limits"
            groups["logs" if is_log else "queues"][name] = without_noise(stream)
        return groups


def time_out(*_: Any) -> None:
    raise socket.timeout


def carry_out(calls: Calls, op: Message) -> Message:
    signal.setitimer(signal.ITIMER_REAL, MAX_CALL_SECONDS)
    try:
        return {"type": "ok", "value": getattr(calls, op["f"])(**(op.get("value") or {}))}
    except ApiError as error:
        return {"type": "refused", "error": str(error)}
    except Refused as error:
        return {"type": "fail", "error": str(error)}
    except (OSError, json.JSONDecodeError) as error:
        calls.connection.socket = None
        is_timeout = isinstance(error, socket.timeout)
        return {"type": "info", "error": "timeout" if is_timeout else str(error)}
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)


def main() -> None:
    signal.signal(signal.SIGALRM, time_out)
    nodes = len(os.environ["FAULTLINE_ADDRESSES"].split(","))
    calls = Calls(os.environ["FAULTLINE_ADDRESS"], nodes)
    for line in sys.stdin:
        print(json.dumps(carry_out(calls, json.loads(line))), flush=True)


if __name__ == "__main__":
    main()
