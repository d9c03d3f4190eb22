"""Searches for a defect without knowing where it is, as a user would: cheap runs first."""
import json
import sys
import threading
from dataclasses import dataclass
from itertools import chain, count
from pathlib import Path
from typing import Iterable, Iterator

from defect import ROOT
from files import write_whole
from planting import Build
from trial import Run, Trial, run_scenario

# Seeds of each scenario of random faults in the first round; later rounds have four times as many.
FIRST_RANDOM_SEEDS = 8
HEAVY_SECONDS = 1.0  # a scenario of random faults that takes longer gets every eighth seed


@dataclass(frozen=True)
class Notice:
    stage: str
    name: str
    seed: int
    causes: list[str]
    runs: int  # runs so far, including this one
    seconds: float


@dataclass(frozen=True)
class Plan:
    unit_tests: str  # "by cost", "last" or "never"
    goes_on: bool  # finish the first round even after the defect is noticed
    budget_seconds: float


class Library:
    """The scenarios, cheapest first. The cost of each is measured once and cached in a file."""

    def __init__(self, build: Build, file: Path) -> None:
        self._build = build
        self._file = file
        self._lock = threading.Lock()
        self._costs: dict[str, float] = {}

    def runs(self, stage: str, seeds: Iterable[int]) -> Iterator[Run]:
        with self._lock:
            self._costs = self._costs or self._measure()
        for seed in seeds:
            for name, seconds in self._costs.items():
                is_random = name.startswith("nemesis/")
                is_turn = not (is_random and seconds > HEAVY_SECONDS) or seed % FIRST_RANDOM_SEEDS == 1
                if is_turn and (stage == "sanitized" or is_random == (stage == "random")):
                    yield Run(stage, name, seed, seconds)

    def _measure(self) -> dict[str, float]:
        known = json.loads(self._file.read_text()) if self._file.exists() else {}
        folder = ROOT / "scenarios"
        names = sorted(str(path.relative_to(folder).with_suffix("")) for path in folder.rglob("[!_]*.lua"))
        new = [name for name in names if name not in known]
        if new:
            print(f"timing {len(new)} scenarios without defects", file=sys.stderr, flush=True)
            known.update({name: run_scenario(self._build.make(), Run("library", name, 1)).seconds for name in new})
            write_whole(self._file, json.dumps(known))
        return {name: known[name] for name in sorted(names, key=known.__getitem__)}


def unit_runs(trial: Trial, is_near: bool) -> Iterator[Run]:
    """A test is near if it is named after a patched file."""
    stems = [Path(file).stem for file in trial.defect.files]
    for name in trial.builds.unit_tests:
        if is_near == any(stem.startswith(name.partition(".")[2]) for stem in stems):
            yield Run("unit", name)


def first_round(trial: Trial, library: Library, plan: Plan) -> Iterator[Run]:
    if plan.unit_tests == "by cost":
        yield from unit_runs(trial, is_near=True)
    yield from library.runs("library", [1])
    yield from library.runs("random", range(1, 1 + FIRST_RANDOM_SEEDS))
    if plan.unit_tests == "by cost":
        yield from unit_runs(trial, is_near=False)


def later_rounds(library: Library) -> Iterator[Run]:
    random_seeds = count(1 + FIRST_RANDOM_SEEDS)
    for seed in count(2):
        yield from library.runs("library", [seed])
        yield from library.runs("random", [next(random_seeds) for _ in range(4 * FIRST_RANDOM_SEEDS)])
        if seed == 2:
            yield from library.runs("sanitized", [1])


def look(trial: Trial, runs: Iterable[Run], budget_seconds: float, goes_on: bool = False) -> list[Notice]:
    notices = []
    for run in runs:
        if causes := trial.notice(run):
            notices.append(Notice(run.stage, run.name, run.seed, causes, trial.count, trial.seconds))
        if (notices and not goes_on) or trial.seconds >= budget_seconds:
            break
    return notices


def search(trial: Trial, library: Library, plan: Plan) -> list[Notice]:
    """The result is empty if the defect survived."""
    notices = look(trial, first_round(trial, library, plan), plan.budget_seconds, plan.goes_on)
    if not notices and trial.seconds < plan.budget_seconds:
        notices = look(trial, later_rounds(library), plan.budget_seconds)
    if not notices and plan.unit_tests == "last":
        notices = look(trial, chain(unit_runs(trial, is_near=True), unit_runs(trial, is_near=False)), float("inf"))
    return notices
