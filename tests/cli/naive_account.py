"""Compares the outcome of each run of `sweep --json` on standard input with its scenario's own metrics.

The scenario is naive_account.lua or naive_outages.lua.
"""

import json
import math
import sys
from typing import Any

POLL_S = 1
OUTAGES = ("incomplete", "no_reader", "no_writer", "dead_endpoint", "no_leader")


def outage_disagreements(run: dict[str, Any], naive: dict[str, float]) -> list[str]:
    """Returns the outages that differ by more than one poll for each period, and two for periods that no poll saw."""
    keys = []
    for name in OUTAGES:
        outage = run["availability"].get(name) or run.get("service", {}).get(name)
        if outage is None:
            continue
        assert outage["seconds"] == run["outcome"][name + "_s"]
        # The simulator follows an outage beyond the scenario, and counts the time in which a writer refuses a flush.
        excess = outage["seconds"] - outage["after_s"] - naive.get(name, 0)
        margin = POLL_S * (naive.get(name + "_periods", 0) + 2)
        if not -margin <= excess <= margin + (naive["flushing"] if name == "no_writer" else 0):
            keys.append(name + "_s")
    return keys


def disagreements(outcome: dict[str, Any], naive: dict[str, float]) -> list[str]:
    """Returns the keys in which the two accounts differ by more than polling explains."""
    keys = [key for key in ("acknowledged", "lost", "never_visible") if outcome[key] != naive[key]]
    for key in ("p50_s", "p90_s", "p99_s", "max_s"):
        measured = math.inf if outcome[key] is None else outcome[key]
        if not math.isclose(measured, naive.get(key, math.inf), abs_tol=POLL_S):
            keys.append(key)
    if not naive["surely_late"] <= outcome["late"] <= naive["maybe_late"]:
        keys.append("late")
    if not naive["failed"] <= outcome["refused"] <= naive["delayed"]:
        keys.append("refused")
    return keys


def main() -> int:
    """Prints each disagreement and the totals. Fails also if some kind of harm never occurred."""
    runs = [run for run in map(json.loads, sys.stdin) if "summary" not in run]
    wrong, is_of_outages = 0, runs[0]["scenario"] == "naive-outages"
    for run in runs:
        naive = {key: metric["last"] for key, metric in run["metrics"].items()}
        keys = outage_disagreements(run, naive) if is_of_outages else disagreements(run["outcome"], naive)
        wrong += bool(keys)
        if keys:
            print(run["repeat"], *(f"{key}: {run['outcome'][key]}, not {naive.get(key, naive.get(key[:-2]))};"
                                   for key in keys))
    needed = [name + "_s" for name in OUTAGES] if is_of_outages else ["late", "never_visible"]
    harmed = {key: sum(run["outcome"].get(key, 0) >= 1 for run in runs) for key in needed}
    if any(run["metrics"].get("deletions", {}).get("last") for run in runs):
        for key in ("late_deletions", "invisible_deletions", "lost_deletions"):
            harmed[key] = sum(run["metrics"][key]["last"] >= 1 for run in runs)
    print(f"{len(runs) - wrong} of {len(runs)} runs agree; runs with harm: {harmed}")
    return 0 if wrong == 0 and all(harmed.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
