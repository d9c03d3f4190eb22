"""Runs a benchmark and compares its metrics with metrics.txt, or records the metrics of a finished run there.

A benchmark only measures. It prints a line `metric NAME VALUE` for each metric, and smaller values are better. It exits
with a code other than 0 if a check of correctness fails, and with 77 if it is skipped.

A line `metric NAME VALUE s` gives a time in seconds, which is divided by the CPU time that SHA-256 needs for 1 GiB. The
speed of a shared host can change by a factor of two within seconds, so that baseline is sampled while the benchmark
runs, on the same CPU. SHA instructions are hidden from both, since they speed up little but the baseline.

With REPLISIM_BENCH_TIMINGS=report, a metric of the kind `time` that exceeds its limit is printed as SLOWER, and does not
fail. This is for hosts that are busy, or unlike the one that recorded the table. The default is `judge`.
"""

import argparse
import hashlib
import math
import os
import re
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import NamedTuple

SKIPPED = 77
WITHOUT_SHA_INSTRUCTIONS = {"OPENSSL_ia32cap": ":~0x20000000", "OPENSSL_armcap": "1"}
SAMPLE_BYTES, SAMPLE_INTERVAL_S = 256 * 1024, 0.05
TOLERANCE_MAX_PERCENT = 50  # A slowdown by a factor of two must fail even if noise hides a part of it.
TIMINGS_VARIABLE = "REPLISIM_BENCH_TIMINGS"
ROW = re.compile(r"(\w+\.\S+) +(\S+) +(\d+)% +(\S+) +(time|size) +(\S.*)")
RECORDABLE_LINE = re.compile(r"^ *(?:ok|SLOWER|FAILED) +(\S+) = (\S+), recorded ", re.MULTILINE)


class Row(NamedTuple):
    recorded: float | None
    tolerance_percent: int
    aim: float | None
    is_timing: bool
    description: str


def read_table(path: Path) -> dict[str, Row]:
    table: dict[str, Row] = {}
    for number, line in enumerate(path.read_text().splitlines(), 1):
        if not line or line.startswith("#"):
            continue
        try:
            if not (match := ROW.fullmatch(line)) or match[1] in table:
                raise ValueError("expected a new name, a recorded value, a tolerance, an aim, "
                                 "the kind `time` or `size`, and a description")
            if int(match[3]) > TOLERANCE_MAX_PERCENT:
                raise ValueError(f"a tolerance may be at most {TOLERANCE_MAX_PERCENT}%")
            recorded, aim = (None if text == "-" else parse_value(text) for text in (match[2], match[4]))
        except ValueError as error:
            sys.exit(f"{path}:{number}: {error}")
        table[match[1]] = Row(recorded, int(match[3]), aim, match[5] == "time", match[6])
    return table


def parse_value(text: str) -> float:
    if not 0 <= float(text) < math.inf:
        raise ValueError(f"{text} is not a finite number of at least 0")
    return float(text)


def format_value(value: float) -> str:
    return f"{float(f'{value:.4g}'):g}"


def sample_baseline(samples_s: list[float], is_done: threading.Event) -> None:
    block = bytes(SAMPLE_BYTES)
    while True:
        began_s = time.thread_time()
        hashlib.sha256(block).digest()
        samples_s.append((time.thread_time() - began_s) * 2**30 / SAMPLE_BYTES)
        if is_done.wait(SAMPLE_INTERVAL_S):
            return


def run_benchmark(command: list[str]) -> tuple[int, list[str], float]:
    """Returns the exit code, the lines with metrics, and the baseline in seconds. Other lines are printed."""
    samples_s: list[float] = []
    is_done, metric_lines = threading.Event(), []
    sampler = threading.Thread(target=sample_baseline, args=(samples_s, is_done), daemon=True)
    sampler.start()
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout or []:
            if line.startswith("metric "):
                metric_lines.append(line.strip())
            else:
                print(line, end="", flush=True)
    is_done.set()
    sampler.join()
    return process.returncode, metric_lines, sum(samples_s) / len(samples_s)


def parse_metrics(benchmark: str, lines: list[str], baseline_s: float) -> dict[str, float]:
    """Rounds the values as the table does, so that a deterministic metric needs no tolerance."""
    values = {}
    for line in lines:
        try:
            if not (match := re.fullmatch(r"metric (\S+) (\S+)( s)?", line)):
                raise ValueError("expected a name and a value")
            if (name := f"{benchmark}.{match[1]}") in values:
                raise ValueError("the metric is printed twice")
            values[name] = float(format_value(parse_value(match[2]) / (baseline_s if match[3] else 1)))
        except ValueError as error:
            sys.exit(f"FAILED {line}: {error}")
    return values


def judge(name: str, value: float | None, row: Row | None, is_compared: bool, are_timings_judged: bool) -> bool:
    """Prints the result for one metric, and returns False if it fails."""
    if row is None or value is None:
        print(f"FAILED {name} is missing from the {'table' if row is None else 'output'}")
        return False
    line, status = f"{name} = {value:g}", "ok"
    if is_compared and row.recorded is None:
        line, status = f"{line}, recorded never", "FAILED"
    elif is_compared and row.recorded is not None:
        factor = 1 + row.tolerance_percent / 100
        if value > row.recorded * factor:
            status = "SLOWER" if row.is_timing and not are_timings_judged else "FAILED"
        line += f", recorded {row.recorded:g}, limit {format_value(row.recorded * factor)}"
        line += ", IMPROVED (record it)" if value * factor < row.recorded else ""
    if row.aim is not None:
        line += f", {'aim' if value <= row.aim else 'MISSED AIM'} {row.aim:g}"
    print(f"{status:6} {line}: {row.description}")
    return status != "FAILED"


def run(options: argparse.Namespace) -> int:
    if not WITHOUT_SHA_INSTRUCTIONS.items() <= os.environ.items():
        # OpenSSL reads these variables when it is loaded.
        os.execve(sys.executable, sys.orig_argv, os.environ | WITHOUT_SHA_INSTRUCTIONS)
    timings = os.environ.get(TIMINGS_VARIABLE) or "judge"
    if timings not in ("judge", "report"):
        sys.exit(f"{TIMINGS_VARIABLE} must be judge or report, not {timings}")
    rows = {name: row for name, row in read_table(options.table).items() if name.startswith(f"{options.benchmark}.")}
    if not rows:
        sys.exit(f"FAILED {options.benchmark} has no metric in the table")
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[-options.cpus:])
    code, lines, baseline_s = run_benchmark(options.command)
    if code == SKIPPED and not lines:
        return SKIPPED
    if code != 0:
        sys.exit("\n".join([*lines, f"FAILED {options.benchmark} exited with code {code}"]))
    times = os.times()
    print(f"{options.benchmark} took {times.children_user + times.children_system:.0f} s of CPU time; "
          f"SHA-256 of 1 GiB takes {baseline_s:.2f} s")
    values = parse_metrics(options.benchmark, lines, baseline_s)
    results = [judge(name, values.get(name), rows.get(name), not options.aims_only, timings == "judge")
               for name in dict.fromkeys([*rows, *values])]
    return 0 if all(results) else 1


def record(options: argparse.Namespace) -> int:
    table = read_table(options.table)
    values = {name: value for log in options.logs
              for name, value in RECORDABLE_LINE.findall(log.read_text(errors="replace"))}
    if not values:
        sys.exit("There is no metric to record in this output.")
    if unknown := values.keys() - table.keys():
        sys.exit(f"These metrics are missing from the table: {', '.join(sorted(unknown))}")
    lines = options.table.read_text().splitlines()
    for index, line in enumerate(lines):
        if (match := ROW.fullmatch(line)) and match[1] in values:
            width = match.end(2) - match.end(1) - 1
            lines[index] = f"{match[1]} {values[match[1]]:>{width}}{line[match.end(2):]}"
    options.table.write_text("\n".join(lines) + "\n")
    print(f"Recorded {len(values)} of {len(table)} metrics in {options.table}.")
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--table", type=Path, default=Path(__file__).with_name("metrics.txt"))
    actions = parser.add_subparsers(dest="action", required=True)
    runner = actions.add_parser("run", help="run a benchmark and judge its metrics")
    runner.add_argument("--cpus", type=int, default=1, choices=(1, 2), help="how many CPUs the benchmark may use")
    runner.add_argument("--aims-only", action="store_true",
                        help="ignore the recorded values, which hold only for the sizes of ctest and optimised builds")
    runner.add_argument("benchmark", help="its name in the table")
    runner.add_argument("command", nargs=argparse.REMAINDER)
    recorder = actions.add_parser("record", help="write the metrics of a finished run to the table")
    recorder.add_argument("logs", nargs="+", type=Path, help="ctest's LastTest.log, or other saved output of `run`")
    options = parser.parse_args()
    return run(options) if options.action == "run" else record(options)


if __name__ == "__main__":
    sys.exit(main())
