"""Compares coarse with fine pieces in clusters and loads that are drawn at random (random_load.lua).

usage: random_pieces.py PROGRAM GENERATOR_SEED [CASE_NUMBER...]

Without case numbers, all 30 cases run. In each, the verdicts must be equal, and the error is the difference in p50 and
p99 of the lag, as means over the same seeds. Both kinds of run have the same arrivals but draw different latencies. The
column "noise" shows what that alone does: it compares fine pieces with fine pieces on other seeds. A case takes more
seeds while the spread of its fine runs gives that difference a standard error above 2 %.
"""

import json
import math
import os
import pathlib
import random
import statistics
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple

Case = dict[str, Any]
SCENARIO = pathlib.Path(__file__).with_name("random_load.lua")
CASE_COUNT = 30
SEED_COUNTS = (2, 6, 18)
STANDARD_ERROR_MAX = 0.02
PIECE_BYTES = 256 * 1024
PIECES_PER_RUN = 50_000
HASH_BYTES_PER_S = 1.75e9


class Outcome(NamedTuple):
    lag_s: tuple[float, float]
    verdict: tuple[str, int, list[str]]


def log_uniform(rng: random.Random, low: float, high: float) -> int:
    return round(math.exp(rng.uniform(math.log(low), math.log(high))))


def busy_seconds(case: Case, disk_s: float, network_s: float) -> float:
    """Returns how long each new file occupies the bottleneck on average, given the mean latencies."""
    writers, readers, size = case["writers"], case["readers"], case["bytes"]
    copies = writers + readers - 1
    read_s, write_s = size / case["read"], size / case["write"] + size / HASH_BYTES_PER_S
    wire_s = size / case["link"]
    pieces = size / PIECE_BYTES
    alone_s = max(max(read_s, write_s) + pieces * disk_s, wire_s / 2 + pieces * network_s)
    return float(max(write_s + read_s * copies / writers, wire_s * max(copies / writers, 1), alone_s / case["workers"],
                     size * readers / case["shared"] if case["shared"] else 0))


def draw_case(rng: random.Random) -> tuple[Case, float]:
    """Returns the scenario's parameters and the load. Half of the loads are near saturation."""
    disk_us, network_us = log_uniform(rng, 50, 2000), log_uniform(rng, 50, 8000)
    read = log_uniform(rng, 100e6, 2e9)
    case: Case = {
        "writers": rng.choice([1, 1, 2, 3]), "readers": rng.randint(1, 6), "workers": rng.choice([1, 2, 4, 4, 8, 16]),
        "release": rng.choice(["current", "arc", "arc-26.09"]), "bytes": log_uniform(rng, 2 << 20, 64 << 20),
        "read": read, "write": round(read * rng.choice([0.5, 1])), "disk_latency": f"{disk_us}us..{3 * disk_us}us",
        "link": log_uniform(rng, 60e6, 3e9), "latency": f"{network_us}us..{2 * network_us}us",
        "shared": rng.choice([0, 0, log_uniform(rng, 50e6, 500e6)]), "old": rng.choice([0, 0, rng.randint(10, 60)]),
        "arrivals": rng.choice([0, rng.randrange(1, 2**31 - 1)]),
    }
    load = rng.choice([rng.uniform(0.1, 0.85), rng.uniform(0.85, 0.97)])
    case["gap"] = round(busy_seconds(case, 2e-6 * disk_us, 1.5e-6 * network_us) / load, 6)
    pieces_per_file = (case["writers"] + case["readers"]) * case["bytes"] // PIECE_BYTES
    case["files"] = min(max(PIECES_PER_RUN // pieces_per_file, 60), 500)
    return case, load


def run(program: str, case: Case, pieces: str, seed: int) -> Outcome:
    settings = [f"--set={key}={value}" for key, value in {**case, "storage.pieces": pieces}.items()]
    result = json.loads(subprocess.run([program, "run", SCENARIO, "--json", "--seed", str(seed), *settings],
                                       stdout=subprocess.PIPE, check=False).stdout)
    assert result["verdict"] != "error"
    violated = sorted({violation["property"] for violation in result["violations"]})
    # A percentile is null if too many copies never arrived.
    return Outcome((result["lag_seconds"]["p50"] or math.inf, result["lag_seconds"]["p99"] or math.inf),
                   (result["verdict"], result["lost"]["count"], violated))


def run_seeds(program: str, case: Case, pieces: str, seeds: range) -> list[Outcome]:
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return list(pool.map(lambda seed: run(program, case, pieces, seed), seeds))


def mean_lags(runs: list[Outcome]) -> list[float]:
    return [statistics.fmean(column) for column in zip(*(outcome.lag_s for outcome in runs))]


def errors(runs: list[Outcome], reference: list[Outcome]) -> list[float]:
    return [0 if lag_s == reference_s else lag_s / reference_s - 1
            for lag_s, reference_s in zip(mean_lags(runs), mean_lags(reference))]


def spread(runs: list[Outcome]) -> float:
    """Returns the larger coefficient of variation of p50 and p99."""
    columns = [column for column in zip(*(outcome.lag_s for outcome in runs)) if math.inf not in column]
    return max((statistics.stdev(column) / statistics.fmean(column) for column in columns), default=0)


def compare(program: str, case: Case) -> tuple[list[Outcome], dict[str, list[float]], bool]:
    """Returns the fine runs, the relative differences of p50 and p99 by column, and whether the verdicts agree."""
    fine: list[Outcome] = []
    other: list[Outcome] = []
    for count in SEED_COUNTS:
        other += run_seeds(program, case, "fine", range(1001 + len(fine), 1001 + count))
        fine += run_seeds(program, case, "fine", range(1 + len(fine), 1 + count))
        if spread(fine + other) * math.sqrt(2 / count) <= STANDARD_ERROR_MAX:
            break
    coarse = run_seeds(program, case, "coarse", range(1, 1 + len(fine)))
    columns = {"error": errors(coarse, fine), "noise": errors(other, fine)}
    return fine, columns, all(one.verdict == two.verdict for one, two in zip(coarse, fine))


def main() -> int:
    program, generator_seed, *chosen = sys.argv[1:]
    rng = random.Random(int(generator_seed))
    cases = [draw_case(rng) for _ in range(CASE_COUNT)]
    largest: dict[str, float] = {}
    is_good = True
    for number in map(int, chosen) if chosen else range(1, CASE_COUNT + 1):
        case, load = cases[number - 1]
        fine, columns, verdicts_agree = compare(program, case)
        p50_s, p99_s = mean_lags(fine)
        line = f"{number:2}  load {load:3.0%}  {len(fine):2} seeds  p50 {p50_s:7.3f} s  p99 {p99_s:7.3f} s"
        for name, (p50, p99) in columns.items():
            line += f"  {name} {p50:+6.1%} {p99:+6.1%}"
            largest[name] = max(largest.get(name, 0), abs(p50), abs(p99))
        if not verdicts_agree:
            line += f"  FAILED: the verdicts differ with {case}"
            is_good = False
        print(line, flush=True)
    print("largest: " + ", ".join(f"{name} {value:.1%}" for name, value in largest.items()))
    print(f"metric lag_error {100 * largest['error']:g}")
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main())
