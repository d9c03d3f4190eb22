"""Compares the outcome of each run of `sweep --json` on standard input with the metrics of naive_account.lua."""

import json
import math
import sys
from typing import Any

POLL_S = 1


def disagreements(outcome: dict[str, Any], naive: dict[str, float]) -> list[str]:
    """Returns the keys in which the two accounts differ by more than polling explains."""
    keys = [key for key in ("acknowledged", "lost", "never_visible") if outcome[key] != naive[key]]
    for key in ("p50_s", "p90_s", "max_s"):
        measured = math.inf if outcome[key] is None else outcome[key]
        if not math.isclose(measured, naive.get(key, math.inf), abs_tol=POLL_S):
            keys.append(key)
    if not naive["surely_late"] <= outcome["late"] <= naive["maybe_late"]:
        keys.append("late")
    if not naive["failed"] <= outcome["refused"] <= naive["delayed"]:
        keys.append("refused")
    return keys


def main() -> int:
    """Prints each disagreement and the totals. Fails also if no run had late or invisible writes."""
    runs = [run for run in map(json.loads, sys.stdin) if "summary" not in run]
    wrong = 0
    for run in runs:
        naive = {key: metric["last"] for key, metric in run["metrics"].items()}
        keys = disagreements(run["outcome"], naive)
        wrong += bool(keys)
        if keys:
            print(run["repeat"], *(f"{key}: {run['outcome'][key]}, not {naive.get(key)};" for key in keys))
    harmed = {key: sum(run["outcome"][key] > 0 for run in runs) for key in ("late", "never_visible", "lost", "refused")}
    print(f"{len(runs) - wrong} of {len(runs)} runs agree; runs with harm: {harmed}")
    return 0 if wrong == 0 and harmed["late"] and harmed["never_visible"] else 1


if __name__ == "__main__":
    sys.exit(main())
