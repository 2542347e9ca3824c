"""Tests how `bench cost` shares the samples of perf between parts and runs."""
import unittest

import cost
import shares

KERNEL = "ffffffff81000000"


def fork(child, parent):
    return f"{parent} 1.0: PERF_RECORD_FORK({child}:{child}):({parent}:{parent})"


def clock(process, host):
    return (f"{process} 1.0: PERF_RECORD_MMAP2 {process}/{process}: "
            f"[0x555000002000(0x1000) @ {0x2000 + 0x1000 * host:#x} 00:2f 2 0]: r--s /mnt/.clock")


def sample(process, address="401000", time=2.0):
    return f"  {process} {time}:   {address}"


# 10 searches, 11 is the supervisor, 12 the controller, 13 a node and 14 a client.
WORLD = [fork(11, 10), fork(12, 11), clock(12, 0), fork(13, 11), clock(13, 1), fork(14, 11),
         clock(14, 0)]


def parts(*lines):
    return [one.part for one in shares.samples_in(WORLD + list(lines), 10)]


class Shares(unittest.TestCase):
    def test_each_process_has_its_part(self):
        self.assertEqual(parts(*map(sample, range(10, 15))),
                         ["search", "supervisor", "controller", "nodes", "clients"])

    def test_only_the_kernel_of_nodes_is_a_part_of_its_own(self):
        self.assertEqual(parts(sample(13, KERNEL), sample(11, KERNEL)), ["kernel", "supervisor"])

    def test_our_code_inside_a_node_counts_for_the_supervisor(self):
        self.assertEqual(parts(sample(13, "555000001040")), ["supervisor"])

    def test_restored_processes_keep_their_parts(self):
        restored = [fork(21, 11), fork(22, 12), clock(22, 0), fork(23, 13), fork(24, 21),
                    clock(24, 2)]
        self.assertEqual(parts(*restored, *map(sample, range(21, 25))),
                         ["supervisor", "controller", "nodes", "nodes"])

    def test_other_processes_of_the_machine_do_not_count(self):
        self.assertEqual(parts(sample(99), fork(13, 99), sample(13)), [])

    def test_a_run_gets_the_samples_up_to_its_end(self):
        samples = [shares.Sample(time, "nodes") for time in (9, 1, 2, 4, 6)]
        runs = shares.seconds_by_run(samples, [2, 5, 7])
        self.assertEqual([round(run["nodes"] / shares.PERIOD_SECONDS) for run in runs], [2, 1, 2])

    def test_a_row_has_the_mean_and_the_shares(self):
        nothing = dict.fromkeys(shares.PARTS, 0.0)
        words = cost.row("kv case", [nothing | {"nodes": 3.0}, nothing | {"search": 1.0}]).split()
        self.assertEqual(" ".join(words), "kv case 2 2.000 s 75 % 0 % 0 % 0 % 0 % 25 %")


if __name__ == "__main__":
    unittest.main()
