"""The runs that test one defect: unit tests and scenarios, in the ordinary build or under sanitizers."""
import json
import signal
from collections import Counter
from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path
from typing import Sequence

from defect import ROOT, Defect, Refusal
from planting import Build, Planted, must
from process import Ended, call

EXIT_BROKEN = 3  # the exit code of `replisim run` after a timeout
MEMORY_MIB = 4096
SANITIZER_SLOWDOWN = 10


@dataclass(frozen=True)
class Run:
    stage: str  # unit, library, random or sanitized
    name: str  # a test, or a scenario such as fetch/coalesced
    seed: int = 0
    usual_seconds: float = 5.0  # without a defect


@dataclass(frozen=True, eq=False)
class UnitTest:
    output: str  # a file of the build
    arguments: list[str]
    folder: Path
    variables: dict[str, str]


class Builds:
    """The unpatched builds that defects are planted in."""

    def __init__(self, has_unit_tests: bool, is_made: bool, named_tests: Sequence[str] = (),
                 planted_flags: Sequence[str] = ()) -> None:
        """`named_tests` are the only unit tests that are needed, if there are any."""
        targets = ["all" if has_unit_tests else "replisim", *("test_" + name.replace(".", "_") for name in named_tests)]
        self.plain = Build("check", [] if is_made else targets, planted_flags)
        self._named_tests = named_tests
        self.sanitized = Build("asan", ["replisim"])

    @cached_property
    def unit_tests(self) -> dict[str, UnitTest]:
        """Returns the tests that are compiled programs. The others only inspect the source text."""
        self.plain.make()
        listed = must(["ctest", "--show-only=json-v1", "-L", "unit"], self.plain.folder, "ctest lists no tests")
        tests = {}
        for test in json.loads(listed)["tests"]:
            if self._named_tests and test["name"] not in self._named_tests:
                continue
            if "command" not in test:
                raise Refusal(f"the unit test {test['name']} is not built: leave out --no-build, or add --no-unit")
            program, *arguments = test["command"]
            has = {row["name"]: row["value"] for row in test["properties"]}
            if Path(program).is_relative_to(self.plain.folder):
                tests[test["name"]] = UnitTest(str(Path(program).relative_to(self.plain.folder)), arguments,
                                               Path(has["WORKING_DIRECTORY"]),
                                               dict(pair.split("=", 1) for pair in has.get("ENVIRONMENT", [])))
        return tests


def run_scenario(program: Path, run: Run, options: Sequence[str] = ()) -> Ended:
    """A defect may loop or allocate without end, so there are limits."""
    seconds = 5 + 10 * run.usual_seconds
    if run.stage == "sanitized":  # ASan reserves terabytes of address space
        limits = [f"--cpu={int(seconds * SANITIZER_SLOWDOWN)}:"]
    else:
        limits = [f"--cpu={int(seconds)}:", f"--as={MEMORY_MIB << 20}"]
    return call(["prlimit", "--core=0", *limits, program, "run", f"scenarios/{run.name}.lua", "--seed", run.seed,
                 "--json", *options], ROOT,
                {"ASAN_OPTIONS": f"quarantine_size_mb=8:malloc_context_size=2:symbolize=0:hard_rss_limit_mb={MEMORY_MIB}"})


def run_unit_test(program: Path, test: UnitTest) -> Ended:
    return call(["prlimit", "--core=0", f"--as={MEMORY_MIB << 20}", "timeout", "--foreground", "120", program,
                 *test.arguments], test.folder, test.variables)


def has_failed(ended: Ended) -> bool:
    """Returns whether a run of a scenario failed. One that is only undecided has noticed nothing."""
    is_undecided = ended.out.startswith("{") and json.loads(ended.out)["verdict"] == "undecided"
    return ended.code != 0 and not is_undecided


def causes(ended: Ended) -> list[str]:
    """Why a scenario failed: the properties in the order of their violations, or else how the program ended."""
    if ended.code == -signal.SIGXCPU:
        return ["(hang)"]
    if "Sanitizer" in ended.err:
        return ["(sanitizer)"]
    if ended.code in (1, 2) and ended.out.startswith("{"):
        violated = [row["property"] for row in json.loads(ended.out)["violations"] if not row["tolerated"]]
        return list(dict.fromkeys(violated)) or ["(error)"]
    return ["(assertion)" if "assert" in ended.err.lower() else "(crash)"]


def causes_before_timeout(ended: Ended) -> list[str]:
    """Returns the properties that a run violated before --timeout ended it. The scenario's `expect` is ignored,
    since it describes a whole run."""
    result = json.loads(ended.out) if ended.out.startswith("{") else {}
    return list(dict.fromkeys(row["property"] for row in result.get("violations", [])
                              if not row["tolerated"] and not row["place"].startswith("expect/")))


class Trial:
    def __init__(self, defect: Defect, builds: Builds, scratch: Path) -> None:
        self.defect = defect
        self.builds = builds
        self.scratch = scratch
        self.seconds = 0.0  # CPU time of the runs with the defect
        self.counts: Counter[str] = Counter()  # number of those runs, by stage

    @property
    def count(self) -> int:
        return sum(self.counts.values())

    @cached_property
    def plain(self) -> Planted:
        return Planted(self.defect, self.builds.plain, self.scratch / "plain")

    @cached_property
    def sanitized(self) -> Planted:
        return Planted(self.defect, self.builds.sanitized, self.scratch / "sanitized")

    def notice(self, run: Run) -> list[str]:
        """Returns the checks that notice the defect in this run, or none if the run also fails without it."""
        if run.stage == "unit":
            return self._by_unit_test(self.builds.unit_tests[run.name])
        if run.stage == "sanitized":
            planted, honest = self.sanitized, self.builds.sanitized
        else:
            planted, honest = self.plain, self.builds.plain
        ended = self._counted(run.stage, run_scenario(planted.program(), run))
        return causes(ended) if has_failed(ended) and not has_failed(honest_run(honest.make(), run)) else []

    def notice_early(self, run: Run) -> list[str]:
        """Like `notice`, for a scenario that is expected to fail in the ordinary build. A defect can make a run many
        times slower after its first violation, so the run is cut short, and repeated only if that shows nothing."""
        honest = honest_run(self.builds.plain.make(), run)
        if has_failed(honest):
            return []
        timeout = f"{int(1000 * (1 + 3 * honest.seconds))}ms"
        ended = self._counted(run.stage, run_scenario(self.plain.program(), run, ["--timeout", timeout]))
        if ended.code == EXIT_BROKEN and has_failed(ended):
            return causes_before_timeout(ended) or self.notice(run)
        return causes(ended) if has_failed(ended) else []

    def _by_unit_test(self, test: UnitTest) -> list[str]:
        if not self.plain.has_defect(test.output):
            return []
        program = self.plain.made(test.output)
        is_noticed = self._counted("unit", run_unit_test(program, test)).code != 0
        return ["(test)"] if is_noticed and honest_test_passes(self.builds.plain.folder / test.output, test) else []

    def _counted(self, stage: str, ended: Ended) -> Ended:
        self.seconds += ended.seconds
        self.counts[stage] += 1
        return ended


@cache
def honest_run(program: Path, run: Run) -> Ended:
    return run_scenario(program, run)


@cache
def honest_test_passes(program: Path, test: UnitTest) -> bool:
    return run_unit_test(program, test).code == 0
