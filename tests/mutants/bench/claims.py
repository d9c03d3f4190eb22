"""Checks the claims under "found by" in the header of a patch.

scenario NAME...               each fails with seeds 1 and 2
sanitized NAME...              the same, under the sanitizers
unit NAME...                   each of these unit tests fails; for defects in what the simulator measures
sweep NAME...                  each fails with some seed within 60 s of CPU time
conform|listen ITEM...         exactly these items of `replisim conform`, or of `conform --listen`, fail
fuzz server|puller [RELEASE]   `replisim fuzz --peer` has a finding within a minute
live NAME...                   each fails with real processes and seed 1; for defects in protocol/uv/
only PROPERTY                  the first round of the search violates this property and no other
"""
from pathlib import Path
from threading import Semaphore
from typing import Iterator, Sequence

from defect import FOLDER, ROOT, Refusal
from process import call
from search import Library, Plan, first_round
from seeds import Scenario
from trial import Run, Trial

SEEDS = (1, 2)  # the seeds of the ordinary tests
SWEEP_SECONDS = 60
# These depend on a scenario's own checks, so they cannot replace a property in users' scenarios.
OF_THE_STORY = ("scenario-check", "liveness")


def judge_scenarios(trial: Trial, stage: str, names: tuple[str, ...]) -> Iterator[tuple[bool, str]]:
    notice = trial.notice if stage == "sanitized" else trial.notice_early
    for name in names:
        if not (ROOT / "scenarios" / f"{name}.lua").is_file():
            raise Refusal(f"{trial.defect.patch}: there is no scenarios/{name}.lua")
        causes = {seed: notice(Run(stage, name, seed)) for seed in SEEDS}
        blind = [str(seed) for seed in SEEDS if not causes[seed]]
        if blind:
            yield False, f"{name} with seed {' and '.join(blind)}"
        else:
            yield True, f"{name}: {' '.join(causes[SEEDS[0]])}"


def judge_sweep(trial: Trial, name: str, folder: Path) -> tuple[bool, str]:
    """Checks a scenario whose seeds change their meaning, so that no patch can rely on particular ones."""
    for notice in Scenario(name, trial.builds.plain, folder).search(trial, trial.seconds + SWEEP_SECONDS):
        return True, f"{name}, seed {notice.seed}: {' '.join(notice.causes)}"
    return False, f"{name} within {SWEEP_SECONDS} s"


def judge_real_node(trial: Trial, kind: str, items: tuple[str, ...]) -> tuple[bool, str]:
    ended = call(["sh", FOLDER / f"{kind}.sh", trial.builds.plain.make(), trial.plain.program(), *items], ROOT,
                 {"TMPDIR": str(trial.scratch)})
    return ended.code == 0, " ".join([kind, *items]) + ("" if ended.code == 0 else f"\n{ended.out}{ended.err}")


def judge_live(trial: Trial, name: str) -> tuple[bool, str]:
    """Checks that a scenario fails with real processes. An inconclusive run does not count."""
    driver = trial.scratch / "patched_node.lua"
    source = (ROOT / "sim/tools/live/drivers/replisim.lua").read_text(encoding="utf-8")
    driver.write_text(f"(...).program = [[{trial.plain.program()}]] {source}", encoding="utf-8")
    ended = call([trial.builds.plain.make(), "run", ROOT / "scenarios" / f"{name}.lua", "--live", driver, "--quiet"],
                 ROOT, {"TMPDIR": str(trial.scratch)})
    lines = [line for line in ended.out.splitlines() if not line.startswith("  warning")] or ["no finding"]
    return ended.code == 1, f"{name}, live: exit code {ended.code}, {lines[0]}"


def judge_only(trial: Trial, library: Library, wanted: str) -> tuple[bool, str]:
    """Checks that the first round of scenarios and random faults violates this property and no other."""
    count = 0
    for run in first_round(trial, library, Plan("never", True, float("inf"))):
        properties = [cause for cause in trial.notice(run) if cause not in OF_THE_STORY and not cause.startswith("(")]
        if properties not in ([], [wanted]):
            return False, f"{wanted} only: {run.name} with seed {run.seed} violates {' '.join(properties)}"
        count += len(properties)
    return count > 0, f"{wanted} only, in {count} of {trial.count} runs"


def is_waiting(kind: str, names: tuple[str, ...]) -> bool:
    """Returns whether the claim mostly waits for a real node's timers, and needs little CPU time."""
    return kind in ("conform", "listen") or (kind, names[0]) == ("fuzz", "puller")


def judge_claim(trial: Trial, library: Library, kind: str, names: tuple[str, ...]) -> Iterator[tuple[bool, str]]:
    if kind == "only":
        yield judge_only(trial, library, names[0])
    elif kind == "sweep":
        yield from (judge_sweep(trial, name, trial.scratch) for name in names)
    elif kind == "unit":
        yield from ((bool(trial.notice(Run("unit", name))), name) for name in names)
    elif kind == "live":
        yield from (judge_live(trial, name) for name in names)
    elif kind == "fuzz":
        yield judge_real_node(trial, kind, names)
    else:
        yield from judge_scenarios(trial, "library" if kind == "scenario" else kind, names)


def judge(trial: Trial, library: Library, kinds: Sequence[str], cpus: Semaphore) -> list[tuple[bool, str]]:
    """Returns, for each claim of these kinds, whether it holds and its description. Holds one of `cpus` meanwhile,
    except while a claim only waits."""
    verdicts = []
    for kind, names in trial.defect.claims:
        if kind in kinds and is_waiting(kind, names):
            with cpus:
                trial.plain.program()
            verdicts.append(judge_real_node(trial, kind, names))
        elif kind in kinds:
            with cpus:
                verdicts.extend(judge_claim(trial, library, kind, names))
    return verdicts
