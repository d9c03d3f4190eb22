"""Measures what clusters of production size cost to simulate.

usage: production.py PROGRAM SOURCES

If REPLISIM_BASELINE names another build of replisim, both run in turns, and their ratios are printed too.
REPLISIM_PACKAGED then names the build that stands for the package; by default that is PROGRAM.
"""

import json
import os
import resource
import statistics
import subprocess
import sys
from dataclasses import dataclass

ROUNDS = 3


@dataclass
class Cost:
    cpu_s: float
    memory_mib: float
    output: bytes

    def field(self, name: str) -> float:
        return float(json.loads(self.output)[name])


def measure(command: list[str]) -> Cost:
    """Runs a command that must succeed. The figures include the workers of a sweep."""
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
        assert process.stdout is not None
        output = process.stdout.read()
        usage: resource.struct_rusage
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"FAILED: {' '.join(command)}")
    return Cost(usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024, output)


def run_arguments(scenario: str, *settings: str) -> list[str]:
    arguments = ["run", f"tests/bench/{scenario}.lua", "--json"]
    for setting in settings:
        arguments += ["--set", setting]
    return arguments


def check(title: str, value: float, limit: float) -> bool:
    print(f"{title}: {value:.3f}, at most {limit}{'' if value <= limit else '  FAILED'}", flush=True)
    return value <= limit


def copy_count(cost: Cost) -> int:
    return sum(transfer["files"] for transfer in json.loads(cost.output)["transfers"])


def check_growth(program: str) -> bool:
    def run(*settings: str) -> Cost:
        return measure([program, *run_arguments("production_size", *settings)])

    # Two idle runs that differ only in length give the events of an idle second.
    short, long = (run("files=0", "flushes=false", f"idle={time}") for time in ("1h", "2h"))
    idle_rate = (long.field("events") - short.field("events")) / 3600

    def busy_events(size: str) -> float:
        # Two more kinds of work follow the clock, not the copies: the daily scrub, and the polls of a catch-up that
        # waits for room in the queue.
        cost = measure([program, *run_arguments("production_size", "flushes=false", f"bytes={size}"),
                        "--config", "scrub_interval=0", "--config", "replication_queue_size=20000"])
        return (cost.field("events") - idle_rate * cost.field("virtual_seconds")) / copy_count(cost)

    before, large, after = run(), run("files=100000"), run()
    usual_s = (before.cpu_s + after.cpu_s) / 2
    print(f"10,000 files of 20 MiB: {usual_s:.1f} s; 100,000 files: {large.cpu_s:.1f} s")
    return all([
        check("events per copy", before.field("events") / copy_count(before), 60),
        check("events per copy without idle time, 1 GiB to 20 MiB", busy_events("1GiB") / busy_events("20MiB"), 1.5),
        check("CPU time, 100,000 files to 10,000", large.cpu_s / usual_s, 12),
        check("MiB of memory for 100,000 files", large.memory_mib, 1024),
    ])


def compare(title: str, programs: list[str], baseline: str, arguments: list[str]) -> bool:
    """Runs the programs in turns with the baseline. Fails if one is clearly slower."""
    rounds = [[measure([each, *arguments]) for each in [baseline, *programs]] for _ in range(ROUNDS)]
    print(f"{title}: the baseline takes {rounds[0][0].cpu_s:.1f} s and {rounds[0][0].memory_mib:.0f} MiB")
    is_good = True
    for column, program in enumerate(programs, 1):
        memory_ratio = rounds[0][column].memory_mib / rounds[0][0].memory_mib
        cpu_ratio = statistics.median(costs[column].cpu_s / costs[0].cpu_s for costs in rounds)
        is_good = check(f"  {program}: memory {memory_ratio:.2f}, CPU time", cpu_ratio, 1.15) and is_good
    return is_good


def compare_all(program: str, packaged: str, baseline: str) -> bool:
    both = list(dict.fromkeys([program, packaged]))
    sweep = ["sweep", "--jobs", "1", "--seeds"]
    return all([
        compare("10,000 files of 20 MiB", both, baseline, run_arguments("production_size")),
        compare("100,000 files of 4 KiB", both, baseline, run_arguments("many_files")),
        compare("storm, 20 seeds", [packaged], baseline, [*sweep, "1..20", "scenarios/nemesis/storm.lua"]),
        compare("the library", [packaged], baseline, [*sweep, "1..1", "scenarios"]),
    ])


def main() -> int:
    program = os.path.abspath(sys.argv[1])
    packaged = os.path.abspath(os.environ.get("REPLISIM_PACKAGED", program))
    baseline = os.environ.get("REPLISIM_BASELINE")
    baseline = baseline and os.path.abspath(baseline)
    os.chdir(sys.argv[2])
    is_good = check_growth(program)
    if baseline:
        is_good = compare_all(program, packaged, baseline) and is_good
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main())
