"""Compares coarse with fine pieces under steady ingest near saturation, where a small error in a rate changes the lag.

usage: test_saturated.py PROGRAM SCENARIO
"""

import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

CASES = {
    "the writer's disk": ["readers=2"],
    "a link with a long round trip": ["readers=4", "bytes=28311552", "link=125000000", "latency=5ms..10ms",
                                      "read=1000000000", "write=1000000000"],
}


class Run(NamedTuple):
    lags_s: list[float]
    piece_count: int


def run(*settings: str, is_traced: bool = False) -> Run:
    """Counts the pieces that nodes send only if the run is traced."""
    with tempfile.TemporaryDirectory() as folder:
        trace = Path(folder, "trace.jsonl")
        command = [sys.argv[1], "run", sys.argv[2], "--json", *(f"--set={setting}" for setting in settings)]
        output = subprocess.run([*command, *(["--trace", str(trace)] if is_traced else [])], stdout=subprocess.PIPE,
                                check=True).stdout
        lag = json.loads(output)["lag_seconds"]
        return Run([lag["p50"], lag["p99"]], trace.read_text("utf-8").count('"serve-bytes"') if is_traced else 0)


def main() -> None:
    for name, case in CASES.items():
        fine = run("files=20", *case, "storage.pieces=fine")
        for flag in ("false", "true"):
            coarse = run("files=20", *case, f"shortcuts={flag}")
            for coarse_s, fine_s in zip(coarse.lags_s, fine.lags_s):
                assert abs(coarse_s / fine_s - 1) < 0.1, f"{name}, shortcuts={flag}: {coarse} against {fine}"

    # Two readers copy one file of 80 fine pieces. A lossy link takes these, whatever the shortcuts.
    assert run("files=1", is_traced=True).piece_count == 2 * 4
    assert run("files=1", "shortcuts=true", is_traced=True).piece_count == 2 * 2
    assert run("files=1", "shortcuts=true", "network.loss=0.0001", is_traced=True).piece_count >= 2 * 80


if __name__ == "__main__":
    main()
