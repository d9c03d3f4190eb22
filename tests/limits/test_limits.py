"""Checks that each scenario of docs/reference/limits.md loses acknowledged rows, and what the guarantees say about it.

usage: test_limits.py PROGRAM SOURCES
"""
import json
import re
import subprocess
import sys
from pathlib import Path

SEEDS = (1, 2)

# The cause for which a scenario's guarantees are not judged. The fault model blames the other losses on a fault.
OUTSIDE_MODEL = {
    "catch_up_off": "replication-off",
    "copied_volume": "restored-volume",
    "forced_cluster": "forced-cluster",
    "ignored_syncs": "ignored-syncs",
    "lost_logs": "lost-logs",
    "restored_sole_voter": "restored-volume",
    "restored_volume": "restored-volume",
    "sole_voter": "sole-voter",
    "successor_loses_its_log": "lost-logs",
    "twins": "twins",
}


def find_problem(program: str, scenario: Path, seed: int) -> str | None:
    """Runs a scenario, and returns how its result differs from the documented one."""
    run = subprocess.run([program, "run", str(scenario), "--seed", str(seed), "--no-loss", "--json"],
                         capture_output=True, text=True, check=False)
    if run.returncode != 1:
        return f"the exit code is {run.returncode}, not 1: {run.stderr}"
    result = json.loads(run.stdout)
    if not result["lost"]["files"]:
        return "no file is lost"
    if not any(violation["place"].startswith("expect/lost-") for violation in result["violations"]):
        return "--no-loss did not fail"
    guarantees = {each["name"]: (each["status"], each.get("cause")) for each in result["guarantees"]}
    if scenario.stem in OUTSIDE_MODEL:
        is_expected = set(guarantees.values()) == {("not-judged", OUTSIDE_MODEL[scenario.stem])}
    else:
        is_expected = set(guarantees.values()) == {("held", None)}
    return None if is_expected else f"the guarantees are {guarantees}"


def main(program: str, sources: Path) -> int:
    scenarios = sorted((sources / "tests/limits").glob("*.lua"))
    documented = set(re.findall(r"tests/limits/(\w+)\.lua", (sources / "docs/reference/limits.md").read_text()))
    problems = [f"{name} is in only one of docs/reference/limits.md and tests/limits"
                for name in sorted(documented ^ {scenario.stem for scenario in scenarios})]
    problems += [f"{scenario.name}, seed {seed}: {problem}" for scenario in scenarios for seed in SEEDS
                 if (problem := find_problem(program, scenario, seed))]
    for text in problems:
        print(f"FAILED: {text}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], Path(sys.argv[2])))
