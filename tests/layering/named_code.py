"""Checks that the paths and C functions which the given pages name in backquotes exist.

- A path contains a slash or ends in the extension of a source file, and is relative to ROOT.
- A function is written `name()`. It must be defined in the file that is named last before it, in the same paragraph,
  list item or table row.
- Each page must name at least one path and one function.
- TOUR may have nothing else in backquotes than `current` and the keys of docs/reference/config.md, so that a function without
  parentheses does not escape the check.

usage: named_code.py ROOT TOUR [PAGE...]

Prints one line for each problem, and exits with 1 if there is one.
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

BLOCK_START = re.compile(r"\n(?=\n| *(?:[-|#]|\d+\. ))")
FUNCTION = re.compile(r"(\w+)\(\)")
PATH = re.compile(r"[\w.-]+/[\w./-]*|[\w-]+\.(?:c|h|lua|md|py|sh|txt)\b")


def defines(source: Path, function: str) -> bool:
    """Returns true if the file has the function's body. A declaration, a call or a comment is not enough."""
    # The name is in parentheses if a macro has the same name (protocol/decision.h).
    definition = rf"^(?:\w[^\n;]*)?\b{function}\)?\([^;{{]*\)\n{{"
    return source.is_file() and re.search(definition, source.read_text(encoding="utf-8"), re.M) is not None


def find_problems(root: Path, page: str, other_names: set[str] | None) -> Iterator[str]:
    """Yields the problems of a page. If `other_names` is None, any other text in backquotes is allowed."""
    path_count = function_count = 0
    for block in BLOCK_START.split((root / page).read_text(encoding="utf-8")):
        last_path = None
        for quoted in re.findall(r"`([^`]+)`", block):
            if function := FUNCTION.fullmatch(quoted):
                function_count += 1
                if last_path is None:
                    yield f"no file is named before {quoted}"
                elif not defines(root / last_path, function[1]):
                    yield f"{last_path} does not define {quoted}"
            elif paths := PATH.findall(quoted):
                path_count += len(paths)
                last_path = paths[-1]
                yield from (f"{path} does not exist" for path in paths if not (root / path).exists())
            elif other_names is not None and quoted not in other_names:
                yield f"{quoted} is not a path, a function with parentheses or a configuration key"
    if path_count == 0:
        yield "names no path"
    if function_count == 0:
        yield "names no function"


def main() -> int:
    root, tour, pages = Path(sys.argv[1]), sys.argv[2], sys.argv[2:]
    keys = re.findall(r"^### (\S+)$", (root / "docs/reference/config.md").read_text(encoding="utf-8"), re.M)
    problems = [
        f"{page}: {problem}"
        for page in pages
        for problem in find_problems(root, page, {"current", *keys} if page == tour else None)
    ]
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
