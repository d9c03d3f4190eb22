"""Measures how many harmful mechanical mutants the generator of random faults finds, and how soon.

Each mutant deletes a statement, negates a condition, swaps && and ||, or is off by one. It is harmful if a generator
finds it, or if a written scenario fails with it on `current`. SEED chooses the mutants and the generator's seeds.
The script builds in a temporary folder and build/, and changes no source. The defaults take about 20 CPU minutes.

example: python3 tests/mutants/bench/mechanical.py 7 --count 90 --budget 30"""
import argparse
import json
import os
import shutil
import statistics
import sys
import tempfile
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Iterable, Optional, Sequence

import mutation
from defect import ROOT, Refusal, read_defect
from options import positive
from planting import Build, Planted
from process import Ended, call
from trial import MEMORY_MIB, causes, has_failed

GENERATOR = ROOT / "scenarios/nemesis/everything.lua"
ORDINARY = ("--set", "ordinary=1")
SEEDS_PER_DRAW = 100_000
CPUS = ThreadPoolExecutor(len(os.sched_getaffinity(0)))


@dataclass(frozen=True)
class Plain:
    """A run without any mutant."""
    arguments: tuple[object, ...]
    seconds: float  # CPU time
    fingerprint: str
    reached: frozenset[int]  # the mutants that can change the run; none if it fails already


@dataclass(frozen=True)
class Find:
    run: Plain
    causes: list[str]
    seconds: float = 0.0  # CPU time of the sweep up to this run


def read_log(log: Path) -> list[frozenset[int]]:
    """Returns the mutants that each process has reached, in the order of the processes."""
    reached = defaultdict(set)
    for line in log.read_text().splitlines():
        process, number = line.split()
        reached[process].add(int(number))
    return [frozenset(numbers) for numbers in reached.values()]


def run_with(program: Path, run: Plain, numbers: Iterable[int]) -> Ended:
    return call(["prlimit", "--core=0", f"--cpu={int(5 + 10 * run.seconds)}:", f"--as={MEMORY_MIB << 20}", program,
                 "run", *run.arguments, "--json"], ROOT, {"REPLISIM_MUTANTS": " ".join(map(str, numbers))})


def sweep_plainly(program: Path, generator: Path, first_seed: int, budget: int) -> list[Plain]:
    """Returns the runs that a sweep with one job completes within the budget."""
    with tempfile.NamedTemporaryFile() as log:
        ended = call([program, "sweep", generator, *ORDINARY, "--seeds", f"{first_seed}..{first_seed + SEEDS_PER_DRAW}",
                      "--budget", budget, "--jobs", 1, "--json", "--quiet"], ROOT, {"REPLISIM_MUTANT_LOG": log.name})
        reached = read_log(Path(log.name))
    results = [json.loads(line) for line in ended.out.splitlines()[:-1]]
    if not results or len(reached) - len(results) not in (0, 1):  # The budget may have cut off the last run.
        raise Refusal(f"{generator} cannot be swept, or some runs reach no mutant:\n{ended.err.strip()}")
    cpu_share = ended.seconds / sum(result["wall_seconds"] for result in results)
    return [Plain((generator, *ORDINARY, "--seed", result["seed"]), result["wall_seconds"] * cpu_share,
                  result["fingerprint"], numbers if result["verdict"] in ("pass", "undecided") else frozenset())
            for result, numbers in zip(results, reached)]


def search(program: Path, runs: Sequence[Plain], number: int, budget: int) -> Optional[Find]:
    """Skips the runs that cannot reach the mutant. A run that it leaves unchanged costs what it did in the sweep."""
    seconds = 0.0
    for run in runs:
        ended = run_with(program, run, [number]) if number in run.reached else None
        seconds += ended.seconds if ended and run.fingerprint not in ended.out else run.seconds
        if ended and has_failed(ended):
            return Find(run, causes(ended), seconds)
        if seconds >= budget:
            break
    return None


def run_plainly(program: Path, scenario: Path) -> Plain:
    arguments = (scenario.relative_to(ROOT), "--seed", 1)
    with tempfile.NamedTemporaryFile() as log:
        ended = call([program, "run", *arguments, "--json"], ROOT, {"REPLISIM_MUTANT_LOG": log.name})
        reached = frozenset[int]().union(*read_log(Path(log.name)))
    result = json.loads(ended.out) if ended.code == 0 else {}
    return Plain(arguments, ended.seconds, result.get("fingerprint", ""),
                 reached if result.get("releases") == ["current"] else frozenset())


def find_harmful(program: Path, numbers: set[int]) -> dict[int, Find]:
    """Tries the written scenarios. Each runs with all undecided mutants at once, and after a failure with each half."""
    files = [file for folder in ("scenarios", "tests/regressions") for file in sorted((ROOT / folder).rglob("*.lua"))
             if not file.name.startswith("_") and file.parent.name not in ("nemesis", "_manifests")]
    harmful: dict[int, Find] = {}

    def bisect(run: Plain, suspects: list[int]) -> None:
        suspects = [number for number in suspects if number not in harmful]
        if not suspects or not has_failed(ended := run_with(program, run, suspects)):
            return
        if len(suspects) == 1:
            harmful[suspects[0]] = Find(run, causes(ended))
        else:
            bisect(run, suspects[::2])
            bisect(run, suspects[1::2])

    runs = sorted(CPUS.map(lambda file: run_plainly(program, file), files if numbers else []), key=lambda run: run.seconds)
    list(CPUS.map(lambda run: bisect(run, sorted(run.reached & numbers)), runs))
    return harmful


def describe(find: Optional[Find]) -> str:
    return f"{find.seconds:.1f} s, seed {find.run.arguments[-1]}: {find.causes[0]}" if find else "missed"


def measure(program: Path, mutants: dict[int, mutation.Site], given: argparse.Namespace) -> None:
    sweeps = [sweep_plainly(program, file, given.seed * SEEDS_PER_DRAW, given.budget) for file in given.generators]
    searches = CPUS.map(lambda number: [search(program, runs, number, given.budget) for runs in sweeps], mutants)
    finds = {}
    for (number, site), row in zip(mutants.items(), searches):
        finds[number] = row
        print(number, site.operator, f"{site.file}:{site.line}", *map(describe, row), sep="\t", flush=True)
    survivors = {number for number, row in finds.items() if not any(row)}
    print(f"\ntrying the written scenarios on {len(survivors)} survivors", flush=True)
    harmful = find_harmful(program, survivors)
    for number, proof in sorted(harmful.items()):
        print(number, proof.run.arguments[0], proof.causes[0], sep="\t")
    harmful_count = len(mutants) - len(survivors) + len(harmful)
    for place, generator in enumerate(given.generators):
        seconds = [find.seconds for row in finds.values() if (find := row[place])]
        if not seconds:
            raise Refusal(f"{generator} has found no mutant")
        print(f"\n{os.path.relpath(generator)} found {len(seconds)} of {harmful_count} harmful mutants in "
              f"{given.budget} CPU seconds each (up to {len(sweeps[place])} seeds).\n"
              f"Half of those took at most {statistics.median_high(seconds):.1f} s, and the last {max(seconds):.1f} s.")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seed", type=positive, metavar="SEED")
    parser.add_argument("generators", nargs="*", type=lambda text: Path(text).resolve(), default=[GENERATOR],
                        metavar="GENERATOR", help="scenarios that generate random faults; default: scenarios/nemesis/everything.lua")
    parser.add_argument("--count", type=positive, default=90, help="the number of mutants; default 90")
    parser.add_argument("--budget", type=positive, default=30, help="CPU seconds for each mutant; default 30")
    given = parser.parse_intermixed_args()
    try:
        with tempfile.TemporaryDirectory(prefix="mechanical-") as scratch:
            mutants = mutation.draw(given.seed, given.count)
            patch = Path(scratch, "mutants.patch")
            patch.write_text(mutation.make_patch(mutants))
            program = Planted(read_defect(str(patch)), Build("check", ["replisim"]), Path(scratch)).program()
            measure(program, mutants, given)
            kept = ROOT / "build/mutants/mechanical"
            kept.parent.mkdir(exist_ok=True)
            print(f"\nreproduce a find: REPLISIM_MUTANTS=NUMBER {os.path.relpath(shutil.copy(program, kept))} "
                  "run nemesis-everything --set ordinary=1 --seed SEED")
    except (Refusal, OSError) as cause:
        print(f"mechanical.py: {cause}", file=sys.stderr)
        return 2
    finally:
        CPUS.shutdown(cancel_futures=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
