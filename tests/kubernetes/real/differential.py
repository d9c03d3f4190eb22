"""Compares `replisim check` with a real Kubernetes control plane, on manifests that are mutated at random.

In every case, what the server refuses must fail the check, and what it accepts must not be called refused. Cases that
change budgets also compare evictions, and those that change placement rules compare with the scheduler.

Exits with 1 after printing each disagreement, and with 77 if the programs of the control plane are not installed.
"""

import argparse
import copy
import json
import random
import re
import signal
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

import yaml  # type: ignore

import evictions
import mutations
import placements
from control_plane import PROGRAMS, ControlPlane, Object, find_programs
from deployment import Deployment

HERE = Path(__file__).resolve().parent
BASES = ["many_fields.yaml", "many_fields.yaml", "../../data/check/sound-writer-and-readers.yaml"]
MUTATE = {"fields": mutations.mutate_fields, "budgets": mutations.mutate_budgets,
          "placement": mutations.mutate_placement}
TOPICS = ["fields", "budgets", "fields", "placement", "fields"]
# Findings with these ids say that the API server refuses an object or a pod.
REFUSED_IDS = re.compile(r"invalid-|forbidden-|unknown-field|wrong-type|the-selector-does-not-match|the-volumemount-"
                         r"|the-value-of-|the-port-of-the-")
# These errors say that valid manifests cannot be simulated.
NOT_SIMULATED = re.compile(r"is neither Arc nor replisim|names no version of Arc|no pod is a writer|has no pods"
                           r"|holds the files, and is shared|choose which of these form the cluster"
                           r"|is at most one byte|is not a name of 1 to 63|see replisim describe")


@dataclass
class Check:
    """The result of `replisim check`."""
    code: int
    error: str
    report: Object

    def start_findings(self) -> list[Object]:
        return [each for each in self.report.get("findings", []) if each["operation"] == "start"]

    def refusal(self) -> str | None:
        if self.code == 2:
            return None if NOT_SIMULATED.search(self.error) else self.error
        return next((each["cause"]["text"] for each in self.start_findings()
                     if any(REFUSED_IDS.match(name.split("/")[-1]) for name in each["symptoms"])), None)


def run_check(program: str, objects: list[Object], folder: Path) -> Check:
    done = subprocess.run(
        [program, "check", "-", "--json", "--only", "pod-crash", "--seeds", "1", "--data", "1MB", "--no-fixes",
         "--ingest", "1/min", "--jobs", "1", "--out", str(folder / "out")],
        input=json.dumps(objects), capture_output=True, text=True, check=False)
    return Check(done.returncode, done.stderr.strip(), json.loads(done.stdout or "{}"))


def compare_refusals(refusal: str | None, check: Check) -> list[str]:
    """A refused case must fail by its manifests alone, since a simulation could fail for another reason."""
    if check.code not in (0, 1, 2) and check.report.get("verdict") != "undecided":
        return [f"check exits with {check.code}: {check.error}"]
    if refusal and any(each["name"].startswith("unknown-field/") for each in check.report.get("not_judged", [])):
        return []
    if refusal and check.code != 2 and not (check.code == 1 and check.start_findings()):
        return [f"check misses that the server refuses: {refusal}"]
    if not refusal and check.refusal():
        return [f"the server accepts what check refuses: {check.refusal()}"]
    return []


def place_in(namespace: str, objects: list[Object]) -> None:
    for item in objects:
        if isinstance(item.get("metadata"), dict):
            item["metadata"]["name" if item["kind"] == "Namespace" else "namespace"] = namespace


@dataclass
class Comparison:
    program: str
    plane: ControlPlane
    scheduler: placements.Scheduler
    counts: Counter[str]  # what was compared

    def run(self, topic: str, namespace: str, objects: list[Object], draw: random.Random) -> list[str]:
        """Returns the disagreements."""
        place_in(namespace, objects)
        check, deployment = run_check(self.program, objects, self.plane.folder), Deployment(self.plane, namespace)
        try:
            refusal = deployment.apply(objects)
            self.counts["refused" if refusal else "accepted"] += 1
            disagreements = compare_refusals(refusal, check)
            if disagreements or topic == "fields":
                return disagreements
            if refusal or not check.report:
                return [f"the case should be valid: {refusal or check.error}"]
            if topic == "budgets":
                # The comparison edits the scenario, and the next check would not replace an edited file.
                scenario = (self.plane.folder / "out/pod-crash.lua").replace(self.plane.folder / "evictions.lua")
                disagreements, answers = evictions.compare(
                    self.program, deployment, check.report["placement"], scenario, draw)
                self.counts.update("evictions allowed" if each else "evictions denied" for each in answers)
                return disagreements
        finally:
            deployment.remove()
        # Affinity to pods outside the input is not simulated, and some sharing depends on the order of pods.
        if any(each["name"].endswith(("/affinity", "/affinity.podAffinity", "start-order/sharing"))
               for each in check.report["not_judged"]):
            self.counts["placements not judged"] += 1
            return []
        workloads = [item for item in objects if item["kind"] in mutations.WORKLOADS]
        disagreements, kind = placements.compare(self.scheduler, workloads, check.report, draw)
        self.counts[f"placements {kind}"] += 1
        return disagreements


def load_bases(program: str) -> list[list[Object]]:
    example = subprocess.run([program, "check", "--example"], capture_output=True, text=True, check=True).stdout
    return [list(yaml.safe_load_all(text)) for text in [*((HERE / name).read_text() for name in BASES), example]]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--cases", type=int, default=300)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--first", type=int, default=0, help="the number of the first case")
    parser.add_argument("--topic", choices=MUTATE, help="the default is all")
    options = parser.parse_args()
    programs = find_programs()
    if not programs:
        print("skipped: the PATH or $REPLISIM_KUBERNETES_BIN must have " + ", ".join(PROGRAMS))
        return 77
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    bases, counts = load_bases(options.program), Counter[str]()
    with tempfile.TemporaryDirectory() as folder, ControlPlane(programs, Path(folder)) as plane:
        comparison = Comparison(options.program, plane, placements.Scheduler(plane), counts)
        for number in range(options.first, options.first + options.cases):
            topic = options.topic or TOPICS[number % len(TOPICS)]
            draw = random.Random(f"{options.seed}/{number}")
            objects = copy.deepcopy(draw.choice(bases))
            changes = MUTATE[topic](objects, draw)
            disagreements = comparison.run(topic, f"case-{number}", objects, draw)
            if disagreements:
                counts["cases that disagree"] += 1
                print(f"FAILED: --seed {options.seed} --topic {topic} --first {number} --cases 1", *changes,
                      *disagreements, sep="\n  ", flush=True)
    print(f"{options.cases} cases:", ", ".join(f"{count} {name}" for name, count in sorted(counts.items())))
    return 1 if counts["cases that disagree"] else 0


if __name__ == "__main__":
    sys.exit(main())
