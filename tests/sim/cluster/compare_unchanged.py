"""Runs stories/unchanged.lua with and without `shortcuts`, and compares the durations and the work of the reader.

usage: compare_unchanged.py PROGRAM SCENARIO
"""

import json
import math
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple


class Run(NamedTuple):
    seconds: list[float]
    checked: int
    passed_over: int
    entries: int  # of the log, for the 400 preloaded files


def run(settings: list[str]) -> Run:
    options = [word for setting in settings for word in ("--set", setting)]
    with tempfile.TemporaryDirectory() as folder:
        trace = Path(folder, "trace.jsonl")
        output = subprocess.run([sys.argv[1], "run", sys.argv[2], "--json", "--trace", str(trace), *options],
                                stdout=subprocess.PIPE, check=True).stdout
        records = [json.loads(line) for line in trace.read_text().splitlines()
                   if '"present"' in line or '"unchanged"' in line]
    metrics = json.loads(output)["metrics"]
    seconds = [metrics[name]["last"] for name in ("ready", "repaired", "copied")]
    records = [record for record in records if record.get("node") == "reader-1" and 0 < record["time_s"] < sum(seconds)]
    return Run(seconds, sum(record["name"] == "present" for record in records),
               sum(record["value"] for record in records if record["name"] == "unchanged"), metrics["entries"]["last"])


def report(is_right: bool, *details: object) -> bool:
    print("ok  " if is_right else "FAIL", *details)
    return is_right


def main() -> int:
    exact, short = run(["shortcuts=false"]), run(["shortcuts=true"])
    results = [report(all(math.isclose(a, b, rel_tol=0.1) for a, b in zip(exact.seconds, short.seconds))
                      and exact.passed_over == 0 and short.passed_over >= 379 and short.checked <= exact.checked - 379,
                      exact, short)]
    # A fast disk has checked the files of the replayed log when the walk begins, so the walk passes over files too.
    exact, short = (run([f"shortcuts={flag}", "latency=100us..200us"]) for flag in ("false", "true"))
    results.append(report(all(math.isclose(a, b, abs_tol=0.1) for a, b in zip(exact.seconds, short.seconds))
                          and short.passed_over > 400, exact, short))
    # 256 files share four entries, unless that would decide whether a snapshot is taken.
    for settings, entries in ((["threshold=100", "trailing=100"], 148), (["threshold=500"], 400)):
        result = run(["shortcuts=true", *settings])
        results.append(report((exact.entries, short.entries, result.entries) == (400, 148, entries), *settings, result))
    for obstacle in ("slow=true", "queue=100"):
        result = run(["shortcuts=true", obstacle])
        results.append(report(result.passed_over == 0 and result.checked > 400, obstacle, result))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
