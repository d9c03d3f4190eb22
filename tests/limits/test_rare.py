"""Checks that README.md lists the scenarios in rare/, and that each violates the property of its row.

usage: test_rare.py PROGRAM
"""
import json
import re
import subprocess
import sys
from pathlib import Path

FOLDER = Path(__file__).parent
SEEDS = (1, 2, 3)  # One failure suffices, since a change of timing can spoil a single seed.
TABLE_HEAD = re.compile(r"\| (property|---) \|")
ROW = re.compile(r"\| `(?P<property>[a-z-]+)` \| (source only|\[(?P<name>\w+)\]\(rare/(?P=name)\.lua\)) \| .+ \|")


def find_problem(program: str, name: str, expected: str) -> str | None:
    """Runs a scenario, and returns a problem unless it fails with the expected property."""
    for seed in SEEDS:
        run = subprocess.run([program, "run", str(FOLDER / "rare" / f"{name}.lua"), "--seed", str(seed), "--json"],
                             capture_output=True, text=True, check=False)
        if run.returncode not in (0, 1):
            return f"seed {seed} has the exit code {run.returncode}: {run.stderr}"
        violated = {violation["property"] for violation in json.loads(run.stdout)["violations"]}
        if run.returncode == 1 and expected in violated:
            return None
    return f"none of the seeds {SEEDS} fails with {expected}"


def main(program: str) -> int:
    lines = [line for line in (FOLDER / "README.md").read_text().splitlines()
             if line.startswith("|") and not TABLE_HEAD.match(line)]
    problems = [f"README.md has a malformed row: {line}" for line in lines if not ROW.fullmatch(line)]
    rows = [row for line in lines if (row := ROW.fullmatch(line)) and row["name"]]
    names = {scenario.stem for scenario in FOLDER.glob("rare/*.lua")}
    problems += [f"{name} is in only one of README.md and rare/"
                 for name in sorted(names ^ {row["name"] for row in rows})]
    problems += [f"{row['name']}: {problem}" for row in rows
                 if (problem := find_problem(program, row["name"], row["property"]))]
    for text in problems:
        print(f"FAILED: {text}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
