"""Runs the cases of stories/idle.lua with and without `shortcuts`, and compares them.

usage: compare_idle.py PROGRAM SCENARIO

Election timeouts and the phases of ticks have random streams of their own. So both runs of a seed must react to a fault
at the same tick, and differ only by the latencies that they draw.
"""

import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

LATENCY_S = 0.02
FAULTS = ["crash", "pause", "partition", "majority_lost", "transfer", "reader_crash", "reader_clock",
          "reader_partition", "leader_refuses"]


class Run(NamedTuple):
    """The counts are of the idle time before the fault."""
    seconds: float
    raft_messages: int
    peer_heartbeats: int


def run(seed: int, settings: list[str]) -> Run:
    options = [word for setting in settings for word in ("--set", setting)]
    with tempfile.TemporaryDirectory() as folder:
        trace = Path(folder, "trace.jsonl")
        output = subprocess.run([sys.argv[1], "run", sys.argv[2], "--json", "--seed", str(seed), "--trace", str(trace),
                                 *options], stdout=subprocess.PIPE, check=True).stdout
        lines = trace.read_text().splitlines()

    def count(*words: str) -> int:
        return sum(6 < json.loads(line)["time_s"] < 20 for line in lines if words[0] in line and words[-1] in line)

    return Run(json.loads(output)["metrics"]["seconds"]["last"], count('"raft-message"'),
               count('"accepted"', '"heartbeat"'))


def compare(seed: int, settings: list[str], is_skipping: bool) -> bool:
    exact, short = (run(seed, [*settings, f"shortcuts={flag}"]) for flag in ("false", "true"))
    # Set-up always skips, so the runs draw different latencies, which can add an exchange to either of them.
    is_right = abs(exact.seconds - short.seconds) < LATENCY_S and all(
        0 <= 5 * few < many if is_skipping else 100 * abs(few - many) < many
        for few, many in zip(short[1:], exact[1:]))
    print("ok  " if is_right else "FAIL", *settings, exact, short)
    return is_right


def main() -> int:
    releases = ["release=current", "release=arc-26.09"]
    results = [compare(seed, [releases[seed % 2], f"fault={fault}"], True)
               for seed, fault in enumerate([*FAULTS, FAULTS[0]], 1)]
    results.append(compare(6, ["condition=follower_down"], True))
    for setting in ["condition=jitter", "condition=attacker", "network.latency=30ms", "network.loss=0.0001"]:
        results.append(compare(7, [setting], False))
    run(1, ["fault=second_voter", "release=arc", "cluster.writers=1", "cluster.readers=0", "network.latency=60ms",
            "shortcuts=true"])
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
