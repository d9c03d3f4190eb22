"""Tests the sign test of paired.py, and the mutants of mutation.py."""
import contextlib
import io
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent / "bench"))

import mutation
import paired
from defect import ROOT


def verdict(slower_count: int, faster_count: int) -> int:
    old = {("probe.burst", seed): 1.0 for seed in range(300)}
    new = {**old, **{("probe.burst", seed): 2.0 for seed in range(slower_count)},
           **{("probe.burst", 299 - seed): 0.5 for seed in range(faster_count)}}
    with contextlib.redirect_stdout(io.StringIO()):
        return paired.report(paired.compare(old, new))


class Measures(unittest.TestCase):
    def test_only_a_clear_majority_of_slower_seeds_fails(self) -> None:
        for slower_count, faster_count, code in ((16, 1, 1), (5, 0, 1), (4, 0, 0), (0, 0, 0), (30, 25, 0), (1, 16, 0)):
            self.assertEqual(verdict(slower_count, faster_count), code, (slower_count, faster_count))

    def test_a_larger_draw_begins_with_the_same_mutants(self) -> None:
        small, large = mutation.draw(5, 8), mutation.draw(5, 40)
        self.assertEqual(small, {number: large[number] for number in small})
        self.assertNotEqual(small, mutation.draw(6, 8))
        self.assertEqual([site.operator for site in small.values()], 2 * list(mutation.OPERATORS))

    def test_each_mutant_has_one_switch_at_its_line(self) -> None:
        mutants = mutation.draw(5, 40)
        patch = mutation.make_patch(mutants)
        for number, site in mutants.items():
            self.assertEqual(patch.count(f"rp_mutant({number})"), 1)
            text = (ROOT / site.file).read_text()
            self.assertIn(site.line - 1, range(text.count("\n", 0, site.begin), text.count("\n", 0, site.end) + 1))


if __name__ == "__main__":
    unittest.main()
