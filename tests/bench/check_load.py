"""Measures what `replisim check` costs with many small files."""

import argparse
import json
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
from check import SAMPLES
from cost import Cost, measure_check, print_metric

AGE = "ingest.max_buffer_age_ms"


def write_sample(scratch: Path, name: str) -> str:
    """Writes a sample with the image's buffer age, in which a writer merges."""
    lines = (SAMPLES / name).read_text().splitlines(keepends=True)
    text = "".join(line for line in lines if "ARC_INGEST_MAX_BUFFER_AGE_MS" not in line)
    (scratch / name).write_text(text)
    return str(scratch / name)


def check(program: str, scratch: Path, arguments: list[str]) -> Cost:
    return measure_check([program, "check", *arguments, "--json", "--timeout", "1h", "--out", str(scratch / "out")])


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


def measure_work(program: str, scratch: Path) -> None:
    """Counts the runs and events of a whole check with fixes. Unlike times, these have no noise."""
    cost = check(program, scratch, [write_sample(scratch, "arc-no-query-gate.yaml"), "--data", "4GiB"])
    work = json.loads(cost.output)["work"]
    print_metric("runs", work["runs"])
    print_metric("events", work["events"] / 1e6)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--against", metavar="PROGRAM", help="another build to compare with")
    parser.add_argument("program")
    parser.add_argument("arguments", nargs=argparse.REMAINDER, help="of check; by default a sample")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        measure_cost(options, Path(scratch))
        measure_work(options.program, Path(scratch))


if __name__ == "__main__":
    main()
