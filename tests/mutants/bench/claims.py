"""Checks the claims under "found by" in the header of a patch."""
from typing import Iterator, Sequence

from defect import FOLDER, ROOT, Refusal
from process import call
from search import Library, Plan, first_round
from trial import Run, Trial

SEEDS = (1, 2)  # the seeds of the ordinary tests
# These depend on a scenario's own checks, so they cannot replace a property in users' scenarios.
OF_THE_STORY = ("scenario-check", "liveness")


def judge_scenarios(trial: Trial, stage: str, names: tuple[str, ...]) -> Iterator[tuple[bool, str]]:
    for name in names:
        if not (ROOT / "scenarios" / f"{name}.lua").is_file():
            raise Refusal(f"{trial.defect.patch}: there is no scenarios/{name}.lua")
        causes = {seed: trial.notice(Run(stage, name, seed)) for seed in SEEDS}
        blind = [str(seed) for seed in SEEDS if not causes[seed]]
        if blind:
            yield False, f"{name} with seed {' and '.join(blind)}"
        else:
            yield True, f"{name}: {' '.join(causes[SEEDS[0]])}"


def judge_real_node(trial: Trial, kind: str, items: tuple[str, ...]) -> tuple[bool, str]:
    ended = call(["sh", FOLDER / f"{kind}.sh", trial.builds.plain.make(), trial.plain.program(), *items], ROOT,
                 {"TMPDIR": str(trial.scratch)})
    return ended.code == 0, " ".join([kind, *items]) + ("" if ended.code == 0 else f"\n{ended.out}{ended.err}")


def judge_only(trial: Trial, library: Library, wanted: str) -> tuple[bool, str]:
    """Checks that the first round of scenarios and random faults violates this property and no other."""
    count = 0
    for run in first_round(trial, library, Plan("never", True, float("inf"))):
        properties = [cause for cause in trial.notice(run) if cause not in OF_THE_STORY and not cause.startswith("(")]
        if properties not in ([], [wanted]):
            return False, f"{wanted} only: {run.name} with seed {run.seed} violates {' '.join(properties)}"
        count += len(properties)
    return count > 0, f"{wanted} only, in {count} of {trial.count} runs"


def judge(trial: Trial, library: Library, kinds: Sequence[str]) -> Iterator[tuple[bool, str]]:
    """Yields, for each claim of these kinds, whether it holds and its description."""
    for kind, names in trial.defect.claims:
        if kind not in kinds:
            continue
        if kind == "only":
            yield judge_only(trial, library, names[0])
        elif kind in ("conform", "listen"):
            yield judge_real_node(trial, kind, names)
        else:
            yield from judge_scenarios(trial, "library" if kind == "scenario" else kind, names)
