"""Tests hover and zoom of a run's timeline in Chromium, with the events of a mouse, a keyboard and a finger.

usage: test_interaction.py PROGRAM
"""
import csv
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from chromium import Chromium, find_program

MARKUP = "</script><img src=x>&'\""
# reader-1 is missing a file from about 1 s until it starts at 21 s. The last file is lost at the end.
SCENARIO = """
return { name = "hover", closing = "short", params = { down = "20s" },
  cluster = { writers = 1, readers = 2 },
  run = function(c)
    c:node("reader-1"):kill{}
    c:sleep("1s")
    c:flush{ files = 1 }
    c:sleep(c.params.down)
    c:node("reader-1"):start()
    c:sleep("5s")
    c.net:isolate("reader-2", { for_ = "4s" })
    c:sleep("10s")
    for _, reader in ipairs(c:readers()) do reader:disk{ full = true } end
    local path = c:flush{ path = "db/" .. [[%s]] .. ".parquet" }[1]
    c:sleep("4s")
    c:node("writer-1"):remove(path)
  end }
""" % MARKUP

SVG = "[...document.querySelectorAll('[data-timeline] svg')].filter((svg) => svg.getBoundingClientRect().width > 0)"


class Page:
    """Reads a timeline as its user does: from the labels and shapes on the screen."""

    def __init__(self, browser: Chromium, path: Path, width: int, **options: bool) -> None:
        self.browser = browser
        browser.open(path, width, **options)
        browser.evaluate("document.querySelector('details:has([data-timeline]) summary')?.click()")
        browser.evaluate("document.querySelector('[data-timeline]').scrollIntoView()")
        self.y = browser.evaluate(f"{SVG}[0].getBoundingClientRect().top") + 100

    def ticks(self, figure: int = 0) -> dict[float, float]:
        """Returns the position of each visible label of the time axis, by its time in seconds."""
        labels = self.browser.evaluate(f"""[...{SVG}[{figure}].querySelectorAll('.ticks text, .zoomed-ticks text')]
            .map((text) => [text.textContent, text.getBoundingClientRect()]).filter(([, box]) => box.width > 0)
            .map(([text, box]) => [text, box.left + box.width / 2])""")
        return {float(text.removesuffix(" s")): x for text, x in labels}

    def staleness_axis(self, figure: int = 0) -> tuple[str, dict[float, float]]:
        """Returns the title of the first panel, and the position of each of its labels by value."""
        texts = self.browser.evaluate(f"""[...{SVG}[{figure}].querySelectorAll('text')]
            .map((text) => [text.textContent.trim(), text.getBoundingClientRect()]).filter(([, box]) => box.width > 0)
            .map(([text, box]) => [text, box.top + box.height / 2])""")
        title, top = next(text for text in texts if text[0].startswith("Staleness"))
        bottom = next(y for text, y in texts if text.startswith("Throughput"))
        return title, {float(text): y for text, y in texts if top < y < bottom and text.replace(".", "").isdigit()}

    def x_of(self, time_s: float) -> float:
        (first, left), *_, (last, right) = sorted(self.ticks().items())
        return left + (time_s - first) / (last - first) * (right - left)

    def tip(self) -> dict[str, str]:
        """Returns the rows of the tooltip by name, and its heading as "time"."""
        texts = self.browser.evaluate("""[...document.querySelector('.tip').children]
            .filter((part) => part.checkVisibility()).map((part) => part.textContent)""")
        return dict(zip(["time", *texts[1::2]], texts[::2]))

    def right_edge(self, colour: str) -> Any:
        """Returns where the first shape of a colour ends."""
        return self.browser.evaluate(
            f"{SVG}[0].querySelector('.data path[stroke=\"{colour}\"]').getBoundingClientRect().right")

    def mouse(self, kind: str, x: float, y: float = 0) -> None:
        self.browser.call("Input.dispatchMouseEvent", type=f"mouse{kind}", x=x, y=y or self.y, clickCount=1,
                          button="none" if kind == "Moved" else "left")

    def drag(self, from_s: float, to_s: float) -> None:
        left, right = self.x_of(from_s), self.x_of(to_s)
        for kind, x in ("Pressed", left), ("Moved", right), ("Released", right):
            self.mouse(kind, x)

    def click(self, label: str) -> None:
        x, y = self.browser.evaluate(f"""((box) => [box.x + 5, box.y + 5])([...document.querySelectorAll('button')]
            .find((button) => button.textContent === '{label}').getBoundingClientRect())""")
        self.mouse("Pressed", x, y)
        self.mouse("Released", x, y)

    def press(self, *keys: str) -> None:
        for key in keys:
            for kind in "keyDown", "keyUp":
                self.browser.call("Input.dispatchKeyEvent", type=kind, key=key, windowsVirtualKeyCode=9 * (key == "Tab"))

    def touch(self, *xs: float) -> None:
        for index, x in enumerate(xs):
            self.browser.call("Input.dispatchTouchEvent", type="touchMove" if index else "touchStart",
                              touchPoints=[{"x": x, "y": self.y}])
        self.browser.call("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])


def number(text: str) -> float:
    return float(text.split()[0])


def assert_near(value: float, wanted: float, margin: float) -> None:
    assert abs(value - wanted) <= margin, f"{value} is not {wanted}"


def test_mouse(page: Page, folder: Path) -> None:
    with open(folder / "staleness.csv", encoding="utf-8") as file:
        peak = max(csv.DictReader(file), key=lambda row: float(row["staleness_s"]))
    peak_s, stale_s = float(peak["time_s"]), float(peak["staleness_s"])
    with open(folder / "faults.csv", encoding="utf-8") as file:
        healed_s, *_, end_s = (float(row["to_s"]) for row in csv.DictReader(file))
    whole = page.ticks()
    assert not page.tip()
    page.mouse("Moved", page.x_of(11))
    tip = page.tip()
    assert_near(number(tip["time"]), 11, 0.1)
    assert_near(number(tip["reader-1"]), stale_s - (peak_s - 11), 0.2)
    assert tip["reader-1"].endswith("; down") and tip["leader"] == tip["primary"] == "writer-1", tip
    assert {"needed", "copied", "backlog"} <= set(tip) and "faults" not in tip, tip

    page.drag(18, 32)
    assert 18 <= min(page.ticks()) <= 20 and 30 <= max(page.ticks()) <= 32, page.ticks()
    page.mouse("Moved", page.x_of(healed_s - 1))
    assert page.tip()["faults"].startswith("isolate of reader-2"), page.tip()
    # Curves and lanes have moved with the labels. The peak of a curve is its highest point.
    peak_x = page.browser.evaluate(f"""((path) => {{
        const points = [...path.getAttribute('d').matchAll(/(-?[\\d.]+),([\\d.]+)/g)].sort((a, b) => a[2] - b[2]);
        return new DOMPoint(points[0][1], 0).matrixTransform(path.getScreenCTM()).x;
    }})([...{SVG}[0].querySelectorAll('.data [stroke-width="2.00"] path[stroke="#1f74e8"]')][0])""")
    assert_near(peak_x, page.x_of(peak_s), 2)
    assert_near(page.right_edge("#d9b100"), page.x_of(end_s), 3)
    first = min(page.ticks())
    page.click("Earlier")
    assert min(page.ticks()) < first
    page.click("Show all")
    assert page.ticks() == whole and not page.tip()

    page.mouse("Moved", page.x_of(end_s))
    assert MARKUP in page.tip()["lost files"], page.tip()
    assert page.browser.evaluate("document.images.length") == 0


def test_vertical_zoom(page: Page) -> None:
    whole = page.staleness_axis()
    page.drag(0.2, 5)
    levels = page.staleness_axis()[1]
    assert 2 <= max(levels) <= 4, levels
    top = page.browser.evaluate(
        f"""{SVG}[0].querySelector('.data [stroke-width="2.00"] path[stroke="#1f74e8"]').getBoundingClientRect().top""")
    assert_near(2 * (levels[0] - top) / (levels[0] - levels[2]), 4, 0.2)
    page.drag(0.5, 1.5)
    assert page.staleness_axis()[0] == "Staleness (ms)"
    page.click("Show all")
    assert page.staleness_axis() == whole


def test_keyboard(page: Page) -> None:
    whole = page.ticks()
    for _ in range(20):
        if not page.browser.evaluate("document.activeElement.matches('[data-timeline]')"):
            page.press("Tab")
    page.press(*["ArrowRight"] * 10)
    time_s = number(page.tip()["time"])
    assert 5 < time_s < 10 and page.tip()["reader-1"].endswith("; down"), page.tip()
    page.press("+", "+", "+")
    assert time_s - 3 < min(page.ticks()) < time_s < max(page.ticks()) < time_s + 3, page.ticks()
    page.press("0", "Escape")
    assert page.ticks() == whole and not page.tip()


def test_touch(page: Page) -> None:
    page.touch(page.x_of(11))
    assert_near(number(page.tip()["time"]), 11, 0.3)
    assert page.browser.evaluate("document.documentElement.scrollWidth") <= 390
    page.browser.call("Emulation.setDeviceMetricsOverride", width=390, height=700, deviceScaleFactor=1, mobile=False)
    page.browser.evaluate("scrollBy(0, -300)")
    page.y += 300
    page.touch(page.x_of(11))
    top, bottom = page.browser.evaluate(
        "((box) => [box.top, box.bottom])(document.querySelector('.tip').getBoundingClientRect())")
    assert page.staleness_axis()[1][0] < top and bottom <= 700.5, "the tooltip hides a chart, or is off the screen"
    page.touch(*(page.x_of(time_s) for time_s in (10, 14, 18, 22)))
    assert 10 <= min(page.ticks()) and max(page.ticks()) <= 22, page.ticks()


def test_without_scripts(page: Page) -> None:
    assert len(page.ticks()) > 4 and page.right_edge("#d9b100") > page.x_of(30)
    assert page.browser.evaluate("document.querySelectorAll('button, .tip, .controls').length") == 0


def test_comparison(page: Page) -> None:
    whole = page.ticks(0)
    assert page.ticks(1) == whole
    page.drag(5, 15)
    assert page.ticks(1) == page.ticks(0) != whole
    page.click("Later")
    page.click("Later")
    assert page.staleness_axis(0)[1].keys() == page.staleness_axis(1)[1].keys()


def main() -> int:
    program = find_program()
    if not program:
        print("skipped: no Chromium is installed")
        return 77
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name:
        scratch = Path(name)
        (scratch / "hover.lua").write_text(SCENARIO, encoding="utf-8")
        for command in ("run hover.lua --out run", "sweep hover.lua --seeds 1 --db old.db",
                        "sweep hover.lua --seeds 1 --set down=40s --db new.db",
                        "report new.db --against old.db --out both"):
            ended = subprocess.run([sys.argv[1], *command.split()], cwd=scratch, capture_output=True, check=False)
            assert ended.returncode <= 1, ended.stderr
        browser, run = Chromium(program, scratch / "profile"), scratch / "run" / "index.html"
        try:
            test_mouse(Page(browser, run, 1280), run.parent)
            test_vertical_zoom(Page(browser, run, 1280))
            test_keyboard(Page(browser, run, 1280))
            test_comparison(Page(browser, scratch / "both" / "index.html", 1280))
            test_touch(Page(browser, run, 390, has_touch=True))
            test_without_scripts(Page(browser, run, 1280, has_scripts=False))
            assert not browser.errors, browser.errors
            # The policy allows no other script.
            run.write_bytes(run.read_bytes().replace(b"</main>", b"<script>document.title = 'ran'</script></main>"))
            browser.open(run, 1280)
            assert browser.evaluate("document.title") != "ran"
        finally:
            browser.close()
    return 0


if __name__ == "__main__":
    sys.exit(main())
