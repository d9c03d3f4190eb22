"""Seeded properties of `replisim check`. A budget of a microsecond keeps it from simulating.

usage: gate_properties.py PROGRAM [SEED [EDITS]]
"""

import copy
import json
import random
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import]

HERE = Path(__file__).resolve().parent
SAMPLES = sorted((HERE.parent / "data/check").glob("*.yaml"))
ARC = HERE.parent / "data/check/arc-no-query-gate.yaml"
PASSWORD = "hunter2-hunter2-hunter2-hunter2-hunter2"
SPELLINGS = {True: ["true", "True", "TRUE", "t", "T", "1"], False: ["false", "False", "FALSE", "f", "F", "0"]}
SETTINGS: list[tuple[str, Any]] = [
    *((key, flag) for flag in (True, False) for key in (
        "cluster.query_gate_on_catchup", "cluster.replication_enabled", "cluster.replication_catchup_enabled",
        "cluster.failover_enabled", "wal.enabled", "compaction.enabled", "reconciliation.enabled")),
    ("cluster.replication_queue_size", 16), ("cluster.replication_reconciliation_interval_seconds", 77),
    ("ingest.max_buffer_age_ms", 250), ("server.shutdown_timeout", 5), ("wal.sync_mode", "async"),
    ("cluster.shared_secret", PASSWORD),
]


def load(path: Path) -> list[Any]:
    return [each for each in yaml.safe_load_all(path.read_text()) if each]


def check(new: list[Any], old: list[Any] | None = None) -> Any:
    """Returns the result, or None if the input is refused."""
    for name, objects in (("new", new), ("old", old)):
        Path(f"{name}.json").write_text(json.dumps({"kind": "List", "items": objects}, indent=1))
    command = [sys.argv[1], "check", "new.json", *(["--from", "old.json"] if old else []),
               *"--data 1GiB --budget 1us --no-fixes --strict --json --out out".split()]
    process = subprocess.run(command, capture_output=True, text=True, check=False)
    assert PASSWORD not in process.stdout + process.stderr, "a secret is printed"
    assert "internal error" not in process.stderr, process.stderr
    return None if process.returncode == 2 else json.loads(process.stdout)


def with_setting(key: str, text: str, source: str) -> list[Any]:
    """Every variant mounts an arc.toml, since that replaces the settings of the image."""
    objects, variable = load(ARC), "ARC_" + key.upper().replace(".", "_")
    entry: Any
    entry = {"literal": {"value": text}, "ConfigMap": {"valueFrom": {"configMapKeyRef": {"name": "own", "key": "k"}}},
             "Secret": {"valueFrom": {"secretKeyRef": {"name": "own", "key": "k"}}}}.get(source)
    for workload in objects[-2:]:
        pod = workload["spec"]["template"]["spec"]
        container = pod["containers"][0]
        container["env"] = [each for each in container["env"] if each["name"] != variable]
        container["env"] += [{"name": variable, **entry}] if entry else []
        container["volumeMounts"].append({"name": "own", "mountPath": "/app/arc.toml", "subPath": "arc.toml"})
        pod["volumes"] = [{"name": "own", "configMap": {"name": "own"}}]
    section, name = key.split(".")
    toml = "" if entry else f"[{section}]\n{name} = {text}\n"
    head = {"apiVersion": "v1", "metadata": {"name": "own"}}
    return [*objects, {**head, "kind": "ConfigMap", "data": {"k": text, "arc.toml": toml}},
            {**head, "kind": "Secret", "stringData": {"k": text}}]


def meaning(result: Any) -> Any:
    """A scenario lists variables under `env` and the keys of a file under `config`, so only its pairs are compared."""
    pairs = [sorted(re.findall(r'[\w."\]]+ = [^{\s,]+', each.get("scenario", ""))) for each in result["operations"]]
    return (sorted(each["id"] for each in result["findings"]), sorted(each["name"] for each in result["not_judged"]),
            result["missing_safeguards"], result["load"], pairs)


def test_sources(rng: random.Random) -> None:
    for key, value in SETTINGS:
        wanted = meaning(check(with_setting(key, json.dumps(value), "file")))
        sources = rng.sample(["literal", "ConfigMap", "Secret"], 3)
        for index, text in enumerate(SPELLINGS[value] if isinstance(value, bool) else [str(value)] * 3):
            found = meaning(check(with_setting(key, text, sources[index % 3])))
            assert found == wanted, (key, text, sources[index % 3], [pair for pair in zip(found, wanted) if pair[0] != pair[1]])


def shuffle_keys(rng: random.Random, member: Any) -> Any:
    if isinstance(member, dict):
        return {key: shuffle_keys(rng, member[key]) for key in rng.sample(list(member), len(member))}
    return [shuffle_keys(rng, each) for each in member] if isinstance(member, list) else member


def test_order(rng: random.Random) -> None:
    for sample in SAMPLES:
        old = load(sample)
        new = shuffle_keys(rng, rng.sample(old, len(old)))
        new[0]["metadata"]["annotations"] = {"note": "moved"}
        result = check(new, old)
        assert result["verdict"] == "pass" and not result["change"]["is_simulated"], sample


def list_paths(member: Any, path: tuple[Any, ...] = ()) -> Iterator[tuple[Any, ...]]:
    for key in member if isinstance(member, dict) else range(len(member)) if isinstance(member, list) else ():
        yield (*path, key)
        yield from list_paths(member[key], (*path, key))


def edit(rng: random.Random, objects: list[Any], path: tuple[Any, ...]) -> list[Any]:
    holder: Any
    holder = edited = copy.deepcopy(objects)
    for key in path[:-1]:
        holder = holder[key]
    old = holder[path[-1]]
    if len(path) == 1 or rng.random() < 0.4:
        del holder[path[-1]]
    elif isinstance(old, (dict, list)) or rng.random() < 0.3:
        holder[path[-1]] = rng.choice([7, "other", [7], {"other": 7}])
    else:
        holder[path[-1]] = not old if isinstance(old, bool) else old + (1 if isinstance(old, int) else "x")
    return edited


def test_edits(rng: random.Random, count: int) -> None:
    for _ in range(count):
        sample = rng.choice(SAMPLES)
        old = load(sample)
        path = rng.choice(list(list_paths(old)))
        print(sample.name, path, flush=True)
        result = check(edit(rng, old, path), old)
        if result and result["verdict"] == "pass":
            assert result["change"]["harmless"] or result["change"]["edits"], "the edit was overlooked"


def test_surroundings(rng: random.Random) -> None:
    """The expected answers here do not come from the program's own list of harmless edits."""
    old = load(HERE / "gate_surroundings.yaml")
    reordered = copy.deepcopy(old)
    reordered[2]["spec"]["data"].reverse()
    assert check(reordered + load(ARC), old + load(ARC))["verdict"] == "pass"
    for path in list_paths(old):
        is_other = old[path[0]]["metadata"]["name"] == "shop"
        # Kubernetes would refuse most edits of the other application's Service, which is a finding.
        if {"apiVersion", "kind", "metadata"} & set(path) or is_other and old[path[0]]["kind"] == "Service" and path[1:]:
            continue
        print(path, flush=True)
        result = check(edit(rng, old, path) + load(ARC), old + load(ARC))
        is_harmless = is_other or "refreshInterval" in path
        assert is_harmless == bool(result and result["verdict"] == "pass")


def main() -> None:
    seed, count = (int(each) for each in sys.argv[2:] + ["1", "150"][len(sys.argv) - 2:])
    rng = random.Random(seed)
    test_order(rng)
    test_surroundings(rng)
    test_edits(rng, count)
    test_sources(rng)


if __name__ == "__main__":
    main()
