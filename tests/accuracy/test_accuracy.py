"""Tests the rule in accuracy.py with made-up runs."""

import contextlib
import io
import math
import unittest

import accuracy
from accuracy import Case, Sample


def sample(lag_s: float | None, *findings: str, work: int = 1) -> Sample:
    return Sample({"lag_s": lag_s}, frozenset(findings), work)


def make_case(shortcut: Sample, exact: Sample = sample(100), other_exact: Sample | None = None,
              outlier: Sample | None = None) -> Case:
    """Returns a case whose exact runs have a work of 2. The outlier replaces seed 7 of the shortcut."""
    def run(seed: int, is_exact: bool) -> Sample:
        if not is_exact:
            return outlier if outlier and seed == 7 else shortcut
        if other_exact and seed > accuracy.OTHER_SEEDS_OFFSET:
            return other_exact._replace(work=2)
        return exact._replace(work=2)

    return Case("made-up", run)


class AccuracyTest(unittest.TestCase):
    def expect(self, code: int, pattern: str, *cases: Case) -> None:
        with contextlib.redirect_stdout(io.StringIO()) as output:
            exit_code = accuracy.judge(list(cases))
        self.assertEqual(exit_code, code, output.getvalue())
        self.assertRegex(output.getvalue(), pattern)

    def test_limit_is_ten_percent_in_both_directions(self) -> None:
        self.expect(0, r"shortcut +109.9 +exact +100 and +100 +error +\+9.9% +noise +0.0%", make_case(sample(109.9)))
        self.expect(0, "-9.9%", make_case(sample(90.1)))
        self.expect(1, "exceeds the noise", make_case(sample(110.1)))
        self.expect(1, "exceeds the noise", make_case(sample(89.9)))

    def test_noise_is_added_to_the_limit(self) -> None:
        self.expect(0, "noise +5.0%", make_case(sample(114.9), other_exact=sample(95)))
        self.expect(1, "exceeds the noise", make_case(sample(115.1), other_exact=sample(95)))

    def test_metric_that_only_the_shortcut_has_fails(self) -> None:
        self.expect(1, "exceeds the noise", make_case(sample(1), exact=sample(0)))

    def test_mean_decides_instead_of_the_worst_run(self) -> None:
        self.expect(0, r"30 seeds\n.*\+5.0%", make_case(sample(100), outlier=sample(250)))

    def test_more_seeds_decide_above_the_limit(self) -> None:
        self.expect(0, r"120 seeds\n.*\+5.0%", make_case(sample(100), outlier=sample(700)))
        self.expect(1, r"120 seeds\n.*\+15.0%", make_case(sample(100), outlier=sample(1900)))

    def test_fewer_than_thirty_seeds_fail(self) -> None:
        for counts in ((29, 30, 30), (30, 29, 30), (30, 30, 29)):
            with self.assertRaisesRegex(accuracy.Failure, "30 seeds, not 29"):
                accuracy.compare_means(*([sample(100)] * count for count in counts))

    def test_missing_measurement_fails(self) -> None:
        for broken in (sample(None), sample(math.nan), sample(math.inf), Sample({}, frozenset(), 1)):
            self.expect(1, "lag_s is missing", make_case(sample(100), outlier=broken))
            self.expect(1, "lag_s is missing", make_case(sample(100), other_exact=broken))

    def test_comparison_of_nothing_fails(self) -> None:
        self.expect(1, "no case")
        for empty in (sample(0), Sample({}, frozenset(), 1)):
            self.expect(1, "nothing was measured", make_case(empty, exact=empty))

    def test_shortcut_without_effect_fails(self) -> None:
        self.expect(1, "saves no work", make_case(sample(100, work=2)))

    def test_frequent_finding_must_occur_on_both_sides(self) -> None:
        self.expect(1, "one side only", make_case(sample(100, "stuck")))
        self.expect(1, "one side only", make_case(sample(100), exact=sample(100, "stuck")))
        self.expect(0, "shortcut 30, exact 30", make_case(sample(100, "stuck"), exact=sample(100, "stuck")))

    def test_rare_finding_fails_only_if_findings_must_be_equal(self) -> None:
        case = make_case(sample(100), outlier=sample(100, "stuck"))
        self.expect(0, "shortcut 1, exact 0", case)
        self.expect(1, "seed 7 differ", case._replace(has_equal_findings=True))

    def test_later_case_does_not_hide_a_failure(self) -> None:
        self.expect(1, "FAILED.*\nmade-up", make_case(sample(200)), make_case(sample(100)))


if __name__ == "__main__":
    unittest.main()
