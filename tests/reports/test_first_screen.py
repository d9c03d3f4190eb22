"""Tests that a report over many runs has its answer, its chart and its table on the first screen of Chromium, and that
a phone cuts nothing off.

usage: test_first_screen.py PROGRAM
"""
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from chromium import Chromium, find_program

DESKTOP_WIDTH, DESKTOP_HEIGHT, PHONE_WIDTH = 1280, 900, 390
FONT_PIXELS_MIN = 11  # A chart must not be scaled down further to make room.

# The readers cannot keep up with the higher rates.
LOAD = """
return { name = "load", about = "Clients write steadily.", closing = "short", params = { rate = "1/s" },
  cluster = { release = "arc-26.09", writers = 1, readers = 2, config = { ["ingest.max_buffer_age_ms"] = 1000 } },
  network = { bandwidth = "100Mbit/s" },
  run = function(c)
    c:clients{ rate = c.params.rate, bytes = "1MiB" }
    c:sleep("40s")
  end }
"""

# The rollout has failed runs, writes that never become visible, events and a warning.
INTERVAL = "replication_reconciliation_interval_seconds"
ROLLOUT = "sweep model-rollout --release arc-26.09 --config ingest.max_buffer_age_ms=5000 --seeds 1..6 --no-verdict"
COMMANDS = (
    f"{ROLLOUT} --db before.db",
    f"{ROLLOUT} --config {INTERVAL}=30 --db after.db",
    f"{ROLLOUT} --vary {INTERVAL}=300,120,60,30 --db varied.db",
    "sweep load.lua --seeds 1..2 --measure-only --vary rate=1/s,3/s,10/s,20/s --out load",
    "report before.db --at-most visible.p99=10s --out limit",
    "report after.db --against before.db --out comparison",
    "report before.db --against after.db --gate visible.max=10% --out gate",
    "report varied.db --out varied",
    "report varied.db --at-most visible.max=1m --out varied-limit",
    "lag arc.yaml --data 100MiB --writes 2/s --seeds 3 --at-most visible.p99=10s --out lag",
)
# Each page, and a part of its answer.
PAGES = {"limit": "over the limit of 10 s", "comparison": "better: ", "gate": "worse: ", "varied": "better: ",
         "varied-limit": "over the limit of 60 s", "load": "sustains rate=", "lag": "in the window rollout"}

PARTS = {"the answer": ".report > h1", "the chart": ".report > figure svg", "the table": ".report > section table"}
SHOWN = "[...document.querySelectorAll('%s')].find((part) => part.checkVisibility())"
OVERFLOWS = "((part) => part.scrollWidth > part.clientWidth)(document.querySelector('%s'))"


def find_problems(browser: Chromium, page: Path) -> list[str]:
    """Returns what a reader cannot see without scrolling down on a desktop, or sideways on a phone."""
    problems = []
    for width in DESKTOP_WIDTH, PHONE_WIDTH:
        browser.open(page, width, height=DESKTOP_HEIGHT)
        for name, selector in PARTS.items():
            box = browser.evaluate(f"{SHOWN % selector}?.getBoundingClientRect().toJSON()")
            if not box:
                problems.append(f"{width}: {name} is missing")
            elif width == DESKTOP_WIDTH and box["bottom"] > DESKTOP_HEIGHT:
                problems.append(f"{width}: {name} is below the screen: it ends at {box['bottom']:.0f}")
        font_pixels = browser.evaluate(f"""((label) => label && label.getScreenCTM().a *
            parseFloat(getComputedStyle(label).fontSize))({SHOWN % '.report > figure text'})""")
        if font_pixels and font_pixels < FONT_PIXELS_MIN:
            problems.append(f"{width}: the chart is too small: its font has {font_pixels:.1f} pixels")
        if browser.evaluate(OVERFLOWS % ".report > section .scroll"):
            problems.append(f"{width}: the table scrolls sideways")
        browser.evaluate("document.querySelectorAll('details').forEach((section) => section.open = true)")
        if browser.evaluate(OVERFLOWS % "html"):
            problems.append(f"{width}: the page is wider than the screen")
    return problems


def test_defects_are_found(browser: Chromium, page: Path) -> None:
    """Changes the style of a good page so that each check fires."""
    for style, expected in (
            ("h1 { height: 900px }", "1280: the answer is below the screen"),
            ("figure { padding-top: 900px !important }", "1280: the chart is below the screen"),
            ("td { height: 100px }", "1280: the table is below the screen"),
            ("figure { display: none }", "1280: the chart is missing"),
            ("figure svg { width: 200px }", "1280: the chart is too small"),
            ("table { min-width: 400px }", "390: the table scrolls sideways"),
            ("details p { width: 400px }", "390: the page is wider")):
        broken = page.with_name("broken.html")
        broken.write_bytes(page.read_bytes().replace(b"</head>", f"<style>{style}</style></head>".encode()))
        problems = find_problems(browser, broken)
        assert any(problem.startswith(expected) for problem in problems), (style, problems)


def main() -> int:
    program = find_program()
    if not program or not shutil.which("gnuplot"):
        print("skipped: Chromium or gnuplot is not installed")
        return 77
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name:
        scratch = Path(name)
        (scratch / "load.lua").write_text(LOAD, encoding="utf-8")
        (scratch / "arc.yaml").write_bytes(subprocess.check_output([sys.argv[1], "check", "--example"]))
        for command in COMMANDS:
            ended = subprocess.run([sys.argv[1], *command.split()], cwd=scratch, capture_output=True, check=False)
            assert ended.returncode <= 1, (command, ended.stderr)
        browser, problems = Chromium(program, scratch / "profile"), []
        try:
            for folder, answer in PAGES.items():
                problems += [f"{folder} at {text}" for text in find_problems(browser, scratch / folder / "index.html")]
                headline = browser.evaluate("document.querySelector('h1').textContent")
                assert answer in headline, (folder, headline)
            assert not problems, "\n".join(problems)
            test_defects_are_found(browser, scratch / "limit" / "index.html")
        finally:
            browser.close()
    return 0


if __name__ == "__main__":
    sys.exit(main())
