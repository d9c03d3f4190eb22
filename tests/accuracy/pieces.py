"""Compares coarse with fine pieces in each case of large_files.lua.

usage: pieces.py PROGRAM SCENARIO [CASE...]
"""

import json
import re
import subprocess
import sys
from functools import partial
from pathlib import Path
from typing import Any

import accuracy


def run_scenario(program: str, scenario: Path, parameters: dict[str, Any], seed: int, is_exact: bool) -> dict[str, Any]:
    settings = parameters | {"storage.pieces": "fine" if is_exact else "coarse"}
    command = [program, "run", str(scenario), "--json", "--seed", str(seed)]
    command += [f"--set={key}={value}" for key, value in settings.items()]
    process = subprocess.run(command, stdout=subprocess.PIPE, check=False)
    if process.returncode not in (0, 1):
        raise accuracy.Failure(f"exit code {process.returncode} from {' '.join(command)}")
    result: dict[str, Any] = json.loads(process.stdout)
    return result


def make_sample(result: dict[str, Any], violations: list[dict[str, Any]]) -> accuracy.Sample:
    metrics = {"lag_p50_s": result["lag_seconds"]["p50"], "lag_p99_s": result["lag_seconds"]["p99"]}
    findings = {violation["property"] for violation in violations}
    findings.add(f"verdict {result['verdict']} and {result['lost']['count']} lost files")
    return accuracy.Sample(metrics, frozenset(findings), work=result["events"])


def run(program: str, scenario: Path, name: str, seed: int, is_exact: bool) -> accuracy.Sample:
    result = run_scenario(program, scenario, {"case": name}, seed, is_exact)
    # Violations after the first depend on races in the final restarts.
    sample = make_sample(result, result["violations"][:1])
    sample.metrics["ready_s"] = result["staleness"]["reader-1"]["not_ready"]
    return sample


def list_cases(scenario: Path) -> list[str]:
    definitions = scenario.read_text().split("\nreturn {")[0]
    names = re.findall(r"^  (\w+) = \{", definitions, re.MULTILINE)
    assert len(names) >= 10
    return names


def main() -> int:
    program, scenario = sys.argv[1], Path(sys.argv[2])
    names = sys.argv[3:] or list_cases(scenario)
    return accuracy.judge([accuracy.Case(name, partial(run, program, scenario, name), has_equal_findings=True)
                           for name in names])


if __name__ == "__main__":
    sys.exit(main())
