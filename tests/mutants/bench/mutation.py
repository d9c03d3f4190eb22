"""Draws mechanical mutants of the core of `current`, and writes one patch that contains them all.

In the patched program, the variable REPLISIM_MUTANTS lists the numbers of the mutants that are switched on. If
REPLISIM_MUTANT_LOG names a file, each process appends "PID NUMBER" when it first reaches the place of a mutant."""
import difflib
import random
import re
from dataclasses import dataclass
from typing import Iterator, Optional

from defect import ROOT, Refusal

PARTS = ("replication/*.c", "node/transfer/*.c", "manifest/manifest_apply.c", "registration/*.c")
OPERATORS = ("delete", "negate", "logic", "off-by-one")
COUNT_MAX = 1000

# Comments and directives match without a group.
TOKEN = re.compile(r"""/\*.*?\*/|//[^\n]*|^[ \t]*\#(?:\\\n|[^\n])*|("(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\w+|"""
                   r"->|\+\+|--|&&|\|\||<<=?|>>=?|[-+*/%&|^<>=!]=|\S)", re.S | re.M)
CALL_OR_ASSIGNMENT = re.compile(r"\(void\)\w+\(|\*?\w+(\(|->|\.|\[| [-+|&]?= )")
OPENING, CLOSING = {"(", "[", "{"}, {")", "]", "}"}
BOUNDARY = {"=", "+=", "-=", "*=", "/=", "%=", "|=", "&=", "^=", "<<=", ">>=", ",", ";", "?", ":", "return"}
OPERAND_BOUNDARY = BOUNDARY | {"&&", "||", "==", "!="}
KEYWORDS = {"if", "else", "for", "while", "do", "switch", "case", "default", "return", "break", "continue", "goto"}
LEFT_ALONE = {"RP_ASSERT", "static_assert", "static", "constexpr", "case"}
OPPOSITE = {"&&": "||", "||": "&&"}
IS_ON = "@@"  # stands for the switch in a replacement

DECLARATION = "bool rp_mutant(int number);\n"
SWITCH = f"""
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
static bool mutant_is_on[{COUNT_MAX + 1}], mutant_is_logged[{COUNT_MAX + 1}];
static const char *mutant_log;
[[gnu::constructor]] static void read_mutants(void)
{{
    for (char *rest = getenv("REPLISIM_MUTANTS"); rest != NULL && *rest != 0;) {{
        mutant_is_on[strtol(rest, &rest, 10)] = true;
    }}
    mutant_log = getenv("REPLISIM_MUTANT_LOG");
}}
bool rp_mutant(int number)
{{
    FILE *file = mutant_log != NULL && !mutant_is_logged[number] ? fopen(mutant_log, "a") : NULL;
    if (file != NULL) {{
        mutant_is_logged[number] = true;
        fprintf(file, "%d %d\\n", getpid(), number);
        fclose(file);
    }}
    return mutant_is_on[number];
}}
"""


@dataclass(frozen=True)
class Site:
    operator: str
    file: str
    line: int
    begin: int  # with `end`, the replaced characters of the file
    end: int
    replacement: str


class Source:
    """The tokens of a C file, with matched brackets."""

    def __init__(self, file: str) -> None:
        self.file = file
        self.text = (ROOT / file).read_text()
        self._tokens = [match for match in TOKEN.finditer(self.text) if match[1]]
        self._words = [match[1] for match in self._tokens]
        self._partner: dict[int, int] = {}
        self._enclosing: list[tuple[int, ...]] = []
        stack: list[int] = []
        for at, word in enumerate(self._words):
            if word in CLOSING:
                self._partner[at] = stack.pop()
                self._partner[self._partner[at]] = at
            self._enclosing.append(tuple(stack))
            if word in OPENING:
                stack.append(at)

    def sites(self) -> Iterator[Site]:
        words, skip_to = self._words, 0
        for at, word in enumerate(words):
            outer = self._enclosing[at][:1]
            is_in_function = outer and words[outer[0]] == "{" and words[outer[0] - 1] == ")"
            if not is_in_function or at < skip_to:
                continue
            if word in LEFT_ALONE or word == "enum" and "{" in words[at + 1:at + 3]:
                skip_to = self._extend(at, 1, {";", ":"} if word == "case" else {";"}) + 1
            elif site := self._site_at(at):
                yield site

    def _extend(self, at: int, step: int, stops: set[str]) -> int:
        """Returns the last token in this direction before a stop or the enclosing bracket."""
        while self._words[at + step] not in stops | (CLOSING if step > 0 else OPENING):
            at = self._partner.get(at + step, at + step)
        return at

    def _between(self, first: int, last: int) -> str:
        return self.text[self._tokens[first].start():self._tokens[last].end()]

    def _begins_statement(self, at: int) -> bool:
        place = self._tokens[at].start()
        begins_line = self.text[self.text.rfind("\n", 0, place) + 1:place].isspace()
        is_in_block = self._words[self._enclosing[at][-1]] == "{" and self._words[at - 1] in (";", "{", "}", ":")
        return (begins_line and is_in_block and self._words[at] not in KEYWORDS
                and CALL_OR_ASSIGNMENT.match(self.text, place) is not None)

    def _site_at(self, at: int) -> Optional[Site]:
        def site(operator: str, first: int, last: int, replacement: str) -> Site:
            line = self.text.count("\n", 0, self._tokens[at].start()) + 1
            return Site(operator, self.file, line, self._tokens[first].start(), self._tokens[last].end(), replacement)

        word = self._words[at]
        if word == "if":
            first, last = at + 1, self._partner[at + 1]
            return site("negate", first, last, f"({IS_ON} == !{self._between(first, last)})")
        if word in OPPOSITE:
            first, last = self._extend(at, -1, BOUNDARY), self._extend(at, 1, BOUNDARY)
            changed = f"{self._between(first, at - 1)} {OPPOSITE[word]} {self._between(at + 1, last)}"
            return site("logic", first, last, f"({IS_ON} ? ({changed}) : ({self._between(first, last)}))")
        if word in ("<", "<=", ">", ">="):  # The place counts as reached only if the sides are equal.
            first, last = self._extend(at, -1, OPERAND_BOUNDARY), self._extend(at, 1, OPERAND_BOUNDARY)
            return site("off-by-one", first, last,
                        f"__extension__({{ auto l_ = ({self._between(first, at - 1)}) + 0; "
                        f"auto r_ = ({self._between(at + 1, last)}) + 0; (l_ {word} r_) != (l_ == r_ && {IS_ON}); }})")
        if word == "1" and self._words[at - 1] in ("+", "-"):
            return site("off-by-one", at, at, f"(1 - {IS_ON})")
        if self._begins_statement(at):
            last = self._extend(self._partner.get(at, at), 1, {";"}) + 1
            if self._words[last] == ";":
                return site("delete", at, last, f"if (!{IS_ON}) {{ {self._between(at, last)} }}")
        return None


def draw(seed: int, count: int) -> dict[int, Site]:
    """Returns the mutants by their numbers. The operators take turns, and a larger draw begins with the same mutants."""
    files = [str(path.relative_to(ROOT)) for part in PARTS for path in sorted((ROOT / "protocol").glob(part))]
    sites = [site for file in files for site in Source(file).sites()]
    rng = random.Random(seed)
    pools = [[site for site in sites if site.operator == operator] for operator in OPERATORS]
    for pool in pools:
        rng.shuffle(pool)
    mutants: dict[int, Site] = {}
    while len(mutants) < count:
        pool = pools[len(mutants) % len(pools)]
        if not pool or count > COUNT_MAX:
            raise Refusal(f"the sources have no room for {count} mutants")
        site = pool.pop()
        if not any(site.file == other.file and site.begin < other.end and other.begin < site.end
                   for other in mutants.values()):
            mutants[len(mutants) + 1] = site
    return mutants


def make_patch(mutants: dict[int, Site]) -> str:
    files = sorted({site.file for site in mutants.values()})
    lines: list[str] = []
    for file in files:
        text = original = (ROOT / file).read_text()
        for number, site in sorted(mutants.items(), key=lambda pair: -pair[1].begin):
            if site.file == file:
                text = text[:site.begin] + site.replacement.replace(IS_ON, f"rp_mutant({number})") + text[site.end:]
        text = DECLARATION + text + (SWITCH if file == files[0] else "")
        lines += difflib.unified_diff(original.splitlines(True), text.splitlines(True), f"a/{file}", f"b/{file}")
    return "".join(lines)
