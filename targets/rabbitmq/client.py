"""A client of RabbitMQ's quorum queues: one op a line on stdin, its outcome on stdout.

With the arguments `setup ADDRESS NODES` it declares the first queues instead.
"""
import gc
import json
import os
import signal
import sys
from typing import Any

import pika  # type: ignore[import]
from pika.exceptions import UnroutableError  # type: ignore[import]

FIRST_QUEUES = 12  # Queues for further keys are declared during the test.
PERSISTENT = pika.BasicProperties(delivery_mode=2)
Message = dict[str, Any]


class Timeout(BaseException):
    """Interrupts pika, whose calls have no time limit, and which catches every Exception."""


def time_out(*_: object) -> None:
    raise Timeout


class Client:
    def __init__(self, address: str, nodes: int) -> None:
        self.parameters = pika.ConnectionParameters(address, heartbeat=0)
        # By default a queue has three replicas, and drops a message after 20 deliveries.
        self.arguments = {"x-queue-type": "quorum", "x-quorum-initial-group-size": nodes,
                          "x-delivery-limit": -1}
        self.channel: Any = None
        self.declared: set[str] = set()

    def open(self, key: int) -> str:
        """Connects and declares the key's queue, unless that is done. Returns the queue's name."""
        if self.channel is None:
            self.channel = pika.BlockingConnection(self.parameters).channel()
            self.channel.confirm_delivery()
        queue = f"q{key}"
        if queue not in self.declared:
            self.channel.queue_declare(queue, durable=True, arguments=self.arguments)
            self.declared.add(queue)
        return queue

    def enqueue(self, queue: str, value: int) -> Message:
        try:
            self.channel.basic_publish("", queue, str(value), PERSISTENT, mandatory=True)
        except UnroutableError:
            return {"type": "fail", "error": "unroutable"}
        return {"type": "ok"}

    def dequeue(self, queue: str) -> Message:
        delivery, _, body = self.channel.basic_get(queue)
        if delivery is None:
            return {"type": "fail", "error": "empty"}
        self.channel.basic_ack(delivery.delivery_tag)
        return {"type": "ok", "value": int(body)}

    def carry_out(self, op: Message) -> Message:
        outcome = "fail"
        try:
            signal.setitimer(signal.ITIMER_REAL, float(os.environ["FAULTLINE_TIMEOUT"]))
            try:
                queue = self.open(op["key"])
                outcome = "info"
                if op["f"] == "enqueue":
                    return self.enqueue(queue, op["value"])
                return self.dequeue(queue)
            finally:
                signal.setitimer(signal.ITIMER_REAL, 0)
        except (Timeout, Exception) as error:
            print(op, repr(error), file=sys.stderr)
            answer = {"type": outcome, "error": type(error).__name__}
        # pika's close() would wait for the node, so the garbage collector closes the socket.
        self.channel = None
        gc.collect()
        return answer


def main() -> None:
    if sys.argv[1:2] == ["setup"]:
        client = Client(sys.argv[2], int(sys.argv[3]))
        for key in range(FIRST_QUEUES):
            client.open(key)
        client.channel.connection.close()
        return
    signal.signal(signal.SIGALRM, time_out)
    nodes = len(os.environ["FAULTLINE_ADDRESSES"].split(","))
    client = Client(os.environ["FAULTLINE_ADDRESS"], nodes)
    for line in sys.stdin:
        print(json.dumps(client.carry_out(json.loads(line))), flush=True)


if __name__ == "__main__":
    main()
