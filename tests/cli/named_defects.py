"""Tests the defects that failed runs name, by removing them.

usage: named_defects.py PROGRAM FIRST_TRIAL COUNT WRONG_MAX

Each trial draws a version of Arc, settings and parameters for random_rotations.lua, and runs it once, until COUNT runs
have harmed clients and named defects. A name is wrong unless the run's harm occurs in fewer of 30 further seeds without the
named defects than with them. The diagnosis has seen none of those seeds.
"""

import json
import pathlib
import random
import subprocess
import sys
from typing import Any

SCENARIO = str(pathlib.Path(__file__).with_name("random_rotations.lua"))
SEEDS_PER_TRIAL = 1000
FURTHER_SEEDS = range(500, 530)  # These are offsets from the seed of the trial.
TRIALS_PER_NAME_MAX = 10
RANKS = ["data lost", "wrong results", "unavailable", "security"]


def draw_options(trial: int) -> list[str]:
    """Returns the options that select the cluster and the rotations of a trial."""
    draw = random.Random(trial)
    sets = {"release": draw.choice(["26.06.3", "26.09.1", "26.09.2", "26.09.4", "27.01.1"]),
            "writers": draw.choice([1, 3, 3]), "readers": draw.randint(1, 3), "rotations": draw.randint(1, 4),
            "rate": draw.choice(["6/min", "20/min", "60/min"]),
            "kills": draw.choice([0, 0, 50]), "lost_volumes": draw.choice([0, 0, 30])}
    config = {"query_gate_on_catchup": draw.choice(["true", "false"]),
              "ingest.max_buffer_age_ms": draw.choice([100, 5000])}
    return ([f"--set={key}={value}" for key, value in sets.items()] +
            [f"--config={key}={value}" for key, value in config.items()])


def run_seed(program: str, options: list[str], seed: int) -> Any:
    """Returns the result of a run."""
    command = [program, "run", SCENARIO, "--json", f"--seed={seed}", *options]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode > 1:
        sys.exit(f"{' '.join(command)}: exit code {done.returncode}: {done.stderr}")
    return json.loads(done.stdout)


def list_harms(run: Any) -> list[str]:
    """Returns the exceeded limits and broken guarantees of a run. The first is the one that its reason describes."""
    harms = [each for each in run["violations"] if each["place"].startswith(("expect/", "guarantee/"))]
    harms.sort(key=lambda each: (RANKS.index(each["rank"]), each["property"] != "scenario-check"))
    return [each["place" if each["property"] == "scenario-check" else "property"] for each in harms]


def count_harmed(program: str, options: list[str], first_seed: int, harm: str) -> int:
    """Returns how many of the further seeds show the harm."""
    runs = (run_seed(program, [*options, "--quiet"], first_seed + offset) for offset in FURTHER_SEEDS)
    return sum(harm in list_harms(run) for run in runs)


def main() -> int:
    """Prints a line for each failure, and returns the exit code."""
    program = sys.argv[1]
    first_trial, count, wrong_max = map(int, sys.argv[2:5])
    failed_count = named_count = rarer_count = 0
    for trial in range(first_trial, first_trial + count * TRIALS_PER_NAME_MAX):
        options, seed = draw_options(trial), trial * SEEDS_PER_TRIAL
        harms = list_harms(run_seed(program, [*options, "--quiet"], seed))
        if not harms:
            continue
        failed_count += 1
        outcome = run_seed(program, options, seed)["outcome"]
        harm, names = harms[0], ",".join(outcome.get("defects", []))
        if not names:
            print(f"trial {trial}: {harm}, {'not identified' if outcome['is_unfinished'] else 'not explained'}")
            continue
        before = count_harmed(program, options, seed, harm)
        after = count_harmed(program, [*options, f"--set=cluster.without={names}"], seed, harm)
        print(f"trial {trial}: {harm} in {before} seeds, and in {after} without {names}", flush=True)
        named_count += 1
        rarer_count += after < before
        if named_count == count:
            break
    print(f"{failed_count} runs harmed clients, {named_count} named defects, and the harm was rarer in {rarer_count}")
    return 0 if named_count == count and count - rarer_count <= wrong_max else 1


if __name__ == "__main__":
    sys.exit(main())
