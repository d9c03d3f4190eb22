"""Tests judge.py with benchmarks that print fixed metrics.

usage: test_judge.py BENCHMARK...    (the names of all benchmarks that ctest runs)
"""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
import judge

TABLE = """# A comment.
a.time       10  30%  12  time  a noisy metric
a.count       3   0%   -  size  an exact metric
ab.new        -  10%   1  time  a metric of another benchmark
"""


class JudgeTest(unittest.TestCase):
    def setUp(self) -> None:
        self.table = Path(self.enterContext(tempfile.TemporaryDirectory())) / "metrics.txt"
        self.table.write_text(TABLE)
        self.environment = os.environ | judge.WITHOUT_SHA_INSTRUCTIONS  # This saves the judge a restart.
        self.environment.pop(judge.TIMINGS_VARIABLE, None)

    def expect(self, code: int, pattern: str, *arguments: str) -> str:
        result = subprocess.run([sys.executable, "-S", judge.__file__, "--table", self.table, *arguments], text=True,
                                env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(result.returncode, code, result.stdout)
        self.assertRegex(result.stdout, pattern)
        return result.stdout

    def expect_run(self, code: int, pattern: str, metrics: str, run: str = "a", then: str = "true") -> str:
        script = "".join(f"echo metric {metric}; " for metric in metrics.split(", ") if metric) + then
        return self.expect(code, pattern, "run", *run.split(), "sh", "-c", script)

    def expect_record(self, code: int, pattern: str, output: str) -> None:
        log = self.table.with_name("log")
        log.write_text(output)
        self.expect(code, pattern, "record", str(log))

    def test_value_within_tolerance_passes(self) -> None:
        self.expect_run(0, "ok +a.time = 12, recorded 10, limit 13, aim 12: a noisy", "time 12, count 3.00001")

    def test_missed_aim_is_reported_and_passes(self) -> None:
        self.expect_run(0, "ok +a.time = 12.9, .*MISSED AIM 12", "time 12.9, count 3")

    def test_improvement_is_reported_and_passes(self) -> None:
        self.expect_run(0, "ok +a.time = 7, .*IMPROVED", "time 7, count 3")

    def test_worse_value_fails(self) -> None:
        self.expect_run(1, "FAILED a.time = 13.1, recorded 10", "time 13.1, count 3")
        self.expect_run(1, "FAILED a.count = 4, recorded 3", "time 10, count 4")

    def test_missing_metric_fails(self) -> None:
        self.expect_run(1, "a.count is missing from the output", "time 10")
        self.expect_run(1, "a.other is missing from the table", "time 10, count 3, other 1")
        self.expect_run(1, "b has no metric in the table", "", run="b")
        self.expect_run(1, "FAILED ab.new = 1, recorded never", "new 1", run="ab")

    def test_reported_timing_passes_and_can_be_recorded(self) -> None:
        self.environment["REPLISIM_BENCH_TIMINGS"] = "report"
        self.expect_run(0, "ok +a.time = 10,", "time 10, count 3")
        output = self.expect_run(0, "SLOWER a.time = 99, recorded 10, limit 13", "time 99, count 3")
        self.expect_record(0, "2 of 3", output)

    def test_everything_else_fails_while_timings_are_reported(self) -> None:
        self.environment["REPLISIM_BENCH_TIMINGS"] = "report"
        self.expect_run(1, "FAILED a.count = 4", "time 99, count 4")
        self.expect_run(1, "a.time is missing from the output", "count 3")
        self.expect_run(1, "FAILED metric time", "time nan, count 3")
        self.expect_run(1, "FAILED ab.new = 1, recorded never", "new 1", run="ab")
        self.expect_run(1, "code 3", "time 10, count 3", then="exit 3")

    def test_unknown_mode_for_timings_fails(self) -> None:
        self.environment["REPLISIM_BENCH_TIMINGS"] = "ignore"
        self.expect_run(1, "must be judge or report", "time 10, count 3")

    def test_malformed_metric_fails(self) -> None:
        for metric in ("time nan", "time inf", "time -1", "time", "time 1 ms", "time 20, time 10"):
            self.expect_run(1, "FAILED metric time", f"{metric}, count 3")

    def test_failed_benchmark_fails_and_is_not_recorded(self) -> None:
        self.expect_record(1, "no metric", self.expect_run(1, "code 3", "time 9, count 3", then="exit 3"))

    def test_benchmark_is_skipped_only_before_it_measures(self) -> None:
        self.expect_run(77, "no tool", "", then="echo no tool; exit 77")
        self.expect_run(1, "code 77", "time 99", then="exit 77")

    def test_aims_only_passes_and_is_not_recorded(self) -> None:
        self.expect_record(1, "no metric", self.expect_run(0, "MISSED AIM", "time 99, count 3", run="--aims-only a"))

    def test_seconds_are_divided_by_the_baseline(self) -> None:
        del self.environment["OPENSSL_ia32cap"]
        output = self.expect_run(0, "=:~0x20000000", "time 1 s, count 3", then="echo =$OPENSSL_ia32cap")
        baseline_s, value = map(float, re.findall(r"(?:1 GiB takes|a.time =) ([\d.]+)", output))
        self.assertAlmostEqual(value * baseline_s, 1, delta=0.02)

    def test_bad_table_fails(self) -> None:
        for row, pattern in (("a.wide 1 51% - size text", "at most 50%"), ("a.time 1 5% - size text", "a new name"),
                             ("a.short 1 5% - size", "a description"), ("a.endless inf 5% - size text", "finite"),
                             ("a.unmarked 1 5% - some text", "the kind")):
            self.table.write_text(f"{TABLE}{row}\n")
            self.expect_run(1, f"metrics.txt:5: .*{pattern}", "time 10, count 3")

    def test_recording_changes_only_the_measured_values(self) -> None:
        output = self.expect_run(1, "FAILED", "time 20.123, count 3")
        self.expect_record(1, "missing from the table: a.gone", output.replace("a.count", "a.gone"))
        self.expect_record(0, "2 of 3", f"Output:\n{output}<end of output>\n")
        self.assertEqual(self.table.read_text(), TABLE.replace("    10  30%", " 20.12  30%"))
        self.expect_run(0, "recorded 20.12", "time 20.123, count 3")

    def test_real_table_has_recorded_values_for_exactly_the_benchmarks_of_ctest(self) -> None:
        table = judge.read_table(Path(judge.__file__).with_name("metrics.txt"))
        self.assertEqual({name.split(".")[0] for name in table}, set(sys.argv[1:]))
        self.assertEqual([name for name, row in table.items() if row.recorded is None], [])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
