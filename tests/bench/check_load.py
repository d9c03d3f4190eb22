"""Measures what `replisim check` costs with many small files, and whether its changes of rate alter its findings."""

import argparse
import json
import random
import re
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
from check import OPERATIONS, RESCAN, SAMPLES
from cost import Cost, measure, print_metric

AGE = "ingest.max_buffer_age_ms"
SEED_COUNT = 6


def write_sample(scratch: Path, name: str, readers: int = 2) -> str:
    """Writes a sample with the image's buffer age, in which a writer merges."""
    text = (SAMPLES / name).read_text().replace('ARC_INGEST_MAX_BUFFER_AGE_MS, value: "5000"',
                                                'ARC_CLUSTER_FAILOVER_ENABLED, value: "true"')
    (scratch / name).write_text(re.sub(r"replicas: 2\b", f"replicas: {readers}", text))
    return str(scratch / name)


def check(program: str, scratch: Path, arguments: list[str]) -> Cost:
    return measure([program, "check", *arguments, "--json", "--timeout", "1h", "--out", str(scratch / "out")], (0, 1))


def measure_cost(options: argparse.Namespace, scratch: Path) -> None:
    arguments = options.arguments or [write_sample(scratch, "arc-no-query-gate.yaml"), "--only", "node-loss",
                                      "--seeds", "2", "--no-fixes"]
    slow, fast, tenfold = (check(options.program, scratch, arguments + more.split())
                           for more in (f"--config {AGE}=5000", "", "--measurements 10"))
    print(f"at 5 s: {slow}; at 100 ms: {fast}; with ten measurements: {tenfold}")
    if options.against:
        other = check(options.against, scratch, arguments)
        print(f"against {other}: {slow.cpu_s / other.cpu_s:.2f} at 5 s, and {fast.cpu_s / other.cpu_s:.2f} at 100 ms")
    print_metric("to_5s", fast.cpu_s / slow.cpu_s)
    print_metric("tenfold_cpu", tenfold.cpu_s / fast.cpu_s)
    print_metric("tenfold_memory", tenfold.memory_mib)


def count_failures(cost: Cost) -> dict[str, int]:
    return {symptom["id"]: len(symptom["failed_seeds"]) for operation in json.loads(cost.output)["operations"]
            for symptom in operation["symptoms"] if symptom["is_failure"]}


def compare_with_exact(options: argparse.Namespace, scratch: Path) -> None:
    frequent_count = other_count = 0
    for seed in range(options.case_seed, options.case_seed + options.cases):
        rng = random.Random(seed)
        sample = rng.choice(["arc-no-query-gate.yaml", "arc-reader-empty-dir.yaml"])
        arguments = [write_sample(scratch, sample, rng.randint(1, 2)), "--only", rng.choice(OPERATIONS),
                     "--release", rng.choice(["26.06.3", "26.09.4", "26.09.4", "27.01.1"]),
                     "--config", f"{AGE}={rng.choice([100, 200, 400])}", "--data", rng.choice(["200MiB", "2GiB"]),
                     "--config", f"{RESCAN}={rng.choice([10, 60, 300])}", "--seeds", str(SEED_COUNT), "--no-fixes"]
        usual, exact = (count_failures(check(options.program, scratch, each))
                        for each in (arguments, [*arguments, "--exact"]))
        frequent = {name for counts in (usual, exact) for name, count in counts.items() if 3 * count >= SEED_COUNT}
        others = frequent - (usual.keys() & exact.keys())
        frequent_count, other_count = frequent_count + len(frequent), other_count + len(others)
        print(f"{seed}: {sample} {' '.join(arguments[1:])}: {usual}; --exact: {exact}",
              "DIFFERENT" * bool(others), flush=True)
    print(f"{frequent_count} findings occurred in a third of the seeds")
    print_metric("other_findings", other_count)


def main() -> None:
    rows = {"cost": measure_cost, "exact": compare_with_exact}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--against", metavar="PROGRAM", help="another build, for the row cost")
    parser.add_argument("--cases", type=int, default=20, help="the manifests of the row exact")
    parser.add_argument("--case-seed", type=int, default=1, help="draws the first of them")
    parser.add_argument("program")
    parser.add_argument("row", choices=rows)
    parser.add_argument("arguments", nargs=argparse.REMAINDER, help="of check, for the row cost; by default a sample")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        rows[options.row](options, Path(scratch))


if __name__ == "__main__":
    main()
