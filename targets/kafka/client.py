"""A client of Kafka, in which the log 7 is the topic log-7. usage: ACKS|setup|elect BROKERS"""
import json
import os
import sys
import time
from typing import Any

import confluent_kafka as kafka  # type: ignore[import]
from confluent_kafka.admin import AdminClient, NewTopic  # type: ignore[import]

TIMEOUT = float(os.environ.get("FAULTLINE_TIMEOUT", 3)) * 0.8
COMMON = {"bootstrap.servers": sys.argv[2], "reconnect.backoff.max.ms": 500, "log_level": 3,
          "socket.timeout.ms": 5000, "socket.connection.setup.timeout.ms": 3000,
          "topic.metadata.refresh.interval.ms": 3000}
GROUP = {"group.id": "faultline", "auto.commit.interval.ms": 500, "auto.offset.reset": "error",
         "allow.auto.create.topics": True, "fetch.wait.max.ms": 200}
Answer = dict[str, Any]


def partitions(offsets: dict[int, int]) -> list[Any]:
    return [kafka.TopicPartition(f"log-{log}", 0, offset) for log, offset in offsets.items()]


def offsets_of(answers: list[Any]) -> dict[int, int]:
    if errors := [answer.error for answer in answers if answer.error]:
        raise kafka.KafkaException(errors[0])
    return {int(answer.topic.removeprefix("log-")): answer.offset for answer in answers}


class Client:
    def __init__(self, acks: str) -> None:
        # Only acks=all allows idempotence. Without it a retry could write a message twice.
        retries = {"enable.idempotence": "true"} if acks == "all" else {"retries": "0"}
        self.producer = kafka.Producer(COMMON | retries | {"acks": acks, "linger.ms": 0})
        self.consumer = kafka.Consumer(COMMON | GROUP)
        self.positions: dict[int, int] = {}  # the next offset of each assigned log

    def send(self, op: Answer) -> Answer:
        """After a timeout the producer keeps the message, and goes on trying to deliver it."""
        reports: list[Any] = []
        self.producer.produce(f"log-{op['key']}", str(op["value"]), partition=0,
                              on_delivery=lambda *report: reports.append(report))
        deadline = time.monotonic() + TIMEOUT
        while not reports and (left := deadline - time.monotonic()) > 0:
            self.producer.poll(left)
        error, message = reports[0] if reports else (None, None)
        if error or message is None or message.offset() is None:
            return {"type": "info", "error": error.name() if error else "unconfirmed"}
        return {"type": "ok", "value": [message.offset(), op["value"]]}

    def move_to(self, positions: dict[int, int]) -> Answer:
        self.consumer.assign(partitions(positions))
        self.positions = positions
        return {"type": "ok"}

    def ends(self, logs: Any) -> dict[int, int]:
        wanted = partitions(dict.fromkeys(logs, kafka.OFFSET_END))
        return offsets_of(self.consumer.offsets_for_times(wanted, TIMEOUT / 2)) if logs else {}

    def assign(self, op: Answer) -> Answer:
        new = partitions({log: 0 for log in op["value"] if log not in self.positions})
        known = self.positions | offsets_of(self.consumer.committed(new, TIMEOUT) if new else [])
        return self.move_to({log: max(known[log], 0) for log in op["value"]})  # < 0: no commit

    def rewind(self, op: Answer) -> Answer:
        self.ends(op["value"])  # This fails unless every log has a leader.
        return self.move_to(dict.fromkeys(op["value"], 0))

    def poll(self, _: Answer) -> Answer:
        """The answer is empty only if the leaders confirm that nothing follows."""
        if (message := self.consumer.poll(0)) is None:
            if all(0 <= end <= self.positions[n] for n, end in self.ends(self.positions).items()):
                return {"type": "ok", "value": []}
            message = self.consumer.poll(TIMEOUT / 2)
        polled: dict[int, list[list[int]]] = {}
        failure = {"type": "fail", "error": "nothing-fetched"}
        while message is not None:
            if message.error():
                failure["error"] = message.error().name()
            else:
                log = int(message.topic().removeprefix("log-"))
                polled.setdefault(log, []).append([message.offset(), int(message.value())])
                self.positions[log] = message.offset() + 1
            message = self.consumer.poll(0)
        return {"type": "ok", "value": list(polled.items())} if polled else failure

    def leader(self, _: Answer) -> Answer:
        topics = self.producer.list_topics(timeout=TIMEOUT).topics.values()
        leaders = {part.leader for topic in topics for part in topic.partitions.values()}
        return {"type": "ok", "value": [f"n{leader}" for leader in sorted(leaders) if leader > 0]}


def serve(client: Client) -> None:
    process = None
    for op in map(json.loads, sys.stdin):
        if op.get("process") != process:
            process = op.get("process")
            client.move_to({})
        try:
            answer = getattr(client, op["f"])(op)
        except kafka.KafkaException as error:
            if error.args[0].fatal() or error.args[0].code() == kafka.KafkaError._FATAL:
                sys.exit(str(error))  # The producer is unusable; a new client takes its place.
            answer = dict(type="info" if op["f"] == "send" else "fail", error=error.args[0].name())
        print(json.dumps(answer), flush=True)


if sys.argv[1] == "setup":  # Later topics are created when a client first uses them.
    admin = AdminClient(COMMON)
    missing = {f"log-{log}" for log in range(24)} - set(admin.list_topics(timeout=30).topics)
    for created in admin.create_topics(list(map(NewTopic, missing))).values() if missing else []:
        created.result()
    kafka.Consumer(COMMON | GROUP).committed(partitions({0: 0}), 60)  # creates the offsets topic
elif sys.argv[1] == "elect":
    admin = AdminClient(COMMON)
    admin.elect_leaders(kafka.ElectionType.PREFERRED).result()
else:
    serve(Client(sys.argv[1]))
