"""Summarizes the JUnit report of ctest. The last line is "N passed, N failed".

Exits with 1 if a test failed, or if there is no test in the report.
"""

import argparse
import sys
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

SLOWEST_COUNT = 10


def read_reasons(path: Path) -> dict[str, str]:
    reasons = {}
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
        match line.split(maxsplit=1):
            case [name] if not name.startswith("#"):
                sys.exit(f"{path}:{number}: {name} has no reason")
            case [name, reason] if not name.startswith("#"):
                reasons[name] = reason
    return reasons


def judge(test: ElementTree.Element, reasons: dict[str, str] | None) -> str:
    """Returns "passed", "failed" or "skipped". If `reasons` is None, any test may be skipped."""
    name, status = test.attrib["name"], test.attrib["status"]
    if status == "run":
        return "passed"
    # ctest also marks a test as skipped if its program or its fixture is missing.
    cause = test.find("skipped")
    has_skipped_itself = cause is not None and cause.attrib["message"].startswith("SKIP_")
    if status != "disabled" and not has_skipped_itself:
        return "failed"
    last_line = test.findtext("system-out", "").strip().rpartition("\n")[2] or "no output"
    if reasons is not None and name not in reasons:
        print(f"FAILED: {name} was skipped, and is not in the list of allowed skips ({last_line})")
        return "failed"
    print(f"{name} was skipped: {last_line}")
    if reasons is not None:
        print(f"  allowed: {reasons[name]}")
    return "skipped"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("report", type=Path)
    parser.add_argument("--may-skip", type=Path, metavar="LIST", help="fail the skipped tests that are not in LIST")
    options = parser.parse_args()
    reasons = read_reasons(options.may_skip) if options.may_skip else None
    try:
        tests = ElementTree.parse(options.report).findall("testcase")
        if not tests:
            raise ValueError("no test was run")
    except (OSError, ValueError, ElementTree.ParseError) as error:
        print(f"{options.report}: {error}\n0 passed, 1 failed")
        return 1

    print("The slowest tests:")
    times = sorted(((float(test.attrib["time"]), test.attrib["name"]) for test in tests), reverse=True)
    for time_s, name in times[:SLOWEST_COUNT]:
        print(f"{time_s:8.1f} s  {name}")
    counts = Counter(judge(test, reasons) for test in tests)
    if counts["skipped"]:
        print(f"{counts['skipped']} skipped")
    print(f"{counts['passed']} passed, {counts['failed']} failed")
    return 1 if counts["failed"] else 0


if __name__ == "__main__":
    sys.exit(main())
