"""The table of results, its sums, and the survival curve."""
import shutil
from dataclasses import astuple, dataclass, fields
from pathlib import Path
from typing import Iterable, Optional

from defect import FOLDER, ROOT, Defect
from files import write_whole
from process import call
from search import Notice

SCORE = FOLDER / "score.tsv"
NONE = "-"
STAGE_NAMES = {"unit": "of unit tests", "library": "of scenarios", "random": "of random faults",
               "sanitized": "under sanitizers"}


@dataclass(frozen=True)
class Row:
    """One defect, and the run that noticed it first."""
    defect: str
    difficulty: str
    stage: str  # "survived" if no run noticed the defect
    run: str
    seed: str
    runs: str
    seconds: str
    by: str  # the causes from all runs that noticed it, in run order


def row_of(defect: Defect, notices: list[Notice], runs: int, seconds: float) -> Row:
    difficulty = str(defect.difficulty or NONE)
    if not notices:
        return Row(defect.name, difficulty, "survived", NONE, NONE, str(runs), f"{seconds:.2f}", NONE)
    first = notices[0]
    by = " ".join(dict.fromkeys(cause for notice in notices for cause in notice.causes))
    return Row(defect.name, difficulty, first.stage, first.name, str(first.seed or NONE), str(first.runs),
               f"{first.seconds:.2f}", by)


def read_table(file: Path) -> list[Row]:
    return [Row(*line.split("\t")) for line in file.read_text().splitlines()[1:]] if file.exists() else []


def write_table(file: Path, rows: Iterable[Row]) -> None:
    lines = [tuple(field.name for field in fields(Row)), *sorted(astuple(row) for row in rows)]
    write_whole(file, "".join("\t".join(line) + "\n" for line in lines))


def describe(row: Row) -> str:
    if row.stage == "survived":
        return f"{row.defect}: SURVIVED {row.runs} runs, {row.seconds} s"
    where = f"the test {row.run}" if row.stage == "unit" else f"{row.by.split()[0]} in {row.run}, seed {row.seed}"
    where += ", under sanitizers" if row.stage == "sanitized" else ""
    return f"{row.defect}: found by {where}; run {row.runs}, {row.seconds} s"


def next_steps(row: Row, patch: str, counts: dict[str, int]) -> list[str]:
    """Describes how to reproduce a defect that was found, or how far the search got for one that survived."""
    if row.stage == "survived":
        made = ", ".join(f"{counts.get(stage, 0)} {name}" for stage, name in STAGE_NAMES.items())
        return [f"runs within the --budget: {made}"]
    if row.stage == "unit":
        return [f"next: sh tests/mutants/run.sh --no-unit {patch}"]
    program = f"$(sh tests/mutants/run.sh {'--build --sanitize' if row.stage == 'sanitized' else '--build'} {patch})"
    case = f"scenarios/{row.run}.lua --seed {row.seed}"
    return [f"reproduce: {program} run {case}", f"explain: {program} explain {case}"]


def sums(rows: list[Row], has_unit_tests: bool) -> str:
    lines = ["| difficulty | planted | found by scenarios and random faults | by unit tests | survived |",
             "| --- | --- | --- | --- | --- |"]
    for difficulty in sorted({row.difficulty for row in rows}, key=lambda text: (text == NONE, text)):
        stages = [row.stage for row in rows if row.difficulty == difficulty]
        unit, survived = stages.count("unit"), stages.count("survived")
        found = len(stages) - unit - survived
        lines.append(f"| {'none given' if difficulty == NONE else difficulty} | {len(stages)} | "
                     f"{found} ({100 * found // len(stages)} %) | {unit if has_unit_tests else 'not run'} | "
                     f"{survived} |")
    return "\n".join(lines)


def draw_survival(rows: list[Row], file: Path) -> Optional[Path]:
    """Returns None if gnuplot is missing."""
    if shutil.which("gnuplot") is None:
        return None
    difficulties = sorted({row.difficulty for row in rows})
    end = 2 * max(0.5, *(float(row.seconds) for row in rows))
    blocks, titles = [], []
    for difficulty in difficulties:
        group = [row for row in rows if row.difficulty == difficulty]
        times = sorted(max(0.01, float(row.seconds)) for row in group if row.stage != "survived")
        points = [(0.01, 0), *((time, at) for at, time in enumerate(times, 1)), (end, len(times))]
        blocks.append("".join(f"{time} {100 - 100 * found / len(group)}\n" for time, found in points))
        titles.append(f"{'no difficulty' if difficulty == NONE else 'difficulty ' + difficulty} ({len(group)})")
    write_whole(file.with_suffix(".txt"), "\n\n".join(blocks))
    ended = call(["gnuplot", "-c", FOLDER / "bench" / "survival.gp", ROOT / "reports" / "plots" / "style.gp",
                  file.with_suffix(".txt").name, file.name, " ".join(f'"{title}"' for title in titles)], file.parent)
    return file if ended.code == 0 else None
