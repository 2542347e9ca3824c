"""What a run shows of the effects of its faults: from the logs of the probe's nodes, or from the
messages of the simulated Raft. The nodes are called a (the first leader), b and c."""
import json
import re
import subprocess
from collections import namedtuple

Op = namedtuple("Op", "time process type f key value error", defaults=[None] * 3)
Arrival = namedtuple("Arrival", "place latency")
SECOND = 1e9
FIRST_KEY = 50
LOOK_MS = 500  # Every look is followed by a wait of this length.


class Run:
    def __init__(self, code, folder):
        self.code, self.folder = code, folder
        lines = (folder / "history.jsonl").read_text().splitlines()[1:]
        self.history = [Op(*json.loads(line)) for line in lines]
        healed = [i for i, op in enumerate(self.history) if op.f == "healed"]
        self.main = self.history[:min(healed, default=None)]
        steps = folder / "steps.txt"
        named = re.findall(r"\b([abc]) is (n\d)", steps.read_text() if steps.exists() else "")
        self.node = dict(named) or {"a": "n1", "b": "n2", "c": "n3"}

    def log(self, name):
        """A container's log also has the earlier cases, each of which has ended with a reset."""
        text = (self.folder / f"{self.node[name]}.log").read_text(errors="replace")
        return text.rpartition('{"event": "reset"')[2]

    def lives(self):
        """Returns how often a, b and c were started, as in [1, 2, 1]."""
        return [self.log(name).count("starts with") for name in "abc"]

    def calls(self, f, type="invoke"):
        """Leaves out the first write, which all scenarios have."""
        return [op for op in self.main if op.f == f and op.type == type
                and (op.key is None or op.key % 1_000_000 != FIRST_KEY)]

    def written(self):
        return [op.value for op in self.calls("write", "ok")]

    def asked(self, op):
        """Returns the name of the node whose client made the call."""
        return next(name for name, node in self.node.items() if node == f"n{op.process % 3 + 1}")

    def time_of_write(self, value):
        return next(op.time for op in self.calls("write") if op.value == value) / SECOND

    def waited(self):
        """Returns whether the write of 9 came after the second that follows the write of 8."""
        return self.time_of_write(9) - self.time_of_write(8) >= 1

    def answered(self, look=0):
        """Returns the nodes whose clients got an answer to the look, as in "ac"."""
        answers = [op for op in self.main if op.process != "nemesis"
                   and op.key % 1_000_000 == 1000 + look
                   and (op.type == "ok" or op.error == "looked")]
        return "".join(sorted(map(self.asked, answers)))

    def leaders(self):
        marks = [op.value[0] for op in self.calls("leader")]
        return "".join(name for mark in marks for name in "abc" if self.node[name] == mark)

    def links(self, look=0):
        """Returns those of a's links on which a message of the look has arrived, as in "ab ba"."""
        return " ".join(link for link in ("ab", "ac", "ba", "ca") if self.arrivals(link, look))

    def latencies(self, link, look=0):
        return [arrival.latency for arrival in self.arrivals(link, look)]


class ProbedRun(Run):
    is_simulated = False

    def events(self, name, *kinds):
        events = [json.loads(line) for line in re.findall(r'\{"event".*\}', self.log(name))]
        return [event for event in events if event["event"] in kinds]

    def looked(self, name, look=0):
        return next(event for event in self.events(name, "look") if event["look"] == look)

    def arrivals(self, link, look=0):
        return [Arrival(event["place"], event["latency"])
                for event in self.events(link[1], "datagram")
                if event.get("look") == look and event.get("sender") == self.node[link[0]]]

    def up(self, look=0):
        return self.answered(look)

    def commands(self, kind):
        return [event["argument"] for event in self.events("a", kind)]

    def lost_writes(self, names="abc"):
        """Each look appends to a file without a sync."""
        sizes = [[event["notes"] for event in self.events(name, "noted", "starts with")]
                 for name in names]
        return any(some != sorted(some) for some in sizes)


class SimulatedRun(Run):
    """A look is the time from its reads to the end of the wait after them."""

    is_simulated = True

    def __init__(self, code, folder, program):
        super().__init__(code, folder)
        said = subprocess.run([program, "messages", folder, "--json"], capture_output=True,
                              text=True, check=True).stdout
        events = map(json.loads, said.splitlines())
        self.messages = [event for event in events if event["kind"] == "message"]

    def sent(self, look):
        times = [op.time for op in self.main
                 if op.f == "read" and op.key % 1_000_000 == 1000 + look]
        return [message for message in self.messages
                if min(times) < message["time"] < max(times) + 0.9 * LOOK_MS * 1e6]

    def arrivals(self, link, look=0):
        ends = self.node[link[0]], self.node[link[1]]
        sent = [one for one in self.sent(look) if (one["from"], one["to"]) == ends]
        arrived = sorted((one["arrived"], place, one["time"])
                         for place, one in enumerate(sent) if "arrived" in one
                         for _ in range(one.get("copies", 1)))
        return [Arrival(place, (end - begin) / SECOND) for end, place, begin in arrived]

    def up(self, look=0):
        # The host of a dead node refuses connections.
        senders = {one["from"] for one in self.sent(look) if not one["text"].startswith("refusal")}
        return "".join(name for name in "abc" if self.node[name] in senders)
