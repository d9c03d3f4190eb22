"""Checks the default limits on lost and never visible writes against the outcomes of random rotations.

usage: default_limits.py PROGRAM FIRST_SEED COUNT

Each seed draws a release and a rotation. The scenario only reports violated properties, so nothing but the limits can
fail it. It runs without a limit, and a harmed run again with each of several limits.
"""
import json
import pathlib
import random
import subprocess
import sys
from collections import Counter
from typing import Any

SCENARIO = str(pathlib.Path(__file__).with_name("unlimited_rotations.lua"))
RELEASES = ("current", "arc", "arc-26.09", "arc-27.01")


def run(program: str, seed: int, *limits: str) -> dict[str, Any]:
    """Returns the result of a seed, after checking that its exit code follows from its verdict."""
    options = [word for limit in limits for word in ("--at-most", limit)]
    ended = subprocess.run([program, "run", SCENARIO, "--seed", str(seed), "--json", "--quiet", "--release",
                            random.Random(seed).choice(RELEASES), *options], capture_output=True, text=True, check=False)
    result: dict[str, Any] = json.loads(ended.stdout)
    assert ended.returncode == {"pass": 0, "fail": 1}[result["verdict"]], result["repeat"]
    return result


def check_seed(program: str, seed: int) -> str:
    """Checks one seed, and returns the kind of its harm."""
    result = run(program, seed)
    lost, invisible = result["outcome"]["lost"], result["outcome"]["never_visible"]
    assert (result["verdict"] == "pass") == (lost + invisible == 0), result["repeat"]
    if lost + invisible == 0:
        return "none"

    # The outcome does not say how many of the lost writes had been visible, but it bounds that number.
    others = result["default_limits"]["never_visible"]
    assert invisible - lost <= others <= invisible, result["repeat"]
    expected = {
        (f"lost={lost}",): others == 0,
        (f"never_visible={invisible}",): lost == 0,
        (f"lost={lost}", f"never_visible={invisible}"): True,
        ("avoidable_loss=1000", "unregistered=1000"): False,
    }
    for limits, passes in expected.items():
        limited = run(program, seed, *limits)
        assert (limited["verdict"] == "pass") == passes, limited["repeat"]
    return "lost" if lost > 0 else "never visible"


def main(program: str, first_seed: int, count: int) -> None:
    harms = Counter(check_seed(program, seed) for seed in range(first_seed, first_seed + count))
    print(dict(harms))
    assert len(harms) == 3, "the seeds must include runs with each kind of harm, and without any"


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]))
