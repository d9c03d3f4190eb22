"""Tests whether one program is slower than another in the timed probe of the generator of random faults.

The probe's own bounds pass a program that is only twice as slow, or slow only after certain faults. This script runs
both programs with the same seeds, counts for each step the seeds in which one took over a quarter longer, and applies
a sign test. The exit code is 1 if NEW is slower; equally fast programs get that result in at most 5 % of comparisons.
The default seeds take about six CPU minutes.

example: python3 tests/mutants/bench/paired.py build/check/sim/cli/replisim "$(sh tests/mutants/run.sh --build PATCH)"
"""
import argparse
import json
import math
import os
import sys
from dataclasses import dataclass
from pathlib import Path

from defect import ROOT, Refusal
from process import call

RATIO_MIN = 1.25
RISK_MAX = 0.05
Times = dict[tuple[str, int], float]  # by step and seed, as multiples of the ideal


@dataclass(frozen=True)
class Step:
    name: str
    pair_count: int
    slower_seeds: list[int]  # the worst first
    faster_count: int

    @property
    def risk(self) -> float:
        """Returns the probability of at least this many slower seeds, if slower and faster are equally likely."""
        count = len(self.slower_seeds) + self.faster_count
        return sum(math.comb(count, slower) for slower in range(len(self.slower_seeds), count + 1)) / (1 << count)


def time_probes(program: Path, seeds: str) -> Times:
    ended = call([program, "sweep", "scenarios/nemesis/everything.lua", "--set", "ordinary=1", "--seeds", seeds,
                  "--timeout", "2m", "--json", "--quiet"], ROOT)
    results = [json.loads(line) for line in ended.out.splitlines() if line.startswith('{"scenario"')]
    times = {(name, result["seed"]): metric["max"] for result in results
             for name, metric in result.get("metrics", {}).items() if name.startswith("probe.")}
    if not times:
        raise Refusal(f"no run of {program} has reached the probe:\n{ended.err.strip()}")
    return times


def compare(old: Times, new: Times) -> list[Step]:
    steps = []
    for name in sorted({name for name, _ in old}):
        pairs = {seed: (time, new[name, seed]) for (step, seed), time in old.items()
                 if step == name and (name, seed) in new}
        slower = [seed for seed, (before, after) in pairs.items() if after > RATIO_MIN * before]
        slower.sort(key=lambda seed: pairs[seed][0] - pairs[seed][1])
        steps.append(Step(name, len(pairs), slower, sum(before > RATIO_MIN * after for before, after in pairs.values())))
    return steps


def report(steps: list[Step]) -> int:
    """Prints the verdict and the counts, and returns the exit code."""
    worse = [step for step in steps if step.risk * len(steps) < RISK_MAX]
    print("SLOWER" if worse else "no step is provenly slower")
    for step in steps:
        print(f"  {step.name:12} {step.pair_count} pairs, {len(step.slower_seeds)} slower, {step.faster_count} faster"
              + (f"; the worst is seed {step.slower_seeds[0]}" if step in worse else ""))
    return 1 if worse else 0


def program_path(text: str) -> Path:
    if not (Path(text).is_file() and os.access(text, os.X_OK)):
        raise argparse.ArgumentTypeError(f"'{text}' is not a program")
    return Path(text).resolve()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", type=program_path, metavar="OLD", help="the replisim to compare with")
    parser.add_argument("new", type=program_path, metavar="NEW", help="the replisim that may be slower")
    parser.add_argument("seeds", nargs="?", default="1..800", metavar="SEEDS", help="default: 1..800")
    given = parser.parse_args()
    try:
        return report(compare(time_probes(given.old, given.seeds), time_probes(given.new, given.seeds)))
    except (Refusal, OSError) as cause:
        print(f"paired.py: {cause}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
