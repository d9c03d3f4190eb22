"""Compares the durations and findings of `replisim check` with those of `check --exact`.

usage: check_shortcuts.py PROGRAM SHORTCUT [OPERATION...]

Each entry of SHORTCUTS has loads at which `check` takes that shortcut, and a function that verifies this from the output.
`--exact` turns all shortcuts off, so skipped events are a part of every comparison.
"""

import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import accuracy

SAMPLES = Path(__file__).resolve().parents[1] / "data/check"
DURATIONS = ["incomplete_s", "no_reader_s", "no_writer_s", "no_leader_s", "takes_s"]
# The samples rescan every 5 s, which is costly with --exact, and would cut every outage short.
COMMON_OPTIONS = "--config replication_reconciliation_interval_seconds=60 --no-fixes --jobs 1 --json"
FILE_MIB = 2


class Setup(NamedTuple):
    sample: str
    operation: str
    replicas: tuple[int, ...]  # of each workload in the sample
    options: str = ""
    file_count: int = 100
    seeds_per_check: int = 1


class Check(NamedTuple):
    """The output of one check."""
    program: str
    operation: dict[str, Any]  # from check.json
    scenario: Path
    is_first: bool  # of its case and side


class Evidence(NamedTuple):
    is_in_effect: bool
    work: int  # see accuracy.Sample


class Shortcut(NamedTuple):
    find_evidence: Callable[[Check], Evidence]
    setups: list[Setup]


def read_json(command: list[str]) -> Any:
    process = subprocess.run(command, capture_output=True, text=True, check=False)
    # An undecided run has complete measurements.
    is_undecided = process.stdout.startswith("{") and json.loads(process.stdout)["verdict"] == "undecided"
    if process.returncode not in (0, 1) and not is_undecided:
        raise accuracy.Failure(f"exit code {process.returncode} from {' '.join(command)}\n{process.stderr}")
    return json.loads(process.stdout)


def count_in_first_run(check: Check, field: str) -> int:
    """Returns a count that check.json lacks. This takes another run, so all checks but the first count as 0."""
    if not check.is_first:
        return 0
    return int(read_json([check.program, "run", str(check.scenario), "--seed", "1", "--json"])[field])


def read_setting(check: Check, key: str) -> str:
    match = re.search(rf"\b{key} = (\w+)", check.scenario.read_text())
    if not match:
        raise accuracy.Failure(f"the scenario does not set {key}")
    return match[1]


def find_skipped_events(check: Check) -> Evidence:
    return Evidence(read_setting(check, "shortcuts") == "true", count_in_first_run(check, "events"))


def find_combined_writes(check: Check) -> Evidence:
    return Evidence(int(read_setting(check, "combine")) > 1, count_in_first_run(check, "files"))


def find_small_runs(check: Check) -> Evidence:
    return Evidence("small" in check.operation, check.operation["runs"])


def find_screen(check: Check) -> Evidence:
    return Evidence("screened_runs" in check.operation, check.operation["runs"])


def flush_options(release: str, age_ms: int) -> str:
    """Turns failover on as well, so that a writer merges the small files."""
    return f"--release {release} --config ingest.max_buffer_age_ms={age_ms} --config failover_enabled=true"


SHORTCUTS = {
    # Idle heartbeats and unchanged files are skipped.
    "events": Shortcut(find_skipped_events, [
        Setup("arc-no-query-gate.yaml", "node-loss", (3, 1)),
        Setup("arc-reader-empty-dir.yaml", "scale", (1, 1)),
        Setup("sound-writer-and-readers.yaml", "node-drain", (1, 2)),
        Setup("sound-writer-and-readers.yaml", "delete-all", (1, 2)),
        Setup("empty-dir.yaml", "partition", (3,)),
    ]),
    # The same bytes make fewer files while the cluster only waits.
    "rates": Shortcut(find_combined_writes, [
        Setup("arc-no-query-gate.yaml", "pod-crash", (1, 1), flush_options("26.09.4", 100)),
        Setup("arc-reader-empty-dir.yaml", "rolling-restart", (1, 1), flush_options("27.01.1", 200)),
        Setup("arc-no-query-gate.yaml", "node-loss", (1, 1), flush_options("26.06.3", 400)),
    ]),
    # Runs with few new files choose the seeds of a failing operation that run at the true rate.
    "screen": Shortcut(find_screen, [
        Setup("arc-no-query-gate.yaml", "rolling-restart", (1, 1),
              flush_options("26.09.4", 300) + " --at-most no_reader=0s", seeds_per_check=6),
    ]),
    # Runs with less data choose the seeds that run at full size. A check reports the worst of its seeds, so the means
    # are over whole checks. `check` does not take this shortcut with fewer files or seeds.
    "less_data": Shortcut(find_small_runs, [
        Setup("arc-no-query-gate.yaml", "rolling-restart", (1, 1), file_count=2000, seeds_per_check=5),
    ]),
}


def write_manifests(setup: Setup, folder: Path) -> Path:
    replicas = iter(setup.replicas)
    text = re.sub(r"replicas: \d+", lambda _: f"replicas: {next(replicas)}", (SAMPLES / setup.sample).read_text())
    path = folder / setup.sample
    path.write_text(text)
    return path


def run_check(program: str, setup: Setup, number: int, is_exact: bool, folder: Path) -> Check:
    last_seed = number * setup.seeds_per_check
    first_seed = last_seed - setup.seeds_per_check + 1
    command = [program, "check", str(write_manifests(setup, folder)), "--only", setup.operation,
               "--data", f"{setup.file_count * FILE_MIB}MiB", "--file-size", f"{FILE_MIB}MiB",
               "--seeds", f"{first_seed}..{last_seed}", "--out", str(folder / "out"),
               *COMMON_OPTIONS.split(), *setup.options.split()]
    if is_exact:
        command.append("--exact")
    for operation in read_json(command)["operations"]:
        if operation["name"] == setup.operation and operation["runs"] > 0:
            return Check(program, operation, folder / "out" / f"{setup.operation}.lua", is_first=number == 1)
    raise accuracy.Failure(f"{setup.operation} did not run")


def run(program: str, shortcut: Shortcut, setup: Setup, number: int, is_exact: bool) -> accuracy.Sample:
    with tempfile.TemporaryDirectory() as folder:
        check = run_check(program, setup, number, is_exact, Path(folder))
        evidence = shortcut.find_evidence(check)
    if evidence.is_in_effect == is_exact:
        raise accuracy.Failure("the shortcut is in effect with --exact" if is_exact else "the shortcut is not in effect")
    symptoms = check.operation["symptoms"]
    metrics = {name: check.operation.get(name) for name in DURATIONS}
    # An operation that is stuck has no duration. As 0, it moves the mean if one side is stuck more often.
    if metrics["takes_s"] is None and any(symptom["kind"] == "stuck" for symptom in symptoms):
        metrics["takes_s"] = 0
    findings = {symptom["id"] for symptom in symptoms if symptom["is_failure"]}
    findings.add(f"verdict {check.operation['verdict']}")
    return accuracy.Sample(metrics, frozenset(findings), evidence.work)


def main() -> int:
    program, name, *operations = sys.argv[1:]
    shortcut = SHORTCUTS[name]
    setups = [setup for setup in shortcut.setups if not operations or setup.operation in operations]
    return accuracy.judge([accuracy.Case(f"{setup.operation} of {setup.sample}", partial(run, program, shortcut, setup))
                           for setup in setups])


if __name__ == "__main__":
    sys.exit(main())
