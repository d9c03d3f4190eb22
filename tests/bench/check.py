"""Measures what `replisim check` costs at production size, and whether its shortcuts change its answers.

Each row prints its figures beside their aims. The aim of `cpu` is relative to a build without shortcuts, so without
--baseline that row compares with --exact and cannot fail, and `nemesis` is skipped.
"""

import argparse
import json
import os
import random
import re
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

SOURCES = Path(__file__).resolve().parents[2]
SAMPLES = SOURCES / "tests/data/check"
OPERATIONS = ["rolling-restart", "pod-crash", "node-drain", "node-loss", "partition", "scale", "delete-all"]
DURATIONS = ["incomplete_s", "no_reader_s", "no_writer_s", "no_leader_s", "takes_s"]
RESCAN = "replication_reconciliation_interval_seconds"
ROUNDS = 3
SKIPPED = 77


@dataclass
class Cost:
    cpu_s: float
    wall_s: float
    memory_mib: float  # of the largest process
    output: bytes

    def __str__(self) -> str:
        return f"{self.cpu_s:.1f} s of CPU time and {self.memory_mib:.0f} MiB"


def measure(command: list[str]) -> Cost:
    """Runs a command that must end with a verdict. The figures include its workers."""
    began_s = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        assert process.stdout is not None
        output = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    if os.waitstatus_to_exitcode(status) not in (0, 1):
        sys.exit(f"FAILED: {' '.join(command)}")
    return Cost(usage.ru_utime + usage.ru_stime, time.monotonic() - began_s, usage.ru_maxrss / 1024, output)


def judge(title: str, value: float, limit: float) -> bool:
    print(f"{title}: {value:.3g}, at most {limit:g}{'' if value <= limit else '  FAILED'}", flush=True)
    return value <= limit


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

    def check(self, program: str, arguments: list[str], gib: float) -> Cost:
        only = ["--only", self.options.only] if self.options.only and "--only" not in arguments else []
        return measure([program, "check", *arguments, *only, "--data", f"{round(gib * self.options.scale * 1024)}MiB",
                        "--file-size", "20MiB", "--seeds", self.options.seeds, "--jobs", self.options.jobs,
                        "--timeout", "1h", "--no-fixes", "--json", "--out", str(self.scratch / "out")])

    def cpu(self) -> bool:
        baseline, is_good = self.options.baseline, True
        for manifest in self.manifests:
            before = self.check(baseline or self.program, manifest if baseline else [*manifest, "--exact"], 100)
            after = self.check(self.program, manifest, 100)
            print(f"{Path(manifest[0]).name}, 100 GiB: {after}; {baseline or '--exact'}: {before}")
            if baseline:
                is_good = judge("  ratio of CPU time", after.cpu_s / before.cpu_s, 0.2) and is_good
            else:
                print(f"  ratio of CPU time: {after.cpu_s / before.cpu_s:.3g}; the aim of 0.2 needs --baseline")
        return is_good

    def growth(self) -> bool:
        results = []
        for manifest in [self.manifests[0][:1], *self.given]:
            for rescan_s in (10, 300):
                arguments = [*manifest, "--config", f"{RESCAN}={rescan_s}"]
                small, medium, large = (self.check(self.program, arguments, gib) for gib in (10, 100, 1024))
                print(f"{Path(manifest[0]).name}, rescans every {rescan_s} s: {small}; {medium}; {large}")
                results += [judge("  CPU time, 100 GiB to 10 GiB", medium.cpu_s / small.cpu_s, 12),
                            judge("  CPU time, 1 TiB to 100 GiB", large.cpu_s / medium.cpu_s, 12)]
        return all(results)

    def terabyte(self) -> bool:
        results, storm = [], [self.program, "run", str(SOURCES / "scenarios/nemesis/storm.lua")]
        # The aim is for readers with volume claims, so the default is not the sample whose readers refill at each start.
        sample = SAMPLES / "arc-no-query-gate.yaml"
        default = [self.write(sample.name, enlarge_volumes(sample.read_text())), "--config", f"{RESCAN}=300"]
        for manifest in self.given or [default]:
            storm_s = statistics.median(measure(storm).cpu_s for _ in range(ROUNDS))
            cost = self.check(self.program, manifest, 1024)
            print(f"{Path(manifest[0]).name}, 1 TiB: {cost}, in {cost.wall_s:.0f} s; storm.lua takes {storm_s:.2f} s")
            results += [judge("  seconds where storm.lua takes 0.3 s", cost.wall_s * 0.3 / storm_s, 90),
                        judge("  MiB of the largest process", cost.memory_mib, 1024)]
        return all(results)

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

    def shortcuts(self) -> bool:
        rng, other_count, errors = random.Random(self.options.case_seed), 0, []
        for number in range(self.options.cases):
            arguments = self.draw_case(rng, number)
            exact = self.check(self.program, [*arguments, "--exact"], 80)
            quick = self.check(self.program, arguments, 80)
            print(f"{Path(arguments[0]).name} {' '.join(arguments[1:])}: {quick}; --exact: {exact}", flush=True)
            for left, right in zip(*(json.loads(cost.output)["operations"] for cost in (exact, quick))):
                if failing_ids(left) != failing_ids(right) or left["verdict"] != right["verdict"]:
                    other_count += 1
                    print(f"  only with --exact: {sorted(failing_ids(left) - failing_ids(right))}; "
                          f"only without: {sorted(failing_ids(right) - failing_ids(left))}")
                for key in DURATIONS:
                    wanted, got = left.get(key, 0), right.get(key, 0)
                    if max(wanted, got) > 0:
                        # The table shows whole seconds, so a shorter duration counts as 10 s.
                        errors.append(abs(got - wanted) / max(wanted, 10))
                        if errors[-1] > 0.1:
                            print(f"  {left['name']} {key}: {got:.1f}; --exact: {wanted:.1f}")
        print(f"{sum(error > 0.1 for error in errors)} of {len(errors)} durations differ by more than 10 % and 1 s")
        return all([judge("operations with other findings", other_count, 0),
                    judge("largest difference of a duration, in %", 100 * max(errors, default=0), 10)])

    def nemesis(self) -> bool:
        if not self.options.baseline:
            print("nemesis: SKIPPED, because it needs --baseline")
            return True
        arguments = ["sweep", str(SOURCES / "scenarios/nemesis/everything.lua"), "--jobs", "1",
                     "--seeds", f"1..{max(1, round(30 * self.options.scale))}"]
        rounds = [[measure([each, *arguments]) for each in (self.options.baseline, self.program)] for _ in range(ROUNDS)]
        print(f"everything.lua: {rounds[0][1]}; {self.options.baseline}: {rounds[0][0]}")
        ratio = statistics.median(after.cpu_s / before.cpu_s for before, after in rounds)
        return judge("  ratio of CPU time (the aim is 1, with 5 % for noise)", ratio, 1.05)

    def objects(self) -> bool:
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
        return judge("  ratio of CPU time", costs[1].cpu_s / costs[0].cpu_s, 15)


def main() -> int:
    rows = ["cpu", "growth", "terabyte", "shortcuts", "nemesis", "objects"]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("manifests", nargs="*", help="further manifests, with volumes that hold 1 TiB")
    parser.add_argument("--release", help="that of the further manifests")
    parser.add_argument("--baseline", default=os.environ.get("REPLISIM_BASELINE"),
                        help="another build; default: $REPLISIM_BASELINE")
    parser.add_argument("--row", action="append", choices=rows, help="repeatable; default: all")
    parser.add_argument("--seeds", default="1..10", help="as in check")
    parser.add_argument("--jobs", default="2", help="as in check")
    parser.add_argument("--only", help="as in check")
    parser.add_argument("--scale", type=float, default=1, help="multiplies each amount of data, for a quick trial")
    parser.add_argument("--cases", type=int, default=30, help="the manifests of the row shortcuts")
    parser.add_argument("--case-seed", type=int, default=1, help="draws their variants and operations")
    parser.add_argument("--operations", type=int, default=1, choices=range(1, 8), help="how many each of them runs")
    options = parser.parse_intermixed_args()
    if options.scale != 1:
        print(f"All amounts of data are multiplied by {options.scale:g}.")
    with tempfile.TemporaryDirectory() as scratch:
        bench = Bench(options, Path(scratch))
        results = [getattr(bench, row)() for row in options.row or rows]
    if options.row == ["nemesis"] and not options.baseline:
        return SKIPPED
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
