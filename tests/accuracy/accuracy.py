"""The rule by which every shortcut is compared with the exact simulation.

A case runs with the shortcut, without it on the same seeds, and without it on as many other seeds. For each metric, the
error is the difference between the means of the first two sets, and the noise is that between the two exact sets. The
error may exceed the noise by 10 % of the exact mean. A finding that is frequent on one side must occur on the other.

One rare race can move a mean of 30 seeds by more than that. If a metric exceeds the limit, 120 seeds therefore decide the
case. More seeds reduce the noise, and leave a real error as it is.
"""

import math
import os
import statistics
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

ERROR_MAX = 0.10
SEED_COUNT_MIN = 30
SEED_COUNTS = (SEED_COUNT_MIN, 120)
FREQUENT_SHARE = 1 / 3
# `check` chooses the target of a fault by the seed's remainder. This offset keeps the remainders for up to eight targets.
OTHER_SEEDS_OFFSET = 840


class Failure(Exception):
    """A case fails for a reason that more seeds cannot change."""


class Sample(NamedTuple):
    metrics: dict[str, float | None]  # None if the run did not measure it
    findings: frozenset[str]
    work: int  # a count of what the shortcut saves, such as events


class Case(NamedTuple):
    name: str
    run: Callable[[int, bool], Sample]  # takes the seed and `is_exact`, and is called from several threads
    has_equal_findings: bool = False  # each seed must have the same findings on both sides


class Means(NamedTuple):
    shortcut: float
    exact: float
    other_exact: float

    @property
    def error(self) -> float:
        return self.shortcut - self.exact

    @property
    def noise(self) -> float:
        return abs(self.other_exact - self.exact)

    @property
    def is_within_limit(self) -> bool:
        return abs(self.error) <= ERROR_MAX * self.exact + self.noise

    def __str__(self) -> str:
        text = f"shortcut {self.shortcut:8.4g}  exact {self.exact:8.4g} and {self.other_exact:8.4g}"
        if self.exact == 0:
            return f"{text}  error {self.error:+.4g}  noise {self.noise:.4g}"
        return f"{text}  error {self.error / self.exact:+6.1%}  noise {self.noise / self.exact:5.1%}"


def mean_of(samples: list[Sample], metric: str) -> float:
    if len(samples) < SEED_COUNT_MIN:
        raise Failure(f"a mean needs {SEED_COUNT_MIN} seeds, not {len(samples)}")
    values = []
    for sample in samples:
        value = sample.metrics.get(metric)
        if value is None or not math.isfinite(value):
            raise Failure(f"{metric} is missing from a run")
        values.append(value)
    return statistics.fmean(values)


def compare_means(shortcut: list[Sample], exact: list[Sample], other_exact: list[Sample]) -> dict[str, Means]:
    """Returns the means by metric, except for metrics that are zero in all runs."""
    metrics = {metric for sample in shortcut + exact + other_exact for metric in sample.metrics}
    table = {}
    for metric in sorted(metrics):
        means = Means(mean_of(shortcut, metric), mean_of(exact, metric), mean_of(other_exact, metric))
        if any(means):
            table[metric] = means
    if not table:
        raise Failure("nothing was measured")
    return table


def require_less_work(shortcut: list[Sample], exact: list[Sample]) -> None:
    shortcut_work = sum(sample.work for sample in shortcut)
    exact_work = sum(sample.work for sample in exact)
    print(f"  work: shortcut {shortcut_work}, exact {exact_work}")
    if shortcut_work >= exact_work:
        raise Failure("the shortcut saves no work, so it is in effect on both sides or on neither")


def require_same_findings(case: Case, shortcut: list[Sample], exact: list[Sample]) -> None:
    shortcut_counts = Counter(finding for sample in shortcut for finding in sample.findings)
    exact_counts = Counter(finding for sample in exact for finding in sample.findings)
    for finding in sorted(shortcut_counts | exact_counts):
        counts = (shortcut_counts[finding], exact_counts[finding])
        print(f"  seeds with {finding}: shortcut {counts[0]}, exact {counts[1]}")
        if min(counts) == 0 and max(counts) >= FREQUENT_SHARE * len(exact):
            raise Failure(f"{finding} occurs on one side only")
    if case.has_equal_findings:
        for seed, (one, other) in enumerate(zip(shortcut, exact), 1):
            if one.findings != other.findings:
                raise Failure(f"the findings of seed {seed} differ in {sorted(one.findings ^ other.findings)}")


def run_seeds(case: Case, seeds: range, is_exact: bool, offset: int = 0) -> list[Sample]:
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return list(pool.map(lambda seed: case.run(seed + offset, is_exact), seeds))


def require_accuracy(case: Case) -> None:
    shortcut: list[Sample] = []
    exact: list[Sample] = []
    other_exact: list[Sample] = []
    for seed_count in SEED_COUNTS:
        print(f"{case.name}, {seed_count} seeds", flush=True)
        seeds = range(len(exact) + 1, seed_count + 1)
        shortcut += run_seeds(case, seeds, is_exact=False)
        exact += run_seeds(case, seeds, is_exact=True)
        other_exact += run_seeds(case, seeds, is_exact=True, offset=OTHER_SEEDS_OFFSET)
        table = compare_means(shortcut, exact, other_exact)
        for metric, means in table.items():
            print(f"  {metric:13} {means}{'' if means.is_within_limit else '  ABOVE THE LIMIT'}")
        require_less_work(shortcut, exact)
        require_same_findings(case, shortcut, exact)
        if all(means.is_within_limit for means in table.values()):
            return
    raise Failure(f"an error exceeds the noise by more than {ERROR_MAX:.0%}")


def judge(cases: list[Case]) -> int:
    """Prints the comparison of each case, and returns the exit code of the test."""
    if not cases:
        print("FAILED: there is no case")
        return 1
    exit_code = 0
    for case in cases:
        try:
            require_accuracy(case)
        except Failure as failure:
            print(f"FAILED: {case.name}: {failure}")
            exit_code = 1
    return exit_code
