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
FAULTS = ["crash", "pause", "partition", "majority_lost", "transfer"]


class Run(NamedTuple):
    seconds: float
    messages: int


def run(seed: int, settings: list[str]) -> Run:
    """Counts the consensus messages that arrive during the idle time before the fault."""
    options = [word for setting in settings for word in ("--set", setting)]
    with tempfile.TemporaryDirectory() as folder:
        trace = Path(folder, "trace.jsonl")
        output = subprocess.run([sys.argv[1], "run", sys.argv[2], "--json", "--seed", str(seed), "--trace", str(trace),
                                 *options], stdout=subprocess.PIPE, check=True).stdout
        records = [json.loads(line) for line in trace.read_text().splitlines() if '"raft-message"' in line]
    return Run(json.loads(output)["metrics"]["seconds"]["last"],
               sum(1 < record["time_s"] < 20 for record in records))


def compare(seed: int, settings: list[str], is_skipping: bool) -> bool:
    exact, short = (run(seed, [*settings, f"shortcuts={flag}"]) for flag in ("false", "true"))
    is_right = abs(exact.seconds - short.seconds) < LATENCY_S and exact.messages > 500 and (
        short.messages < exact.messages / 5 if is_skipping else short.messages == exact.messages)
    print("ok  " if is_right else "FAIL", *settings, exact, short)
    return is_right


def main() -> int:
    releases = ["release=current", "release=arc-26.09"]
    results = [compare(seed, [release, f"fault={fault}"], True)
               for seed, fault in enumerate(FAULTS, 1) for release in releases]
    results.append(compare(6, ["condition=follower_down"], True))
    for setting in ["condition=jitter", "condition=attacker", "network.latency=30ms", "network.loss=0.0001"]:
        results.append(compare(7, [setting], False))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
