#!/usr/bin/env python3
"""Runs a scenario with seeds 1, 2, 3, ... and prints which lines of protocol/ outside uv/ were not executed.

It builds the preset `coverage`, which needs gcc and gcov. The verdicts of the runs do not affect the exit code.

everything.lua is expected to miss code that only real nodes or Arc's releases run, input that only a fuzzer supplies,
guards against wrong calls, behaviour that the simulated ports never show, very large sizes, and rare coincidences.
"""
import argparse
import json
import resource
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = ROOT / "build/coverage"
PROGRAM = BUILD / "sim/cli/replisim"
# Reading the counters after each seed would take longer than the runs, so they are read after each round.
ROUNDS = 10
RARE_ROUNDS_MAX = 2


@dataclass(frozen=True, order=True)
class Line:
    file: str
    number: int
    function: str


def cpu_seconds_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def call(*command: str) -> str:
    """Returns the output of a command, or exits if it fails."""
    try:
        return subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True).stdout
    except FileNotFoundError:
        sys.exit(f"error: {command[0]} is not installed")
    except subprocess.CalledProcessError as error:
        sys.exit(f"{error.stdout}{error.stderr}error: {command[0]} failed")


def run_round(arguments: list[str], first_seed: int, budget_s: float, verdicts: Counter[int]) -> None:
    """Runs seeds until the budget is spent. A sweep would not do, because its workers exit without writing counters."""
    for counters in BUILD.rglob("*.gcda"):
        counters.unlink()
    deadline_s, seed = cpu_seconds_of_children() + budget_s, first_seed
    while seed == first_seed or cpu_seconds_of_children() < deadline_s:
        run = subprocess.run([str(PROGRAM), "run", *arguments, "--seed", str(seed)], capture_output=True)
        if run.returncode == 2:
            sys.exit(f"{run.stderr.decode(errors='replace')}error: seed {seed} could not run")
        verdicts[run.returncode] += 1
        seed += 1


def read_counters() -> dict[Line, bool]:
    """Returns whether each line was executed. The lines of a header count once."""
    notes = [str(path) for path in (BUILD / "protocol").rglob("*.gcno")]
    is_executed: dict[Line, bool] = {}
    for report in call("gcov", "--json-format", "--stdout", *notes).splitlines():
        for file in json.loads(report)["files"]:
            _, is_protocol, name = file["file"].rpartition("protocol/")
            for row in file["lines"] if is_protocol else []:
                line = Line("protocol/" + name, row["line_number"], row.get("function_name", "?"))
                is_executed[line] = is_executed.get(line, False) or row["count"] > 0
    return is_executed


def format_ranges(lines: list[Line], chosen: set[Line]) -> str:
    """Formats the chosen ones of a function's lines, as in "10-14 20"."""
    runs = [list(run) for is_chosen, run in groupby(lines, lambda line: line in chosen) if is_chosen]
    return " ".join(str(run[0].number) + (f"-{run[-1].number}" if len(run) > 1 else "") for run in runs)


def print_files(lines: list[Line], missed: set[Line], rare: set[Line]) -> None:
    for file, group in groupby(lines, lambda line: line.file):
        file_lines = list(group)
        if missed.isdisjoint(file_lines) and rare.isdisjoint(file_lines):
            continue
        print(f"\n{file}: {len(missed.intersection(file_lines))} of {len(file_lines)} lines missed")
        for function, group in groupby(file_lines, lambda line: line.function):
            own = list(group)
            parts = [f"{label} {format_ranges(own, chosen)}" for label, chosen in (("missed", missed), ("rare", rare))
                     if not chosen.isdisjoint(own)]
            if parts:
                print(f"  {function}: {'never called, ' if missed.issuperset(own) else ''}{'; '.join(parts)}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("scenario", nargs="?", default=str(ROOT / "scenarios/nemesis/everything.lua"),
                        help="default: scenarios/nemesis/everything.lua")
    parser.add_argument("--budget", type=float, default=60, metavar="S", help="seconds of CPU time; default 60")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="as in `replisim run`")
    parser.add_argument("--no-build", action="store_true", help="takes build/coverage as it is")
    options = parser.parse_args()
    if not options.no_build:
        print("building build/coverage", file=sys.stderr)
        call("cmake", "--preset", "coverage")
        call("cmake", "--build", str(BUILD), "--target", "sim/cli/replisim")
    if not PROGRAM.exists():
        sys.exit(f"error: {PROGRAM} does not exist; run without --no-build")

    arguments = [options.scenario, *(word for text in options.set for word in ("--set", text))]
    verdicts: Counter[int] = Counter()
    rounds: Counter[Line] = Counter()
    for number in range(1, ROUNDS + 1):
        run_round(arguments, verdicts.total() + 1, options.budget / ROUNDS, verdicts)
        rounds.update({line: int(is_executed) for line, is_executed in read_counters().items()})
        print(f"round {number} of {ROUNDS}: {verdicts.total()} seeds", file=sys.stderr)

    missed = {line for line, count in rounds.items() if count == 0}
    rare = {line for line, count in rounds.items() if 0 < count <= RARE_ROUNDS_MAX}
    print(f"{1 - len(missed) / len(rounds):.1%} of {len(rounds)} lines were executed by seeds 1 to {verdicts.total()}, "
          f"of which {verdicts[0]} passed.")
    print(f"{len(missed)} lines were missed. {len(rare)} are rare: at most {RARE_ROUNDS_MAX} of {ROUNDS} rounds "
          "executed them.")
    print_files(sorted(rounds), missed, rare)


if __name__ == "__main__":
    main()
