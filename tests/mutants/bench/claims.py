"""Checks what the head of a patch says under "found by"."""
from typing import Iterator

from defect import FOLDER, ROOT, Refusal
from process import call
from trial import Run, Trial

SEEDS = (1, 2)  # those of the ordinary tests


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


def judge(trial: Trial, kinds: list[str]) -> Iterator[tuple[bool, str]]:
    """For each claim of these kinds: whether it is true, and what it is."""
    for kind, names in trial.defect.claims:
        if kind not in kinds:
            continue
        if kind in ("conform", "listen"):
            yield judge_real_node(trial, kind, names)
        else:
            yield from judge_scenarios(trial, "library" if kind == "scenario" else kind, names)
