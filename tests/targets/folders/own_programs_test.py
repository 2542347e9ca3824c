"""The servers and clients that we wrote around a system neither hide a failure nor add one."""
import http.client
import json
import os
import runpy
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

from clients_test import ADDRESSES, OK, PATIENCE, TARGETS, System, fail, is_installed

BROKEN_LIBRARY = """
import threading
from unittest.mock import Mock
FAIL_REASON, SyncObjConf, SyncObjConsumer, replicated = Mock(), dict, object, Mock()
def SyncObj(*_, **__):
    threading.Thread(target=[].pop).start()
    return Mock()
"""


class OwnProgramsTest(unittest.TestCase):
    def test_an_exception_in_the_thread_of_pysyncobj_ends_the_node(self):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "pysyncobj.py").write_text(BROKEN_LIBRARY)
            ended = subprocess.run(
                [sys.executable, TARGETS / "pysyncobj/server.py", "--name=n1", "--peers=",
                 "--address=127.0.0.1:0", "--port=0"], env=os.environ | {"PYTHONPATH": folder},
                capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(ended.returncode, 1)
        self.assertRegex(ended.stderr, "(?s)^Exception in thread .*IndexError")

    def test_the_client_of_postgresql_survives_a_failed_rollback(self):
        driver = mock.MagicMock(Error=OSError)
        driver.errors = mock.Mock(SerializationFailure=EOFError, DeadlockDetected=EOFError,
                                  UniqueViolation=EOFError)
        connection = driver.connect.return_value
        connection.commit.side_effect, connection.rollback.side_effect = EOFError, OSError
        variables = {f"FAULTLINE_{name}": "1" for name in ("ADDRESS", "ADDRESSES", "PROCESS")}
        with mock.patch.dict(sys.modules, psycopg2=driver), mock.patch.dict(os.environ, variables):
            module = runpy.run_path(str(TARGETS / "postgresql/client.py"))
            client = module["Client"]("serializable", "alike")
            self.assertEqual(client.transact([]), fail("conflict"))
        connection.close.assert_called_once()

    def hash_after(self, name, values):
        """Writes the values to one key of a new cluster, and returns the hash of the leader."""
        system = System(name)
        try:
            if system.programs is None:
                self.skipTest(f"the programs of {name} are not installed")
            for package in system.target["packages"]:
                if not is_installed(package):
                    self.skipTest(f"{name} needs the package {package}")
            system.start()
            deadline = time.monotonic() + PATIENCE
            with system.client("register") as client:
                for value in values:
                    while client.ask("write", value) != OK:
                        self.assertLess(time.monotonic(), deadline)
                        time.sleep(0.1)
            return max(map(contents_of, ADDRESSES), key=lambda one: one["applied"])["hash"]
        finally:
            system.end()

    def test_a_later_write_does_not_hide_a_different_command(self):
        for name in ("craft", "raft-go"):
            with self.subTest(name):
                self.assertNotEqual(self.hash_after(name, [1, 3]), self.hash_after(name, [2, 3]))


class PySyncObjDecoderTest(unittest.TestCase):
    def reply_to(self, requests, next_index):
        """Decodes a success after requests, each with its term, previous index and entry count."""
        decoder = runpy.run_path(str(TARGETS / "pysyncobj/decoder.py"))
        decode, leader, follower = decoder["neutral_form"], decoder["Stream"](), decoder["Stream"]()
        for term, previous, count in requests:
            entries = [(b"", previous + 1 + place, term) for place in range(count)]
            decode({"type": "append_entries", "term": term, "commit_index": 1, "entries": entries,
                    "prevLogIdx": previous, "prevLogTerm": 1}, leader, follower)
        reply = decode({"type": "next_node_idx", "success": True, "next_node_idx": next_index},
                       follower, leader)
        return reply.get("term"), reply["match_index"], reply.get("possible_index")

    def test_a_success_acknowledges_the_last_entry_in_every_release(self):
        for next_index in (12, 13):
            self.assertEqual(self.reply_to([(3, 10, 2)], next_index), (3, 12, None))

    def test_a_success_after_a_heartbeat_acknowledges_the_previous_entry(self):
        self.assertEqual(self.reply_to([(3, 11, 0)], 12), (3, 11, None))

    def test_a_success_that_fits_two_requests_has_both_indexes(self):
        self.assertEqual(self.reply_to([(3, 11, 0), (3, 11, 1)], 12), (3, 11, 12))
        self.assertEqual(self.reply_to([(1, 11, 0), (3, 11, 1)], 12), (None, 11, 12))


def contents_of(address):
    connection = http.client.HTTPConnection(address, 8000, timeout=PATIENCE)
    try:
        connection.request("GET", "/contents")
        return json.load(connection.getresponse())
    finally:
        connection.close()


if __name__ == "__main__":
    unittest.main()
