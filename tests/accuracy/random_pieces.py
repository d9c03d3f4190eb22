"""Compares coarse with fine pieces in clusters and loads that are drawn at random (random_load.lua).

usage: random_pieces.py PROGRAM GENERATOR_SEED COUNT

The generator draws 30 cases. The first COUNT of them are compared by the rule in accuracy.py. The others run with one seed,
and must have equal verdicts. All runs of a case have the same arrivals, but draw different latencies.
"""

import math
import pathlib
import random
import sys
from functools import partial
from typing import Any

import accuracy
from pieces import make_sample, run_scenario

Case = dict[str, Any]
SCENARIO = pathlib.Path(__file__).with_name("random_load.lua")
CASE_COUNT = 30
PIECE_BYTES = 256 * 1024
PIECES_PER_RUN = 50_000
HASH_BYTES_PER_S = 1.75e9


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


def run(program: str, case: Case, seed: int, is_exact: bool) -> accuracy.Sample:
    result = run_scenario(program, SCENARIO, case, seed, is_exact)
    return make_sample(result, result["violations"])


def main() -> int:
    program, generator_seed, count = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
    rng = random.Random(generator_seed)
    cases = []
    for number in range(1, CASE_COUNT + 1):
        parameters, load = draw_case(rng)
        name = f"case {number} at {load:.0%} load"
        cases.append(accuracy.Case(name, partial(run, program, parameters), has_equal_findings=True))
    exit_code = accuracy.judge(cases[:count])
    for case in cases[count:]:
        coarse, fine = (case.run(1, is_exact).findings for is_exact in (False, True))
        if coarse == fine:
            print(f"{case.name}, one seed: the verdicts are equal")
        else:
            print(f"FAILED: {case.name}: the verdicts differ in {sorted(coarse ^ fine)}")
            exit_code = 1
    return exit_code


if __name__ == "__main__":
    sys.exit(main())
