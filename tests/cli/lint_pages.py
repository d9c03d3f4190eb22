"""Checks that the links of the README and of docs/ resolve, and that the README keeps to its word limit.

usage: python3 lint_pages.py ROOT README_WORDS

Prints one line for each problem, and exits with 1 if there is one.
"""
import re
import sys
from collections.abc import Iterator
from pathlib import Path


def prose(page: Path) -> str:
    """Returns the text of a page without its code blocks."""
    return re.sub(r"(?ms)^ *```.*?^ *```$", "", page.read_text(encoding="utf-8"))


def anchors(page: Path) -> set[str]:
    """Returns the anchors that GitHub gives to the headings of a page."""
    found: set[str] = set()
    for heading in re.findall(r"(?m)^#+ (.*)$", prose(page)):
        stem = re.sub(r"[^\w\- ]", "", re.sub(r"\]\(.*?\)", "", heading).lower()).replace(" ", "-")
        anchor, repeats = stem, 0
        while anchor in found:
            repeats += 1
            anchor = f"{stem}-{repeats}"
        found.add(anchor)
    return found


def broken_links(page: Path) -> Iterator[str]:
    for link in sorted(set(re.findall(r"\]\((?!https?:)([^) ]+)\)", re.sub(r"`[^`\n]*`", "", prose(page))))):
        path, _, anchor = link.partition("#")
        target = page.parent / path if path else page
        if not target.exists():
            yield f"{page.name}: {link}: no such file"
        elif anchor and anchor not in anchors(target):
            yield f"{page.name}: {link}: no such heading"


def main() -> int:
    root = Path(sys.argv[1])
    readme = root / "README.md"
    pages = [readme, *sorted(root.glob("docs/**/*.md"))]
    problems = [problem for page in pages for problem in broken_links(page)]
    count, limit = len(readme.read_text(encoding="utf-8").split()), int(sys.argv[2])
    if count > limit:
        problems.append(f"README.md: {count} words, limit {limit}")
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
