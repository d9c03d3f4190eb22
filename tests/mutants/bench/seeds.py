"""Searches for a defect with one scenario alone, seed after seed."""
import json
import os
import threading
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from defect import ROOT, Refusal
from files import hash_of, write_whole
from planting import Build
from process import call
from search import Notice
from trial import MEMORY_MIB, Trial

SEED_MAX = 2**63 - 1
HANG_SECONDS = 10  # a run that takes more CPU time counts as a hang
SWEEP_SECONDS = 60  # the sweep's own process has that limit too, so a long search is split


@dataclass(frozen=True)
class Swept:
    count: int  # runs that ended
    causes: list[str]  # why the last one failed; empty if it passed
    seconds: float  # CPU time


def causes_of(result: dict[str, Any]) -> list[str]:
    """Returns the violated properties in order, or else how the run ended."""
    if result["verdict"] in ("pass", "undecided"):
        return []
    violated = [row["property"] for row in result["violations"] if not row["tolerated"]]
    error = result.get("error") or ""
    ends = (("CPU time limit", "(hang)"), ("assertion", "(assertion)"), ("crashed", "(crash)"), ("", "(error)"))
    return list(dict.fromkeys(violated)) or [next(cause for text, cause in ends if text in error)]


def sweep(program: Path, scenario: Path, seeds: str, seconds: float) -> Swept:
    """Runs the seeds in order until one fails, for at most this much real time."""
    ended = call(["prlimit", "--core=0", f"--cpu={HANG_SECONDS}:", program, "sweep", scenario, "--seeds", seeds,
                  "--jobs", 1, "--memory", MEMORY_MIB, "--budget", f"{max(1, int(1000 * seconds))}ms", "--fail-fast",
                  "--json", "--quiet"], ROOT)
    lines = ended.out.splitlines()
    if not lines or not lines[-1].startswith('{"summary"'):
        raise Refusal(f"{scenario} cannot be swept:\n{ended.err.strip()}")
    return Swept(len(lines) - 1, causes_of(json.loads(lines[-2])) if len(lines) > 1 else [], ended.seconds)


class Scenario:
    """One scenario, and a cache of how its seeds end without a defect."""

    def __init__(self, word: str, build: Build, folder: Path) -> None:
        """`word` is a file, or a name in the library such as nemesis/storm."""
        library = ROOT / "scenarios"
        self.file = Path(word).resolve() if word.endswith(".lua") else library / f"{word}.lua"
        if not self.file.is_file():
            raise Refusal(f"--scenario {word}: there is no file {self.file}")
        self.name = os.path.relpath(self.file.with_suffix(""), library)
        self._build = build
        self._cache = folder / "unpatched" / f"{self.file.stem}.json"
        self._lock = threading.Lock()
        self._key = ""

    def key(self) -> str:
        """Returns a hash of all that decides how a seed ends."""
        self._key = self._key or hash_of([self._build.make(), ROOT / "scenarios", self.file,
                                          *sorted(self.file.parent.glob("_*.lua"))])
        return f"{self.name} {self._key}"

    def unpatched_causes(self, seed: int) -> list[str]:
        with self._lock:
            kept = json.loads(self._cache.read_text()) if self._cache.exists() else {}
            known: dict[str, list[str]] = kept.get(self.key(), {})
            if str(seed) not in known:
                known[str(seed)] = sweep(self._build.make(), self.file, f"{seed}..{seed}", 600).causes
                write_whole(self._cache, json.dumps({self.key(): known}))
            return known[str(seed)]

    def search(self, trial: Trial, budget_seconds: float) -> list[Notice]:
        """Stops at the first seed that fails for a cause which it lacks without the defect. With one job a sweep
        uses no more CPU time than real time, so the real time of each sweep is limited to the remaining budget."""
        program = trial.plain.program()
        seed = 0
        while trial.seconds < budget_seconds:
            swept = sweep(program, self.file, f"{seed + 1}..{SEED_MAX}",
                          min(budget_seconds - trial.seconds, SWEEP_SECONDS))
            trial.seconds += swept.seconds
            trial.counts["random"] += swept.count
            seed += swept.count
            if causes := [cause for cause in swept.causes if cause not in self.unpatched_causes(seed)]:
                return [Notice("random", self.name, seed, causes, trial.count, trial.seconds)]
        return []
