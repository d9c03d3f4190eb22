"""Checks that `shortcuts` changes "visible p90" of stories/busy_rescans.lua by at most 15%.

usage: compare_busy_rescans.py PROGRAM SCENARIO
"""

import json
import statistics
import subprocess
import sys

CASES = [
    # A run of unchanged files would begin while a worker downloads.
    ["workers=2", "files=400"],
    # The files exceed the queue, so a rescan can return to single checks halfway.
    ["workers=1", "files=1500"],
]


def mean_p90_s(settings: list[str]) -> float:
    options = [f"--set={setting}" for setting in settings]
    output = subprocess.run([sys.argv[1], "sweep", sys.argv[2], "--json", "--seeds=1..4", "--jobs=1", *options],
                            stdout=subprocess.PIPE, check=True).stdout
    runs = [record for record in map(json.loads, output.splitlines()) if "seed" in record]
    return statistics.fmean(run["outcome"]["p90_s"] for run in runs)


def main() -> int:
    results = []
    for case in CASES:
        exact_s, short_s = (mean_p90_s([*case, f"shortcuts={flag}"]) for flag in ("false", "true"))
        results.append(abs(short_s / exact_s - 1) <= 0.15)
        print("ok  " if results[-1] else "FAIL", *case, f"{short_s:.2f} s against {exact_s:.2f} s")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
