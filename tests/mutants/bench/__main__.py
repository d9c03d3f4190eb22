"""Implements the options of run.sh, the bench of planted defects."""
import json
import shlex
import shutil
import signal
import sys
import tempfile
from argparse import Namespace
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import asdict, dataclass
from functools import cache
from pathlib import Path
from threading import Semaphore
from typing import Callable, Iterator, TypeVar

import claims
import process
import score
from defect import FOLDER, ROOT, Defect, Refusal, every_name, read_defect
from files import hash_of, write_whole
from options import read_options
from planting import apply
from search import Library, Notice, Plan, look, search
from seeds import Scenario
from trial import Builds, Run, Trial

CANARY_SECONDS = 60
WAITING_JOBS = 8  # defects in progress besides those that use a CPU
Result = TypeVar("Result")


def each_trial(defects: list[Defect], builds: Builds, jobs: int, work: Callable[[Trial], Result]) -> Iterator[Result]:
    """Runs the work for each defect in its own scratch folder, and yields the results as they finish."""
    def in_scratch(defect: Defect) -> Result:
        with tempfile.TemporaryDirectory(prefix="planted-") as scratch:
            return work(Trial(defect, builds, Path(scratch)))

    # Report a patch that does not apply before building anything.
    for defect in defects:
        with tempfile.TemporaryDirectory(prefix="planted-") as scratch:
            apply(defect, Path(scratch))
    builds.plain.make()
    with ThreadPoolExecutor(jobs) as pool:
        try:
            for done in as_completed([pool.submit(in_scratch, defect) for defect in defects]):
                yield done.result()
        except BaseException:
            process.interrupted.set()
            pool.shutdown(cancel_futures=True)
            raise


def check_claims(defects: list[Defect], options: Namespace) -> bool:
    kinds = options.named
    defects = [defect for defect in defects if any(kind in kinds for kind, _ in defect.claims)]
    if not defects:
        raise Refusal(f'no patch of these has a line "found by: {" or ".join(kinds)}"')
    tests = {name for defect in defects for kind, names in defect.claims if kind == "unit" for name in names}
    # Most claims need only two short runs, which take less time than optimising the patched file.
    builds = Builds(False, options.no_build, sorted(tests), ["-O0"])
    library = Library(builds.plain, options.out / "costs.json")
    cpus = Semaphore(options.jobs)

    def work(trial: Trial) -> tuple[str, list[tuple[bool, str]]]:
        return trial.defect.name, claims.judge(trial, library, kinds, cpus)

    missed = 0
    for name, verdicts in each_trial(defects, builds, options.jobs + WAITING_JOBS, work):
        missed += not all(is_true for is_true, _ in verdicts)
        for is_true, claim in verdicts:
            print(f"{name}: {'found' if is_true else 'NOT found'} by {claim}", flush=True)
    print(f"{len(defects) - missed} found as their patches say, {missed} not")
    return missed == 0


def build_programs(defects: list[Defect], options: Namespace) -> bool:
    def keep(trial: Trial) -> Path:
        kept: Path = options.out / (trial.defect.name + (".sanitized" if options.sanitize else "")) / "replisim"
        kept.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy((trial.sanitized if options.sanitize else trial.plain).program(), kept)
        return kept

    for program in each_trial(defects, Builds(False, options.no_build), options.jobs, keep):
        print(program)
    return True


def try_canary(options: Namespace) -> bool:
    rows = [row for row in score.read_table(score.SCORE)
            if row.stage in ("library", "random") and float(row.seconds) <= CANARY_SECONDS]
    if not rows:
        raise Refusal(f"{score.SCORE} lists no defect that is found within a minute")
    row = rows[int(hash_of(ROOT / name for name in ("fault", "protocol", "scenarios", "sim")), 16) % len(rows)]
    builds = Builds(False, options.no_build)
    budget = min(CANARY_SECONDS, options.budget)

    def work(trial: Trial) -> score.Row:
        # The run that found the defect last time usually finds it again, which saves the search.
        notices = look(trial, [Run(row.stage, row.run, int(row.seed))], budget) or search(
            trial, Library(builds.plain, options.out / "costs.json"), Plan("never", False, budget))
        return score.row_of(trial.defect, notices, trial.count, trial.seconds)

    [found] = each_trial([read_defect(row.defect)], builds, 1, work)
    print("canary " + score.describe(found))
    if found.stage == "survived":
        print(f"A check or scenario has gone blind; the score says: {score.describe(row)}\n"
              f"next: sh tests/mutants/run.sh --build {row.defect}")
    return found.stage != "survived"


@dataclass(frozen=True)
class Searched:
    defect: Defect
    row: score.Row
    notices: list[Notice]
    counts: dict[str, int]  # number of runs, by stage
    is_recalled: bool


def search_or_recall(trial: Trial, find: Callable[[Trial], list[Notice]], setting: str, options: Namespace) -> Searched:
    """Reuses a stored result if the patch and `setting` are unchanged."""
    file = options.out / f"{trial.defect.name}.json"
    key = f"{setting} {hash_of([trial.defect.patch])}"
    kept = json.loads(file.read_text()) if file.exists() and not options.fresh else {}
    is_recalled = kept.get("key") == key and "counts" in kept
    if not is_recalled:
        notices = find(trial)
        kept = {"key": key, "counts": trial.counts, "runs": trial.count, "seconds": trial.seconds,
                "notices": [asdict(one) for one in notices]}
        write_whole(file, json.dumps(kept))
    notices = [Notice(**one) for one in kept["notices"]]
    row = score.row_of(trial.defect, notices, kept["runs"], kept["seconds"])
    return Searched(trial.defect, row, notices, kept["counts"], is_recalled)


def tell_one(done: Searched, place: str, options: Namespace) -> None:
    print(f"[{place}] {score.describe(done.row)}{' (from an earlier call)' if done.is_recalled else ''}")
    for notice in done.notices if options.all else []:
        print(f"    {notice.name}" + (f", seed {notice.seed}: {' '.join(notice.causes)}" if notice.seed else ""))
    if options.defects or done.row.stage == "survived":
        patch = done.defect.name if done.defect.patch.parent == FOLDER else shlex.quote(str(done.defect.patch))
        for line in score.next_steps(done.row, f"--no-build {patch}" if options.no_build else patch, done.counts):
            print(f"    {line}")
    sys.stdout.flush()


def search_all(defects: list[Defect], options: Namespace) -> bool:
    plan = Plan("never" if options.no_unit else "last" if options.record else "by cost", options.all, options.budget)
    builds = Builds(not options.no_unit, options.no_build)
    library = Library(builds.plain, options.out / "costs.json")

    @cache
    def setting() -> str:
        tests = [] if options.no_unit else [builds.plain.folder / test.output for test in builds.unit_tests.values()]
        return f"{plan} {hash_of([builds.plain.make(), ROOT / 'scenarios', *tests])}"

    return search_each(defects, builds, lambda trial: search(trial, library, plan), setting, options)


def search_with_scenario(defects: list[Defect], options: Namespace) -> bool:
    if options.all:
        raise Refusal("--scenario stops at the first failure, so it does not go with --all")
    options.no_unit = True
    builds = Builds(False, options.no_build)
    scenario = Scenario(options.scenario, builds.plain, options.out)
    return search_each(defects, builds, lambda trial: scenario.search(trial, options.budget),
                       lambda: f"{options.budget} {scenario.key()}", options)


def search_each(defects: list[Defect], builds: Builds, find: Callable[[Trial], list[Notice]],
                setting: Callable[[], str], options: Namespace) -> bool:
    rows = []
    for done in each_trial(defects, builds, options.jobs,
                           lambda trial: search_or_recall(trial, find, setting(), options)):
        rows.append(done.row)
        tell_one(done, f"{len(rows)}/{len(defects)}", options)
    tell_results(rows, options)
    return all(row.stage != "survived" for row in rows)


def tell_results(rows: list[score.Row], options: Namespace) -> None:
    table = score.SCORE if options.record else options.out / "last.tsv"
    if options.record:
        names = set(every_name())
        rows = list({row.defect: row for row in score.read_table(table) + rows if row.defect in names}.values())
    score.write_table(table, rows)
    curve = score.draw_survival(rows, options.out / "survival.svg")
    found = sum(row.stage != "survived" for row in rows)
    print(f"\n{found} of {len(rows)} defects found ({100 * found // len(rows)} %)")
    print(f"\n{score.sums(rows, not options.no_unit)}\n\ntable: {table}\nsurvival curve: {curve or 'none; it needs gnuplot'}")


def run(options: Namespace) -> bool:
    if options.canary:
        return try_canary(options)
    if options.sanitize and not options.build:
        raise Refusal("--sanitize goes with --build; a search comes to the sanitizers by itself")
    if options.build and not options.defects:
        raise Refusal("--build needs the ID of a defect; --list shows them")
    defects = [read_defect(word) for word in dict.fromkeys(options.defects or every_name())]
    if options.list:
        for defect in defects:
            print(f"{defect.name}: {defect.about}" + (f" (difficulty {defect.difficulty})" if defect.difficulty else ""))
        return True
    if options.named:
        return check_claims(defects, options)
    if options.build:
        return build_programs(defects, options)
    chosen = [defect for defect in defects if options.defects or defect.difficulty]
    return search_with_scenario(chosen, options) if options.scenario else search_all(chosen, options)


def main() -> int:
    def interrupt(*_: object) -> None:
        process.interrupted.set()
        raise KeyboardInterrupt

    signal.signal(signal.SIGINT, interrupt)
    signal.signal(signal.SIGTERM, interrupt)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    try:
        return 0 if run(read_options(sys.argv[1:])) else 1
    except (Refusal, OSError) as cause:
        print(f"run.sh: {cause}", file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        print("run.sh: interrupted; the same command goes on from here", file=sys.stderr)
        return 130


sys.exit(main())
