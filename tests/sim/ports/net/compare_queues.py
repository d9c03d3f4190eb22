"""Compares the mean lag of tests/sim/stories/queue.lua with queueing theory.

usage: compare_queues.py PROGRAM SCENARIO LINK,... FIRST_SEED LOAD:FILE_COUNT...

One pull worker serves files first come, first served, which is M/D/1. Many workers share the link equally, which is
M/D/1 with processor sharing. Each case is compared with two references:

- The formula must agree within 10 %. The sampling error grows with the load, so too small a sample is not judged.
- An ideal queue is given the run's own commit times, and so has no sampling error. The lag must lie between its
  results for the exact service time and for one that is 1 % longer.
"""

import collections
import csv
import itertools
import math
import pathlib
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable
from typing import NamedTuple

SERVICE_S = 0.2
FILES_PER_RUN_MAX = 40000


def mean_in_order(arrivals: list[float], service_s: float) -> float:
    """Returns the mean time in a first-come, first-served queue."""
    free_s = total_s = 0.0
    for arrival in arrivals:
        free_s = max(free_s, arrival) + service_s
        total_s += free_s - arrival
    return total_s / len(arrivals)


def mean_when_shared(arrivals: list[float], service_s: float) -> float:
    """Returns the mean time in a processor-sharing queue. Jobs of equal size leave in the order of their arrival."""
    now_s = served_s = total_s = 0.0
    ends: collections.deque[float] = collections.deque()
    for arrival in [*arrivals, float("inf")]:
        while ends and now_s + (ends[0] - served_s) * len(ends) <= arrival:
            now_s += (ends[0] - served_s) * len(ends)
            served_s = ends.popleft()
            total_s += now_s
        served_s += (arrival - now_s) / len(ends) if ends else 0
        now_s = arrival
        ends.append(served_s + service_s)
    return (total_s - sum(arrivals)) / len(arrivals)


class Discipline(NamedTuple):
    name: str
    workers: int
    formula: Callable[[float], float]
    ideal: Callable[[list[float], float], float]


DISCIPLINES = [
    Discipline("M/D/1", 1, lambda load: SERVICE_S * (1 + load / (2 * (1 - load))), mean_in_order),
    Discipline("M/D/1-PS", 256, lambda load: SERVICE_S / (1 - load), mean_when_shared),
]


def measure(command: list[str], discipline: Discipline, file_count: int) -> tuple[float, float, float]:
    """Returns the mean lag of one run, of the ideal queue, and of an ideal queue that is 1 % slower."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([*command, "--set", f"files={file_count}", "--set", f"workers={discipline.workers}",
                        "--out", folder], stdout=subprocess.DEVNULL, check=True)
        with open(pathlib.Path(folder, "lag.csv"), encoding="utf-8") as file:
            copies = list(csv.DictReader(file))
    assert len(copies) == 2 * file_count
    commits = sorted(float(copy["committed_s"]) for copy in copies if copy["node"] == "reader-1")
    return (statistics.fmean(float(copy["lag_s"]) for copy in copies), discipline.ideal(commits, SERVICE_S),
            discipline.ideal(commits, SERVICE_S * 1.01))


def main() -> int:
    program, scenario, links, first_seed, *samples = sys.argv[1:]
    seeds = itertools.count(int(first_seed))
    is_good = True
    for link, discipline, sample in itertools.product(links.split(","), DISCIPLINES, samples):
        load, file_count = float(sample.split(":")[0]), int(sample.split(":")[1])
        run_count = math.ceil(file_count / FILES_PER_RUN_MAX)
        command = [program, "run", scenario, "--set", f"link={link}", "--set", f"load={load}"]
        runs = [measure([*command, "--seed", str(next(seeds))], discipline, file_count // run_count)
                for _ in range(run_count)]
        lag_s, ideal_s, slower_s = (statistics.fmean(column) for column in zip(*runs))
        error = lag_s / discipline.formula(load) - 1
        is_sample_large = file_count * (1 - load) ** 2 >= 500
        agrees = ideal_s <= lag_s <= slower_s and (abs(error) <= 0.1 or not is_sample_large)
        print(f"{link:7}{discipline.name:9}{load:4.0%}  lag {lag_s:.4f} s  formula {error:+6.1%}  "
              f"ideal queue {lag_s / ideal_s - 1:+6.1%}{'' if agrees else '  FAILED'}", flush=True)
        is_good = is_good and agrees
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main())
