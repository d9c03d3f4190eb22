"""Checks that limits judge the figures that summaries print, and that the chart shows the same longest wait.

usage: one_figure.py PROGRAM SCENARIO FIRST_SEED LAST_SEED, in an empty folder
"""

import collections
import itertools
import json
import math
import os
import re
import subprocess
import sys

# The name of each figure, by the text that stands before or after its value in a summary.
BEFORE = {
    "p50": "visible.p50", "p90": "visible.p90", "p99": "visible.p99", "max": "visible.max",
    "incomplete answers": "incomplete", "no reader": "no_reader", "no writer": "no_writer",
    "dead endpoint": "dead_endpoint", "no leader": "no_leader", "deleted or damaged rows": "wrong_rows",
    "restarts": "restarts", "unready at the end": "unready", "slowest visible write": "longest",
}
AFTER = {"refused": "refused", "lost": "lost", "never visible": "never_visible", "not within 10 s": "late"}
# The labels in the table of a report, where they differ.
LABELS = {
    "visible.p50": "visible p50", "visible.p90": "visible p90", "visible.p99": "visible p99",
    "visible.max": "visible max", "refused": "refused writes", "lost": "lost writes", "late": "not visible in time",
    "unready": "unready pods",
}
COUNTS = {*AFTER.values(), "restarts", "unready"}
VALUE = r"(?:at least )?(never|\d+ min \d+ s|\d+ h \d+ min|[\d.]+ [mu]?s|\d+)"
UNITS_S = {"us": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600}
ROUNDING = 1.01
VERY_LONG_S = 1e6

Figures = dict[str, float]
program, scenario = sys.argv[1:3]
problems: list[str] = []
harmed: collections.Counter[str] = collections.Counter()


def replisim(*arguments: str) -> subprocess.CompletedProcess[str]:
    """Runs the program with a gnuplot that only keeps its scripts."""
    done = subprocess.run([program, *arguments], capture_output=True, text=True, check=False,
                          env={**os.environ, "PATH": f"{os.getcwd()}:{os.environ['PATH']}"})
    is_undecided = done.stdout.startswith("UNDECIDED") or '"undecided"' in done.stdout
    assert done.returncode in (0, 1) or is_undecided, (arguments, done.stderr)
    return done


def parse(text: str) -> float:
    """Returns a printed count, or a printed time in seconds."""
    if text == "never" or text.isdigit():
        return math.inf if text == "never" else int(text)
    return sum(float(number) * UNITS_S[unit] for number, unit in re.findall(r"([\d.]+) (\w+)", text))


def printed_by_run(summary: str) -> Figures:
    """Returns the figures in the rows of one run. A percentile is the higher of the whole run and the worst window."""
    rows = " ".join(re.findall(r"^  (?:writes|visible|worst window|outages|pods) (.*(?:\n {15}.*)*)", summary, re.MULTILINE))
    rows = " ".join(rows.split())
    patterns = {name: f"{text} {VALUE}" for text, name in BEFORE.items()}
    patterns |= {name: f"{VALUE} {text}" for text, name in AFTER.items()}
    return {name: max(map(parse, found)) for name, pattern in patterns.items() if (found := re.findall(pattern, rows))}


def printed_by_report(report: str) -> Figures:
    """Returns the worst value in each row of the table: that of the worst run, in any window."""
    figures: Figures = {}
    for text, name in (BEFORE | AFTER).items():
        label = LABELS.get(name, text)
        if found := re.search(rf"^{label}(?: \(measured.*?\))?((?: +\(?{VALUE}\)?)+) +\d+$", report, re.MULTILINE):
            figures[name] = max(parse(value) for value in re.findall(VALUE, found[1]))
        elif re.search(rf"Zero in every run:[^.]* {label}[,.]", " ".join(report.split())):
            figures[name] = 0
    return figures


def limits_around(figures: Figures, is_above: bool) -> dict[str, str]:
    """Returns a limit just above or just below each figure, if there is such a limit."""
    limits = {}
    for name, value in figures.items():
        if name == "longest" or value == (math.inf if is_above else 0):
            continue
        if name in COUNTS:
            limits[name] = str(int(value if is_above else value - 1))
        else:
            limits[name] = f"{round(1e9 * min(value * ROUNDING if is_above else value / ROUNDING, VERY_LONG_S))}ns"
    return limits


def exceeded_in(answer: dict[str, list[dict[str, str]]]) -> set[str]:
    """Returns the limits that the JSON of a run or of a report has as exceeded."""
    if "scenarios" in answer:
        return {limit["figure"] for limit in answer["limits"] if limit["exceeded"]}
    return {"lost" if each["place"].startswith("expect/lost-") else each["measure"]
            for each in answer["violations"] if each["place"].startswith("expect/")}


def check_limits(command: list[str], figures: Figures) -> None:
    """Limits just below the figures must all fail, and none just above them. Those may stay undecided."""
    assert {"visible.p50", "visible.p99", "visible.max", "lost", "never_visible"} <= set(figures), (command, figures)
    harmed.update(name for name, value in figures.items() if value > 0)
    for is_above in (False, True):
        limits = limits_around(figures, is_above)
        done = replisim(*command, "--json", *(f"--at-most={name}={limit}" for name, limit in limits.items()))
        expected = set() if is_above else set(limits)
        exceeded = exceeded_in(json.loads(done.stdout))
        if exceeded != expected or (done.returncode == 1) != bool(expected):
            wrong = {name: (figures[name], limits[name]) for name in exceeded ^ expected}
            problems.append(f"{' '.join(command)}: exit code {done.returncode}; figures and limits: {wrong}")


def check_chart(command: list[str], figures: Figures) -> None:
    """The highest point of the chart over time, apart from "never", must be the longest wait that ended."""
    with open("script.txt", encoding="utf-8") as file:
        charts = re.findall(r"^high_s = (\S+)\nnever_s = .*\nis_linear = .*\n\$course(?s:.*?)([a-z]+)-over-time",
                            file.read(), re.MULTILINE)
    os.remove("script.txt")
    highest_s = [float(high_s) for high_s, delay in charts if delay == "visible"]
    longest_s = figures.get("longest", figures["visible.max"])
    if len(highest_s) != 1 or not math.isclose(highest_s[0], longest_s, rel_tol=ROUNDING - 1):
        problems.append(f"{' '.join(command)}: the chart reaches {highest_s}, and the table has {longest_s}")


def check_sweep(options: list[str], seeds: range, windows: list[str]) -> None:
    """Checks the report on some seeds, and on each of their windows."""
    database = "-".join(options[1::2]) + ".db"
    replisim("sweep", scenario, *options, "--seeds", f"{seeds[0]}..{seeds[-1]}", "--db", database)
    for window in ["", *windows]:
        command = ["report", database, f"--window={window}"]
        figures = printed_by_report(replisim(*command, "--out", "page").stdout)
        check_chart(command, figures)
        check_limits(command, figures)


def main() -> int:
    """Prints each disagreement and the totals. Fails also if some figure was never above 0."""
    with open("gnuplot", "w", encoding="utf-8") as file:
        file.write(f"#!/bin/sh\ncat \"$2\" >>'{os.getcwd()}/script.txt'\nexit 1\n")
    os.chmod("gnuplot", 0o755)
    seeds = range(int(sys.argv[3]), int(sys.argv[4]) + 1)
    for index, (release, has_windows) in enumerate(itertools.product(("current", "arc-26.09"), (False, True))):
        options = ["--release", release, "--set", f"windows={str(has_windows).lower()}"]
        for seed in seeds[index::4]:
            command = ["run", scenario, *options, "--seed", str(seed)]
            check_limits(command, printed_by_run(replisim(*command).stdout))
        check_sweep(options, seeds[index::4], ["first", "second"] if has_windows else [])
    needed = {*BEFORE.values(), *AFTER.values()} - {"wrong_rows", "restarts"}
    print(*problems, f"{len(problems)} disagreements; checks with a figure above 0: {dict(harmed)}", sep="\n")
    return 0 if not problems and needed <= set(harmed) else 1


if __name__ == "__main__":
    sys.exit(main())
