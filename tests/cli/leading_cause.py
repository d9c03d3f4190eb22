"""Checks that all views of a sweep of one seed lead with the reason of each run. See test_leading_cause.sh."""

import html
import json
import pathlib
import re
import sys
from xml.etree import ElementTree

FAILURES_MIN = 20
REASON_SHOWN = 200  # The terminal truncates a long reason.
LONG_WORD = re.compile(r"(\S{80})\S.*")  # It also ends at a word that exceeds its line.


def name_property(heading: str) -> str:
    """Returns the property that the heading of a sweep's failure stands for."""
    if heading.endswith(("` was broken", "` was violated")):
        return heading.split("`")[-2]
    if heading.endswith("a wait timed out"):
        return "liveness"
    is_own = heading.endswith(("a check failed", "a limit was exceeded", "writes were lost"))
    return "scenario-check" if is_own else heading


def main() -> int:
    """Compares the files in the working folder, and returns the exit code."""
    folders = sorted(pathlib.Path("runs").iterdir())
    wrong = 0
    for folder in folders:
        result = json.loads((folder / "run/result.json").read_text())
        failure = next(ElementTree.parse(folder / "junit.xml").iter("failure"))
        terminal = " ".join((folder / "out.txt").read_text().split())
        page = (folder / "run/index.html").read_text()
        properties = {
            failure.get("type"),
            name_property(terminal.split(" in 1 run of ")[0]),
            page.split('<h3 class="bad">')[1].split("<")[0].split()[0],
        }
        reason = result["reason"][:REASON_SHOWN]
        texts = (html.unescape(re.sub("<[^>]*>", "", page)), failure.get("message", ""))
        has_reason = LONG_WORD.sub(r"\1", reason) in terminal and all(reason in text for text in texts)
        if len(properties) > 1 or not has_reason:
            wrong += 1
            print(result["repeat"], properties, result["reason"], failure.get("message"), sep="\n  ")
    print(f"{len(folders) - wrong} of {len(folders)} failures have one leading cause")
    return 0 if wrong == 0 and len(folders) >= FAILURES_MIN else 1


if __name__ == "__main__":
    sys.exit(main())
