"""Measures what clusters of production size cost to simulate.

usage: production.py PROGRAM [FILES]

The largest run has FILES files of 20 MiB, by default 100,000. The others have a tenth as many.
"""

import json
import sys
from pathlib import Path

sys.dont_write_bytecode = True
from cost import Cost, measure, print_metric, print_seconds

SCENARIO = Path(__file__).with_name("production_size.lua")
FULL_FILE_COUNT = 100_000


def field(cost: Cost, name: str) -> float:
    return float(json.loads(cost.output)[name])


def copy_count(cost: Cost) -> int:
    return sum(transfer["files"] for transfer in json.loads(cost.output)["transfers"])


def run(program: str, settings: str, *options: str) -> Cost:
    return measure([program, "run", str(SCENARIO), "--json", *(f"--set={each}" for each in settings.split()), *options])


def measure_file_size(program: str, count: int) -> None:
    # Two idle runs that differ only in length give the events of an idle second.
    short, long = (run(program, f"files=0 flushes=false idle={time}") for time in ("1h", "2h"))
    idle_rate = (field(long, "events") - field(short, "events")) / 3600

    def busy_events(size: str) -> float:
        # Two more kinds of work follow the clock, not the copies: the daily scrub, and the polls of a catch-up that
        # waits for room in the queue.
        cost = run(program, f"files={count} flushes=false bytes={size}",
                   "--config", "scrub_interval=0", "--config", "replication_queue_size=20000")
        events = (field(cost, "events") - idle_rate * field(cost, "virtual_seconds")) / copy_count(cost)
        print(f"files of {size}: {events:.1f} events per copy without idle time; {cost}")
        return events

    print_metric("events_by_size", busy_events("1GiB") / busy_events("20MiB"))


def measure_file_count(program: str, count: int) -> None:
    before, large, after = (run(program, f"files={each}") for each in (count // 10, count, count // 10))
    print(f"{count // 10:,} files of 20 MiB: {before}; {count:,} files: {large}")
    print_metric("events", field(before, "events") / copy_count(before))
    print_metric("tenfold_cpu", 2 * large.cpu_s / (before.cpu_s + after.cpu_s))
    print_seconds("cpu", large.cpu_s * FULL_FILE_COUNT / count)
    print_metric("memory", large.memory_mib * FULL_FILE_COUNT / count)


if __name__ == "__main__":
    file_count = int(sys.argv[2]) if sys.argv[2:] else FULL_FILE_COUNT
    measure_file_size(sys.argv[1], file_count // 10)
    measure_file_count(sys.argv[1], file_count)
