"""Measures what `replisim check` costs at production size, and what its shortcuts save without changing its findings.

Without options, every row runs at full size. The metrics are those of the sample manifests; the costs of further
manifests are only printed.
"""

import argparse
import json
import os
import random
import re
import sys
import tempfile
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
from cost import Cost, measure, measure_check, measure_memory_baseline, print_metric

SOURCES = Path(__file__).resolve().parents[2]
SAMPLES = SOURCES / "tests/data/check"
OPERATIONS = ["rolling-restart", "pod-crash", "node-drain", "node-loss", "partition", "scale", "delete-all"]
RESCAN = "replication_reconciliation_interval_seconds"


def enlarge_volumes(text: str) -> str:
    return re.sub(r"(storage|sizeLimit): *\d+[MG]i", r"\1: 4Ti", text)


def failing_ids(operation: dict[str, Any]) -> set[str]:
    return {symptom["id"] for symptom in operation["symptoms"] if symptom["is_failure"]}


class Bench:
    def __init__(self, options: argparse.Namespace, scratch: Path) -> None:
        self.options, self.scratch = options, scratch
        self.program: str = options.program
        self.given = [[path, *(["--release", options.release] if options.release else [])]
                      for path in options.manifests]
        sample = SAMPLES / "arc-reader-empty-dir.yaml"
        self.manifests = [[self.write(sample.name, enlarge_volumes(sample.read_text())), "--config", f"{RESCAN}=300"],
                          *self.given]

    def write(self, name: str, text: str) -> str:
        (self.scratch / name).write_text(text)
        return str(self.scratch / name)

    def check(self, arguments: list[str], gib: float) -> Cost:
        only = ["--only", self.options.only] if self.options.only and "--only" not in arguments else []
        return measure_check([self.program, "check", *arguments, *only,
                              "--data", f"{round(gib * self.options.scale * 1024)}MiB",
                              "--file-size", "20MiB", "--seeds", self.options.seeds, "--jobs", self.options.jobs,
                              "--timeout", "1h", "--no-fixes", "--json", "--out", str(self.scratch / "out")])

    def cpu(self) -> None:
        for index, manifest in enumerate(self.manifests):
            exact, quick = self.check([*manifest, "--exact"], 100), self.check(manifest, 100)
            print(f"{Path(manifest[0]).name}, 100 GiB: {quick}; --exact: {exact}")
            if index == 0:
                print_metric("to_exact", quick.cpu_s / exact.cpu_s)

    def growth(self) -> None:
        for index, manifest in enumerate([self.manifests[0][:1], *self.given]):
            for rescan_s in (10, 300):
                arguments = [*manifest, "--config", f"{RESCAN}={rescan_s}"]
                # The smallest check takes a fraction of a second, so a single time varies too much.
                small = sorted((self.check(arguments, 10) for _ in range(5)), key=lambda cost: cost.cpu_s)[2]
                medium, large = (self.check(arguments, gib) for gib in (100, 1024))
                print(f"{Path(manifest[0]).name}, rescans every {rescan_s} s: {small}; {medium}; {large}")
                if index == 0:
                    print_metric(f"100GiB_rescan_{rescan_s}s", medium.cpu_s / small.cpu_s)
                    print_metric(f"1TiB_rescan_{rescan_s}s", large.cpu_s / medium.cpu_s)

    def terabyte(self) -> None:
        # The aim is for readers with volume claims, so the default is not the sample whose readers refill at each start.
        sample = SAMPLES / "arc-no-query-gate.yaml"
        default = [self.write(sample.name, enlarge_volumes(sample.read_text())), "--config", f"{RESCAN}=300"]
        operation_count = len(self.options.only.split(",") if self.options.only else OPERATIONS)
        for manifest in self.given or [default]:
            before_s, cost, after_s = measure_memory_baseline(), self.check(manifest, 1024), measure_memory_baseline()
            print(f"{Path(manifest[0]).name}, 1 TiB: {cost}; the baseline takes {before_s:.1f} s and {after_s:.1f} s")
            if not self.given:
                print_metric("cpu", cost.cpu_s / operation_count / ((before_s + after_s) / 2))
                print_metric("memory", cost.memory_mib)

    def draw_case(self, rng: random.Random, number: int) -> list[str]:
        """Returns the arguments for each manifest, and then for variants of them. The samples rescan every 5 s, which
        would take hours with --exact."""
        manifests = self.given + [[str(path), "--config", f"{RESCAN}=60"] for path in sorted(SAMPLES.glob("*.yaml"))]
        path, *arguments = manifests[number] if number < len(manifests) else rng.choice(manifests)
        text = enlarge_volumes(Path(path).read_text())
        if number >= len(manifests):
            text = re.sub(r"replicas: 2\b", f"replicas: {rng.choice([1, 2, 3])}", text)
            text = re.sub(r"(terminationGracePeriodSeconds:) \d+", rf"\1 {rng.choice([10, 30, 60])}", text)
            arguments += ["--config", f"{RESCAN}={rng.choice([30, 120, 300])}",
                          "--config", f"replication_pull_workers={rng.choice([1, 4, 16])}",
                          "--ingest", rng.choice(["2/min", "12/min", "30/min"])]
        only = self.options.only or ",".join(rng.sample(OPERATIONS, self.options.operations))
        # pod-crash applies to all manifests, and a check in which nothing applies is refused.
        only += ",pod-crash" if set(only.split(",")) <= {"scale", "partition"} else ""
        return [self.write(f"{number + 1}-{Path(path).name}", text), *arguments, "--only", only]

    def shortcuts(self) -> None:
        rng, other_count = random.Random(self.options.case_seed), 0
        exact_s = quick_s = 0.0
        cases = [self.draw_case(rng, number) for number in range(self.options.cases)]
        for arguments in [cases[number - 1] for number in self.options.only_cases or []] or cases:
            exact, quick = self.check([*arguments, "--exact"], 80), self.check(arguments, 80)
            exact_s, quick_s = exact_s + exact.cpu_s, quick_s + quick.cpu_s
            print(f"{Path(arguments[0]).name} {' '.join(arguments[1:])}: {quick}; --exact: {exact}", flush=True)
            for left, right in zip(*(json.loads(cost.output)["operations"] for cost in (exact, quick))):
                if failing_ids(left) != failing_ids(right) or left["verdict"] != right["verdict"]:
                    other_count += 1
                    print(f"  only with --exact: {sorted(failing_ids(left) - failing_ids(right))}; "
                          f"only without: {sorted(failing_ids(right) - failing_ids(left))}")
        if other_count > 0:
            sys.exit(f"FAILED: the findings of {other_count} operations differ with --exact")
        print_metric("to_exact", quick_s / exact_s)

    def objects(self) -> None:
        others = """
---
{kind: Deployment, metadata: {name: arc-t#}, spec: {template: {metadata: {labels: {tier: web, app: t#}}}}}
---
{kind: Service, metadata: {name: arc-t#}, spec: {selector: {tier: web, app: t#}}}
---
{kind: PodDisruptionBudget, metadata: {name: arc-t#}, spec: {selector: {matchLabels: {app: t#}}}}"""
        costs = []
        for count in (300, 3000):
            text = Path(self.manifests[0][0]).read_text() + "".join(others.replace("#", str(n)) for n in range(count))
            costs.append(measure(["sh", "-c", '"$0" import-k8s "$1" 2>/dev/null', self.program,
                                  self.write("objects.yaml", text)]))
        print(f"import of 300 other applications: {costs[0]}; of 3,000: {costs[1]}")
        print_metric("tenfold_cpu", costs[1].cpu_s / costs[0].cpu_s)


def main() -> None:
    rows = ["cpu", "growth", "terabyte", "shortcuts", "objects"]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("manifests", nargs="*", help="further manifests, with volumes that hold 1 TiB")
    parser.add_argument("--release", help="that of the further manifests")
    parser.add_argument("--row", action="append", choices=rows, help="repeatable; default: all")
    parser.add_argument("--seeds", default="1..10", help="as in check")
    parser.add_argument("--jobs", default=str(min(2, len(os.sched_getaffinity(0)))), help="as in check")
    parser.add_argument("--only", help="as in check")
    parser.add_argument("--scale", type=float, default=1, help="multiplies each amount of data, for a quick trial")
    parser.add_argument("--cases", type=int, default=30, help="the manifests of the row shortcuts")
    parser.add_argument("--only-cases", type=int, nargs="+", metavar="NUMBER", help="runs only these, counted from 1")
    parser.add_argument("--case-seed", type=int, default=1, help="draws their variants and operations")
    parser.add_argument("--operations", type=int, default=1, choices=range(1, 8), help="how many each of them runs")
    options = parser.parse_intermixed_args()
    if options.scale != 1:
        print(f"All amounts of data are multiplied by {options.scale:g}.")
    with tempfile.TemporaryDirectory() as scratch:
        bench = Bench(options, Path(scratch))
        for row in options.row or rows:
            getattr(bench, row)()


if __name__ == "__main__":
    main()
