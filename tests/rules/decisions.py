"""Checks the code positions that `replisim explain` shows.

- A macro that reports the calls of a helper (protocol/decision.h) may evaluate an argument several times, so no such
  argument may have an effect.
- Every kind of observation has words in sim/tools/search/explain/words.lua.
- Every function that sim/tools/search/explain names is defined in a file of protocol/ with that name.

usage: decisions.py SOURCES
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

# node_part_file_name may allocate, but only removals that are not reported use it.
PURE_CALLS = {
    "auth_failure_message",
    "node_file_stands_in_for",
    "node_part_file_name",
    "rp_buffer_view",
    "rp_view_make",
    "rp_view_text",
}


def split_arguments(text: str, start: int) -> list[str]:
    """Returns the arguments of the call whose first argument begins at `start`."""
    arguments, depth = [""], 0
    for token in re.finditer(r'"(?:[^"\\]|\\.)*"|.', text[start:], re.S):
        depth += (token[0] in "([{") - (token[0] in ")]}")
        if depth < 0:
            break
        if token[0] == "," and depth == 0:
            arguments.append("")
        elif not token[0].startswith('"'):
            arguments[-1] += token[0]
    return arguments


def find_effects(sources: dict[Path, str]) -> Iterator[str]:
    for home, home_text in sources.items():
        for macro in re.finditer(r"^#define ([a-z_]+)\((.*?)\)((?:.*\\\n)*.*)", home_text, re.M):
            name, parameters, body = macro.groups()
            uses = [len(re.findall(rf"(?<![.>\w]){word}\b", body)) for word in re.findall(r"\w+", parameters)]
            for path, text in sources.items() if home.suffix == ".h" else [(home, home_text)]:
                for call in re.finditer(rf"^ [^\n]*?(?<![.>\w]){name}\(", text, re.M):
                    for count, argument in zip(uses, split_arguments(text, call.end()), strict=False):
                        calls = set(re.findall(r"(\w+)\(", argument)) - PURE_CALLS
                        if "RP_DECIDE" in body and count > 1 and (calls or re.search(r"\+\+|--|[^=!<>]=[^=]", argument)):
                            yield f"{path}: the macro {name} evaluates {argument.strip()} more than once"


def find_gaps(root: Path, sources: dict[Path, str]) -> Iterator[str]:
    words = (root / "sim/tools/search/explain/words.lua").read_text()
    kinds = re.findall(r'X\(RP_SEE_\w+, "([a-z-]+)"', sources[root / "protocol/observe.h"])
    assert len(kinds) > 50
    for kind in kinds:
        if not re.search(rf'^  (?:{kind}|\["{kind}"\]) = {{', words, re.M):
            yield f"words.lua has no row for the observation {kind}"
    places = [(name, "manifest_apply.c") for name in re.findall(r'\[\d+\] = { "[^"]*", "(\w+)"', words)]
    for module in (root / "sim/tools/search/explain").glob("*.lua"):
        for text in re.findall(r'"([^"\n]*)"', module.read_text()):
            places += re.findall(r"(\w+) (\w+\.c)\b", text)
    assert len(places) > 100
    for function, file in places:
        definition = re.compile(rf"^\w[^\n;]*\b{function}\)?\([^;{{]*\)\n{{", re.M)
        if not any(path.name == file and definition.search(text) for path, text in sources.items()):
            yield f"sim/tools/search/explain names {function}, which {file} does not define"


def main() -> None:
    root = Path(sys.argv[1])
    sources = {path: path.read_text() for path in sorted((root / "protocol").rglob("*.[ch]"))}
    problems = [*find_effects(sources), *find_gaps(root, sources)]
    sys.exit("\n".join(problems) or None)


if __name__ == "__main__":
    main()
