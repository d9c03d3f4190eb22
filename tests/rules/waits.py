"""Checks that no regression scenario ignores the result of `c:wait_event`.

The call returns nil on a time-out. A scenario that ignores this still passes when it no longer reaches the state that it
was written for. The call must therefore be part of an expression, or be assigned to a variable that a later check or
condition mentions. The rule reads lines of text, so it cannot tell whether that check is the right one.

usage: waits.py SOURCES
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

COMMENT_OR_STRING = re.compile(r'--.*|"(?:[^"\\\n]|\\.)*"')
ASSIGNMENT = re.compile(r"(\w+(?:, *\w+)*) *=\s*(?:select\(2, *)?\Z")
OPEN_EXPRESSION = re.compile(r"(?:[(,=]|\b(?:not|and|or|if|elseif|while|until|return))\s*\Z")
CONDITION = r"\b(?:c:check\(|assert\(|if |elseif |while |until )"

# These examples show that the rule rejects what it should, and nothing else.
REJECTED = [
    'c:sleep(1)\nc:wait_event("ready")',
    'c:sleep(1) -- Continue if\nc:wait_event("ready")',
    'c:go(function() other:wait_event("ready") node:kill() end)',
    'if is_late then c:wait_event("ready") end',
    'local _, path = c:wait_event("file-stored")\nc:check(_ == nil)\nc:flush{ path = path }',
    'local path = select(2, c:wait_event("file-stored"))\nc:check(is_late, "the path is late")',
]
ACCEPTED = [
    'c:check(c:wait_event("ready"), "the node is not ready")',
    'c:check(not c:wait_event("unready"), "the node is unready")',
    'if c:wait_event("ready") then count = count + 1 end',
    'local _, path = c:wait_event("file-stored")\nc:check(path, "no file is stored")',
    '-- c:wait_event("ready") returns nil.',
]


def find_ignored_waits(text: str) -> Iterator[int]:
    """Yields the line number of each call whose result is ignored."""
    code = COMMENT_OR_STRING.sub("", text)
    for call in re.finditer(r"[\w.]+:wait_event\b", code):
        before, after = code[: call.start()], code[call.end() :]
        if assignment := ASSIGNMENT.search(before):
            names = set(re.findall(r"\w+", assignment[1])) - {"_"}
            is_used = any(re.search(rf"{CONDITION}.*\b{name}\b", after) for name in names)
        else:
            is_used = OPEN_EXPRESSION.search(before) is not None
        if not is_used:
            yield before.count("\n") + 1


def main() -> None:
    for example in REJECTED + ACCEPTED:
        assert any(find_ignored_waits(example)) == (example in REJECTED), example
    paths = sorted(Path(sys.argv[1], "tests/regressions").glob("*.lua"))
    assert paths, "there are no regression scenarios"
    problems = [
        f"{path}:{line}: the result of c:wait_event is ignored; pass it to c:check"
        for path in paths
        for line in find_ignored_waits(path.read_text())
    ]
    sys.exit("\n".join(problems) or None)


if __name__ == "__main__":
    main()
