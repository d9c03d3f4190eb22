"""Compares the template model-k8s-rollout with the rolling restart that `replisim check` writes, under one load.

usage: manifests_agreement.py PROGRAM FIRST..LAST MANIFESTS...

Two scenarios agree in a figure if the median run of one lies within the range of the other's runs, give or take the
amount by which `report` lets that figure change. The scenario of `check` ends at another time, so the quantiles above the
median, which depend on the share of writes during the rollout, are not compared.
"""
import json
import statistics
import subprocess
import sys
import tempfile

# The template's default load, in the parameters of the other scenario.
LOAD = ["data=2000MiB", "file_size=20MiB", "every=1s", "pieces=5", "bytes=320KiB", "file_rows=5000", "merge=0",
        "combine=1", "unmerged=0"]
LEAST_CHANGES = {"refused": 1, "lost": 1, "never_visible": 1, "p50_s": 0.1, "slowest_s": 2, "incomplete_s": 1,
                 "no_reader_s": 1, "no_writer_s": 1}


def sweep(program: str, seeds: str, *arguments: str) -> dict[str, list[float]]:
    """Returns the values of each figure in the runs."""
    output = subprocess.run([program, "sweep", *arguments, "--seeds", seeds, "--json"],
                            stdout=subprocess.PIPE, text=True, check=False).stdout
    outcomes = [json.loads(line)["outcome"] for line in output.splitlines()[:-1]]
    first, last = map(int, seeds.split(".."))
    assert len(outcomes) == last - first + 1, arguments
    # A time that is null is infinite, and one that is absent was not measured.
    return {name: [float("inf") if each.get(name, -1) is None else each.get(name, -1) for each in outcomes]
            for name in LEAST_CHANGES}


def is_within(values: list[float], others: list[float], margin: float) -> bool:
    return min(others) - margin <= statistics.median(values) <= max(others) + margin


def describe(values: list[float]) -> str:
    return f"{statistics.median(values):.3g} ({min(values):.3g}..{max(values):.3g})"


def count_disagreements(program: str, seeds: str, manifests: str) -> int:
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([program, "check", manifests, "--only", "rolling-restart", "--data", "2000MiB", "--file-size",
                        "20MiB", "--seeds", "1", "--no-fixes", "--out", folder], capture_output=True, check=False)
        checked = sweep(program, seeds, f"{folder}/rolling-restart.lua", *[f"--set={each}" for each in LOAD])
    own = sweep(program, seeds, "model-k8s-rollout", "--manifests", manifests)
    count = 0
    for name, margin in LEAST_CHANGES.items():
        if not is_within(own[name], checked[name], margin) and not is_within(checked[name], own[name], margin):
            print(f"{manifests}: {name} is {describe(own[name])}, and {describe(checked[name])} in check's scenario")
            count += 1
    return count


def main() -> int:
    program, seeds, *files = sys.argv[1:]
    count = sum(count_disagreements(program, seeds, manifests) for manifests in files)
    print(f"{count} of {len(files) * len(LEAST_CHANGES)} figures disagree")
    return int(count > 0)


if __name__ == "__main__":
    sys.exit(main())
