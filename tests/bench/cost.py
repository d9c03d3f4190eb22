"""Measures commands, and prints metrics for judge.py."""

import json
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path


@dataclass
class Cost:
    cpu_s: float
    memory_mib: float  # of the largest process
    output: bytes

    def __str__(self) -> str:
        return f"{self.cpu_s:.1f} s of CPU time and {self.memory_mib:.0f} MiB"


def measure(command: list[str], exit_codes: tuple[int, ...] = (0,)) -> Cost:
    """Runs a command that must exit with one of the codes. The cost includes its workers."""
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        assert process.stdout is not None
        output = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) not in exit_codes:
        sys.exit(f"FAILED: {' '.join(command)}")
    return Cost(usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024, output)


def measure_check(command: list[str]) -> Cost:
    """Runs `check --json`, which may reach any verdict, but must make all its runs."""
    cost = measure(command, (0, 1, 3))
    if not cost.output or json.loads(cost.output)["verdict"] in ("error", "incomplete"):
        sys.exit(f"FAILED: {' '.join(command)}")
    return cost


def measure_memory_baseline() -> float:
    """Uses a process of its own, since the peak memory of this one would count for later commands."""
    return float(subprocess.check_output([sys.executable, Path(__file__).with_name("baselines.py"), "memory"]))


def print_metric(name: str, value: float) -> None:
    print(f"metric {name} {value:g}", flush=True)


def print_seconds(name: str, value_s: float) -> None:
    print(f"metric {name} {value_s:g} s", flush=True)
