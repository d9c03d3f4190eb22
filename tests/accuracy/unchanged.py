"""Compares --measure-only, which skips the checks of unchanged files, with full runs of unchanged.lua.

usage: unchanged.py PROGRAM [CASE...]
"""

import json
import subprocess
import sys
from functools import partial
from pathlib import Path

import accuracy

RESCANS = "--config=replication_reconciliation_interval_seconds=5"
SLOW_DISK = "--set=latency=8ms..12ms"
CASES = {
    "rescans": ["--release=arc-26.09", RESCANS],
    "slow_rescans": ["--release=arc-26.09", RESCANS, SLOW_DISK],
    "slow_rescans_with_journal": ["--release=arc-27.01", RESCANS, SLOW_DISK],
    "slow_listings": ["--release=current", "--set=period=290", SLOW_DISK],
}


def run(program: str, name: str, seed: int, is_exact: bool) -> accuracy.Sample:
    command = [program, "run", str(Path(__file__).with_suffix(".lua")), "--json", f"--seed={seed}", *CASES[name]]
    command += [] if is_exact else ["--measure-only"]
    process = subprocess.run(command, stdout=subprocess.PIPE, check=False)
    if process.returncode != 0:
        raise accuracy.Failure(f"exit code {process.returncode} from {' '.join(command)}")
    result = json.loads(process.stdout)
    metrics = {f"lag_{rank}_s": result["lag_seconds"][rank] for rank in ("p50", "p90", "p99")}
    metrics |= {metric: result["metrics"][metric]["last"] for metric in ("ready_s", "repaired_s")}
    return accuracy.Sample(metrics, frozenset({f"{result['lost']['count']} lost files"}), work=result["events"])


def main() -> int:
    return accuracy.judge([accuracy.Case(name, partial(run, sys.argv[1], name), has_equal_findings=True)
                           for name in sys.argv[2:] or CASES])


if __name__ == "__main__":
    sys.exit(main())
