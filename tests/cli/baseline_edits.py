"""Checks edited manifests against the baseline of the unedited ones: regressions must fail, and harmless edits pass.

usage: baseline_edits.py PROGRAM MANIFESTS [OPTION...]

The manifests need StatefulSets of writers and of readers, with claims and budgets. The options go to the baseline's check.
"""
import copy
import json
import subprocess
import sys
from typing import Any, Callable

import yaml  # type: ignore[import]

Objects = list[dict[str, Any]]
Edit = Callable[[Objects], object]


def workload(objects: Objects, role: str) -> Any:
    return next(item["spec"] for item in objects if item["kind"] == "StatefulSet" and
                {"name": "ARC_CLUSTER_ROLE", "value": role} in item["spec"]["template"]["spec"]["containers"][0]["env"])


def pod(objects: Objects, role: str) -> Any:
    return workload(objects, role)["template"]["spec"]


def container(objects: Objects, role: str) -> Any:
    return pod(objects, role)["containers"][0]


def probe(role: str, name: str, **fields: int) -> Edit:
    return lambda objects: container(objects, role)[name + "Probe"].update(fields)


def grace(role: str, seconds: int) -> Edit:
    return lambda objects: pod(objects, role).update(terminationGracePeriodSeconds=seconds)


def spec(role: str, **fields: int) -> Edit:
    return lambda objects: workload(objects, role).update(fields)


def variable(role: str, name: str, value: str) -> Edit:
    return lambda objects: container(objects, role)["env"].append({"name": name, "value": value})


def pre_stop(role: str, seconds: int) -> Edit:
    return lambda objects: container(objects, role).update(lifecycle={"preStop": {"sleep": {"seconds": seconds}}})


def add_startup_probe(objects: Objects) -> None:
    reader = container(objects, "reader")
    reader["startupProbe"] = {"httpGet": dict(reader["livenessProbe"]["httpGet"]), "periodSeconds": 2, "failureThreshold": 300}


def enlarge_claims(objects: Objects) -> None:
    for role in ("writer", "reader"):
        workload(objects, role)["volumeClaimTemplates"][0]["spec"]["resources"]["requests"]["storage"] = "3Ti"


def remove_budget(objects: Objects) -> None:
    selector = workload(objects, "reader")["selector"]
    objects.remove(next(item for item in objects if item["kind"] == "PodDisruptionBudget" and
                        item["spec"]["selector"] == selector))


def remove_gate(objects: Objects) -> None:
    """Arc has a query gate. replisim's own node keeps queries away through its readiness probe."""
    reader = container(objects, "reader")
    reader["env"] = [entry for entry in reader["env"] if entry["name"] != "ARC_CLUSTER_QUERY_GATE_ON_CATCHUP"]
    if "replisim" in reader["image"]:
        del reader["readinessProbe"]


def remove_claim(role: str) -> Edit:
    def edit(objects: Objects) -> None:
        name = workload(objects, role).pop("volumeClaimTemplates")[0]["metadata"]["name"]
        pod(objects, role)["volumes"] = [{"name": name, "emptyDir": {}}]
    return edit


REGRESSIONS: dict[str, Edit] = {
    "no budget for the readers": remove_budget,
    "no query gate": remove_gate,
    "no claim for the writers": remove_claim("writer"),
    "no claim for the readers": remove_claim("reader"),
    "one reader": spec("reader", replicas=1),
    "no grace time for the writers": grace("writer", 1),
}
HARMLESS: dict[str, Edit] = {
    "a label": lambda objects: workload(objects, "reader")["template"]["metadata"]["labels"].update(team="data"),
    "an annotation": lambda objects: objects[0]["metadata"].update(annotations={"owner": "data"}),
    "a log level": variable("writer", "ARC_LOG_LEVEL", "debug"),
    "larger claims": enlarge_claims,
    "objects in reverse order": lambda objects: objects.reverse(),
    "more grace time for the writers": grace("writer", 60),
    "more grace time for the readers": grace("reader", 90),
    "a faster readiness probe for the readers": probe("reader", "readiness", periodSeconds=4),
    "a faster readiness probe for the writers": probe("writer", "readiness", periodSeconds=3),
    "a delayed readiness probe": probe("reader", "readiness", initialDelaySeconds=2),
    "a slower liveness probe": probe("writer", "liveness", periodSeconds=15),
    "a delayed liveness probe": probe("reader", "liveness", initialDelaySeconds=20),
    "a startup probe": add_startup_probe,
    "a pause between writers": spec("writer", minReadySeconds=7),
    "a longer pause between readers": spec("reader", minReadySeconds=20),
    "a preStop hook for the readers": pre_stop("reader", 3),
    "a preStop hook for the writers": pre_stop("writer", 2),
    "a delayed readiness probe for the writers": probe("writer", "readiness", initialDelaySeconds=3),
    "a slower readiness probe for the writers": probe("writer", "readiness", periodSeconds=6),
    "a third reader": spec("reader", replicas=3),
}
# `incomplete` is the time in which any pod lacks rows, so each further pod that restarts adds to it. With 120 other seeds,
# a third reader raises its mean from 8.4 s to 10.2 s, across the limit of 10 s. No other finding may be worse.
TRUE_RISES = {"a third reader": ["--accept", "rolling-restart/incomplete/arc-reader"]}


def check(program: str, objects: Objects, *options: str) -> Any:
    done = subprocess.run([program, "check", "-", "--no-fixes", "--json", "--out", "out", *options], text=True,
                          input=yaml.safe_dump_all(objects), stdout=subprocess.PIPE, check=False)
    assert done.returncode in (0, 1), f"exit code {done.returncode}"
    return json.loads(done.stdout)


def timing(result: Any) -> list[Any]:
    return [(operation.get("takes_s"), operation["no_leader_s"]) for operation in result["operations"]]


def main() -> int:
    program, path, *options = sys.argv[1:]
    with open(path, encoding="utf-8") as file:
        objects = list(yaml.safe_load_all(file))
    baseline = check(program, objects, *options)
    with open("baseline.json", "w", encoding="utf-8") as file:
        json.dump(baseline, file)
    wrong, retimed = 0, 0
    for name, edit in {**REGRESSIONS, **HARMLESS}.items():
        edited = copy.deepcopy(objects)
        edit(edited)
        result = check(program, edited, "--baseline", "baseline.json", *TRUE_RISES.get(name, []))
        is_right = result["verdict"] == ("pass" if name in HARMLESS else "fail")
        is_retimed = timing(result) != timing(baseline)
        wrong += not is_right
        retimed += name in HARMLESS and is_retimed
        print("right" if is_right else "WRONG", result["verdict"], name, "(other timing)" if is_retimed else "", flush=True)
        for operation in result["operations"]:
            for symptom in operation["symptoms"]:
                if symptom.get("baseline", {"status": "listed"}) != {"status": "listed"}:
                    print("   ", symptom["id"], json.dumps(symptom["baseline"]))
    print(f"{wrong} wrong; {retimed} of {len(HARMLESS)} harmless edits change the timing")
    return 1 if wrong or 2 * retimed < len(HARMLESS) else 0


if __name__ == "__main__":
    sys.exit(main())
