"""Runs each case of large_files.lua with coarse and with fine pieces, and compares the results.

usage: compare_pieces.py PROGRAM SCENARIO SEED_COUNT TOLERANCE_PERCENT

Verdicts must be equal for each seed. Times are compared as means over the seeds, since the two kinds of run draw
different latencies. This is a quick test for gross errors; tests/accuracy/pieces.py measures the accuracy.
"""

import json
import os
import re
import statistics
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any

Result = dict[str, Any]

# The p99 of this case varies by more than the tolerance between two seeds, with either kind of pieces.
SEED_COUNTS_MIN = {"slow_reads": 4}


def run(program: str, scenario: str, case: str, seed: int, pieces: str) -> Result:
    settings = ["--set", f"case={case}", "--set", f"storage.pieces={pieces}"]
    output = subprocess.run([program, "run", scenario, "--json", "--seed", str(seed), *settings],
                            stdout=subprocess.PIPE, check=False).stdout
    result: Result = json.loads(output)
    return result


def run_seeds(program: str, scenario: str, case: str, seed_count: int, pieces: str) -> list[Result]:
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return list(pool.map(lambda seed: run(program, scenario, case, seed, pieces), range(1, seed_count + 1)))


def figures(result: Result) -> dict[str, float]:
    return {"lag p50": result["lag_seconds"]["p50"], "lag p99": result["lag_seconds"]["p99"],
            "ready": result["staleness"]["reader-1"]["not_ready"]}


def verdict(result: Result) -> tuple[str, int, list[str]]:
    """Includes the first violation only, since later ones depend on races in the final restarts."""
    return result["verdict"], result["lost"]["count"], [first["property"] for first in result["violations"][:1]]


def compare(case: str, coarse: list[Result], fine: list[Result], tolerance_percent: float) -> bool:
    """Prints one case, and returns False if the case fails."""
    problems = []
    if any(verdict(one) != verdict(other) or one["verdict"] == "error" for one, other in zip(coarse, fine)):
        problems.append("the verdicts differ")
    if any(one["events"] >= other["events"] for one, other in zip(coarse, fine)):
        problems.append("coarse pieces save no events")
    line = f"{case:18}"
    for name in figures(fine[0]):
        coarse_s, fine_s = (statistics.mean(figures(result)[name] for result in runs) for runs in (coarse, fine))
        error_percent = 100 * (coarse_s / fine_s - 1)
        line += f"  {name} {fine_s:7.3f} s {error_percent:+5.1f} %"
        if abs(error_percent) > tolerance_percent:
            problems.append(f"{name} differs")
    print(line + "".join(f"  FAILED: {problem}" for problem in problems), flush=True)
    return not problems


def main() -> int:
    program, scenario, seed_count, tolerance_percent = sys.argv[1:]
    with open(scenario, encoding="utf-8") as file:
        cases = re.findall(r"^  (\w+) = \{", file.read().split("\nreturn {")[0], re.MULTILINE)
    assert len(cases) >= 10
    is_good = True
    for case in cases:
        count = max(int(seed_count), SEED_COUNTS_MIN.get(case, 1))
        coarse, fine = (run_seeds(program, scenario, case, count, pieces) for pieces in ("coarse", "fine"))
        is_good = compare(case, coarse, fine, float(tolerance_percent)) and is_good
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main())
