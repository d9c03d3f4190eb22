"""Tests the advice on capacity by following it.

usage: follow_advice.py PROGRAM FIRST_SEED COUNT WRONG_MAX

Each seed draws a cluster, until COUNT of them are overloaded. Every resource of such a cluster is then doubled in turn.
The advice is wrong if another doubling carries over 5 % more load than that of the resource which the run has named.
"""

import itertools
import json
import math
import os
import random
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Optional

Cluster = dict[str, Any]

# Doubling a resource multiplies these settings. A commit takes a sync and a round trip.
DOUBLINGS: dict[str, dict[str, float]] = {
    "link": {"link": 2}, "zone link": {"zone_link": 2}, "slow link": {"slow_link": 2},
    "disk": {"disk_write": 2, "disk_read": 2}, "operations": {"disk_iops": 2}, "cache": {"cache": 2},
    "window": {"window": 2}, "workers": {"replication_pull_workers": 2},
    "log": {"disk_sync": 0.5, "latency": 0.5, "zone_latency": 0.5}, "timeout": {"replication_fetch_timeout_ms": 2},
}
NAMED = {"link-out": "link", "link-in": "link", "zone-out": "zone link", "zone-in": "zone link",
         "shared-link": "slow link", "disk": "disk", "disk-operations": "operations", "workers": "workers",
         "registrar": "log", "failures": "timeout"}
UNITS = {"link": "B/s", "zone_link": "B/s", "slow_link": "B/s", "disk_write": "B/s", "disk_read": "B/s",
         "cache": "B", "window": "B", "file_size": "B", "latency": "us", "zone_latency": "us", "disk_sync": "us",
         "rate": "/h"}
FILES_PER_S_MAX = 40  # A higher rate would make the runs slow.


def estimate_capacity(cluster: Cluster) -> float:
    """Returns a rough number of files a second, which only serves to choose a rate above it."""
    size, copies = cluster["file_size"], cluster["writers"] + cluster["readers"] - 1
    round_trip_s = 2e-6 * cluster["zone_latency" if cluster["zones"] > 1 else "latency"]
    sync_s = 1e-6 * cluster["disk_sync"]
    limits: list[float] = [
        cluster["link"] * cluster["writers"] / size / copies, cluster["disk_write"] / size,
        cluster["disk_iops"] / (2 + size / 2**18), (cluster["slow_link"] or math.inf) / size,
        cluster["zone_link"] / size / max(copies / 2, 1) if cluster["zones"] > 1 else math.inf,
        cluster["replication_pull_workers"] / ((2 + size / cluster["window"]) * round_trip_s + sync_s),
        math.inf if cluster["release"] == "current" else cluster["writers"] / (sync_s + round_trip_s)]
    return min(limits)


def draw_cluster(seed: int) -> Cluster:
    rng = random.Random(seed)

    def magnitude(low: float, high: float) -> int:
        return round(low * math.pow(high / low, rng.random()))

    cluster: Cluster = {
        "release": rng.choice(["current", "current", "phase2", "phase3", "arc", "arc-26.09", "arc-27.01"]),
        "writers": rng.choice([1, 1, 3]), "readers": rng.randint(2, 5), "zones": rng.randint(1, 3),
        "file_size": magnitude(4e3, 3e7), "link": magnitude(1e7, 1.25e9), "zone_link": magnitude(3e6, 3e8),
        "slow_link": rng.choice([0, 0, 0, magnitude(1e6, 5e7)]), "latency": magnitude(100, 1000),
        "zone_latency": magnitude(500, 100000), "disk_write": magnitude(2e7, 5e8), "disk_iops": magnitude(50, 5000),
        "disk_sync": magnitude(500, 50000), "cache": magnitude(1e9, 1.6e10), "window": 2**rng.randint(18, 22),
        "replication_pull_workers": rng.choice([1, 2, 4, 4, 8]), "replication_fetch_timeout_ms": 60000,
        "burst": rng.choice([1, 1, 1, 5]), "duration": "25s"}
    cluster["disk_read"] = cluster["disk_write"] * rng.randint(1, 2)
    cluster["rate"] = 3600 * estimate_capacity(cluster) * rng.uniform(1.2, 2.5)
    cluster["burst_every"] = f"{max(6, math.ceil(30 * 3600 / cluster['rate']))}s"
    return cluster


def command(seed: int, cluster: Cluster) -> list[str]:
    words = [sys.argv[1], "run", "load/capacity.lua", "--seed", str(seed)]
    for key, value in cluster.items():
        text = value if isinstance(value, str) else f"{round(value)}{UNITS.get(key, '')}"
        words += ["--config" if key.startswith("replication") else "--set", f"{key}={text}"] if value else []
    return words


def run(seed: int, cluster: Cluster) -> dict[str, Any]:
    output = subprocess.run([*command(seed, cluster), "--json"], stdout=subprocess.PIPE, check=False).stdout
    load: dict[str, Any] = json.loads(output)["load"][0]
    return load


def is_advice_right(seed: int) -> Optional[bool]:
    """Returns None if the cluster is not overloaded, or if a defect of its release explains the backlog."""
    cluster = draw_cluster(seed)
    load = run(seed, cluster) if cluster["rate"] <= 3600 * FILES_PER_S_MAX else {}
    if load.get("backlog") != "growing":
        return None
    named = NAMED.get(load["limit"]["kind"] if load["limit"] else load["cause"], "nothing")
    carried: dict[str, float] = {"nothing": load["carried"]}
    for name in sorted(DOUBLINGS, key=lambda each: each != named):
        doubled = {**cluster, **{key: cluster[key] * factor for key, factor in DOUBLINGS[name].items()}}
        found = load if doubled == cluster else run(seed, doubled)
        assert "carried" in found, "the load was not judged: " + " ".join(command(seed, doubled))
        carried[name] = min(found["carried"], 1)
        if carried[named] == 1:
            break  # No doubling can carry more than the whole load.
    best = max(carried, key=lambda each: carried[each])
    is_right: bool = carried[best] <= 1.05 * carried[named]
    print(f"seed {seed}: carried {load['carried']:.2f}; named {named} {carried[named]:.2f}; best {best} "
          f"{carried[best]:.2f}" + ("" if is_right else "; WRONG: " + " ".join(command(seed, cluster))), flush=True)
    return None if is_right and named == "nothing" else is_right


def main() -> int:
    first_seed, count, wrong_max = map(int, sys.argv[2:])
    seeds = itertools.count(first_seed)
    results: list[bool] = []
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        while len(results) < count:
            found = pool.map(is_advice_right, itertools.islice(seeds, count - len(results)))
            results += [each for each in found if each is not None]
    print(f"The advice was right for {sum(results)} of {count} overloaded clusters.")
    return int(count - sum(results) > wrong_max)


if __name__ == "__main__":
    sys.exit(main())
