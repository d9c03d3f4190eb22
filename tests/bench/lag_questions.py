"""Measures what questions about lag cost: a sweep over a setting, and steady load.

usage: lag_questions.py PROGRAM
"""

import json
import sys
from pathlib import Path

sys.dont_write_bytecode = True
from cost import Cost, measure, print_metric, print_seconds

SCENARIO = str(Path(__file__).with_name("steady_load.lua"))
# The recorded metrics are those of this buffer age.
ARC = ("--release", "arc-26.09", "--config", "ingest.max_buffer_age_ms=5000")


def run(name: str, *arguments: str) -> Cost:
    cost = measure([sys.argv[1], *arguments, "--json"], (0, 1))
    print(f"{name}: {cost}")
    print_metric(f"{name}_events", json.loads(cost.output.splitlines()[-1])["events"])
    return cost


def main() -> None:
    run("sweep", "sweep", "model-rollout", *ARC,
        "--vary", "replication_reconciliation_interval_seconds=300,30")
    run("arc", "run", SCENARIO, *ARC)
    short = run("short", "run", SCENARIO, "--measure-only")
    hour = run("hour", "run", SCENARIO, "--measure-only", "--set", "seconds=3600")
    # The speed of a shared host drifts, so the short run is timed on both sides of the long one.
    after = measure([sys.argv[1], "run", SCENARIO, "--measure-only", "--json"], (0, 1))
    print_metric("tenfold_cpu", 2 * hour.cpu_s / (short.cpu_s + after.cpu_s))
    print_seconds("hour_cpu", hour.cpu_s)
    print_metric("hour_memory", hour.memory_mib)


if __name__ == "__main__":
    main()
