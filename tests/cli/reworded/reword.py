"""Replaces the words of every message of sim/ and reports/ in a built program.

usage: reword.py SOURCES    lists each string literal that has a word, with its new text or the reason for keeping it

A program that was built without a Lua compiler contains its Lua modules as source and its C literals as strings, so a
text of the same length can replace a message in place.

Each literal gets its own random letters, so a pattern no longer matches the message that it was written for.
Format specifiers, escapes, placeholders, options, identifiers and words in capitals are kept.

A literal is a message if it has a word next to a space, unless `reason_to_keep` says otherwise. In generated Lua, the
same rule applies to the literals of the generated code. The linker merges equal C literals, so they get the same text.
Words of one letter other than "a", and literals without a space such as "never", are not changed.
"""
import random
import re
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator, Optional

# Each row is a path prefix, and a pattern for its literals that look like messages but are not.
EXCEPTIONS = [
    ("", "^(data lost|wrong results|protocol hygiene)$"),  # the values of `rank`
    ("reports/run/legacy.c", ""),  # the messages of older versions
    ("sim/cli/common/ownership.c", "checksum"),  # the mark in the first line of an imported scenario
    ("sim/cluster/", "^the secret of the simulated cluster$"),  # the default value of shared_secret
    ("sim/tools/import/incident/read.lua",  # the texts of Kubernetes events
     r"\(\[|restart|probe$|^pulling image|^resource:|Ready$|Starting$"),
    ("sim/tools/import/workload/setup.lua", "^(eval|sed|source|node|if|case) $"),  # shell commands
    ("sim/tools/import/workload/checks.lua", "^exec $"),
    ("sim/tools/import/fields/classes.lua", r"[^.]$"),  # lists of fields; the sentences end with a full stop
    ("sim/tools/import/fields/containers.lua", "^busybox "), ("sim/tools/import/fields/rules.lua", "^false "),  # sets of words
    ("sim/tools/import/workload/shell.lua", ""),  # shell syntax
    ("sim/tools/import/workload/container.lua", "^Secret $"),  # a kind of Kubernetes object
    ("sim/tools/check/delivery/kustomize.lua", ""),  # a shell script
    ("sim/tools/import/read/yaml.c", " (TRUE|FALSE)$"), ("sim/tools/check/model/patch.lua", " yes no "),  # YAML keywords
    ("sim/tools/search/explain/words.lua", ""),  # templates, functions of protocol/, and sets of topics
    ("sim/tools/search/explain/expected.lua", r"\.c$|^[a-z -]+$"), ("sim/tools/search/explain/focus.lua", "^files start "),
    ("sim/tools/search/shrink/lua_tree.lua", ""),  # Lua operators
    ("sim/tools/search/sweep/db_", r"^(stretch|server), |\+ \?"),  # parts of SQL statements
    ("reports/lag/plots.lua", ""), ("reports/run/plots.lua", ""), ("reports/run/gnuplot.lua", ""),  # gnuplot commands
    ("sim/cli/common/ownership.c", r"\*"),  # patterns for the content of files
    ("reports/run/timeline_plot.lua", "EOD| = %"),
]

LUA_TOKEN = re.compile(
    r"""--\[(=*)\[.*?\]\1\]|--[^\n]*|"(?P<double>(?:\\.|[^"\\])*)"|'(?P<single>(?:\\.|[^'\\])*)'"""
    r"""|\[(?P<level>=*)\[(?P<long>.*?)\](?P=level)\]""", re.S)
C_TOKEN = re.compile(r"""/\*.*?\*/|'(?:\\.|[^'\\])*'|(?P<pieces>(?:"(?:\\.|[^"\\])*"[\s\\]*)+)""", re.S)
C_PIECE = re.compile(r'"((?:\\.|[^"\\])*)"')
# The last alternative is a word. The others consume what must stay.
WORD = re.compile(
    r"""\\.|%-%-(?:\w|%-)+|%[-+#\d.*]*(?:ll|[lzh])?[a-zA-Z%]|\[[^\] ]*\]|<[a-z/][^<>]*>|`[^`]*`|\$\w+|--[\w-]+"""
    r"""|\w+(?:[-.:/]\w+)+|\w+[=({]|(?P<word>(?:[A-Za-z][a-z]+|a)\b)|\w+""", re.S)
FORMATS = {
    "SQL": re.compile(r"\b(SELECT|INSERT|CREATE|ALTER|PRAGMA|ATTACH|DETACH|FROM|WHERE|JOIN|ORDER|AS|PRIMARY|NULL"
                      r"|CASE)\b"),
    "command": re.compile(r"^(replisim|kubectl|sh) ($|[a-z0-9-]+ ($|[-%]))"),
    "json_pack": re.compile(r"^[{\[][][{} :,?*%#!+sSiIbfFoOn]*$"),
}
LUA_KEYWORDS = set("and break do else elseif end false for function goto if in local nil not or repeat return then "
                   "true until while".split())
ENGLISH = set("a an and are as at be by for from has in is it its no not of on or out the to was were with".split())
LETTERS = "abcdefghijklmnopqrstuvwxyz"
LONG_LIST_ITEMS = 4
PART_LENGTH_MIN = 12


@dataclass
class Literal:
    path: str
    offset: int
    text: str
    touches_macro: bool = False  # In C, the string may then be longer than this literal.


def lua_literals(path: str, source: str, offset: int = 0) -> Iterator[Literal]:
    for token in LUA_TOKEN.finditer(source):
        if token.lastgroup:
            yield Literal(path, offset + token.start(token.lastgroup), token[token.lastgroup])


def c_literals(path: str, source: str) -> Iterator[Literal]:
    for token in C_TOKEN.finditer(source):
        if token["pieces"]:
            text = "".join(C_PIECE.findall(token["pieces"]))
            around = source[token.start() - 2:token.start()].strip() + source[token.end():token.end() + 1]
            yield Literal(path, token.start(), text.encode("latin-1").decode("unicode_escape"),
                          touches_macro=bool(re.search("[A-Z0-9]", around)))


def read_sources(root: Path, folders: list[str], pattern: str) -> dict[str, str]:
    """Returns the files by path. Latin-1 keeps one character for each byte."""
    paths = sorted(path for folder in folders for path in (root / folder).rglob(pattern))
    return {str(path.relative_to(root)): path.read_bytes().decode("latin-1") for path in paths}


def find_words(text: str) -> list[re.Match[str]]:
    return [token for token in WORD.finditer(text) if token["word"]]


def is_lua_code(text: str) -> bool:
    """Prose has two names in a row, which Lua code does not have outside its strings and comments."""
    code = LUA_TOKEN.sub('""', text.replace("\\n", "\n").replace("\\z", ""))
    pairs = re.findall(r"(?<![%$\w])([A-Za-z]\w*) (?=([A-Za-z]\w*))", code)
    has_prose = any(left not in LUA_KEYWORDS and right not in LUA_KEYWORDS for left, right in pairs)
    return not has_prose and bool(re.search(r" =( |$)|\w%?[({]|\bend%?\)|^\s*(local|return|end)\b", code))


class Rewording:
    def __init__(self, root: Path) -> None:
        self.modules = read_sources(root, ["sim", "reports"], "*.lua")
        c_files = read_sources(root, ["sim", "reports"], "*.[ch]")
        self.lua = [literal for path, source in self.modules.items() for literal in lua_literals(path, source)]
        self.c = [literal for path, source in c_files.items() for literal in c_literals(path, source)]
        self.protocol = {literal.text for path, source in read_sources(root, ["protocol", "fault"], "*.[ch]").items()
                         for literal in c_literals(path, source)}
        self.names = {literal.text for literal in self.lua + self.c}
        for source in self.modules.values():
            self.names.update(re.findall(r"(?<=\w\.)[a-z]+\b|\b[a-z]+(?= = )", source))
        self.names -= ENGLISH

    def is_list_of_names(self, text: str) -> bool:
        """A list has no punctuation. Its items are identifiers, or words that are names elsewhere in the sources."""
        items = text.replace("\\z", "").split()
        if len(items) < 2 or not all(re.fullmatch(r"[\w/][\w./-]*(?<!\.)\??", item) for item in items):
            return False
        unknown = [item for item in items if re.fullmatch(r"[A-Z]?[a-z]+", item) and item not in self.names]
        if len(items) < LONG_LIST_ITEMS:
            return not unknown and text == text.strip(" ")
        return LUA_KEYWORDS.issuperset(items) or sum(item.lower() in ENGLISH for item in items) < len(items) / 7 \
            and (len(unknown) < len(items) / 4 or bool(re.search("[a-z][A-Z_]", text)))

    def reason_to_keep(self, literal: Literal) -> Optional[str]:
        text = literal.text
        if not any(" " in text[max(0, word.start() - 1):word.end() + 1] for word in find_words(text)):
            return "no words"
        if any(literal.path.startswith(path) and re.search(pattern, text) for path, pattern in EXCEPTIONS):
            return "exception"
        if text in self.protocol:
            return "protocol"
        for name, pattern in FORMATS.items():
            if pattern.search(text):
                return name
        if is_lua_code(text):
            return "Lua"
        return "names" if self.is_list_of_names(text) else None

    def reword(self, literal: Literal) -> str:
        """Returns a text of the same length, which is the old one if the literal has no message."""
        reason, characters = self.reason_to_keep(literal), list(literal.text)
        if reason == "Lua":
            for inner in lua_literals(literal.path, literal.text):
                placed = Literal(literal.path, literal.offset + inner.offset, inner.text)
                characters[inner.offset:inner.offset + len(inner.text)] = self.reword(placed)
        elif reason is None:
            generator = random.Random(f"{literal.path}:{literal.offset}")
            for word in find_words(literal.text):
                for index in range(*word.span()):
                    letter = generator.choice(LETTERS.replace(characters[index].lower(), ""))
                    characters[index] = letter.upper() if characters[index].isupper() else letter
            return "".join(characters).replace("; ", ", ")
        return "".join(characters)

    def apply(self, program: bytearray) -> tuple[int, int]:
        """Rewords the program, and returns the numbers of changed literals in Lua and in C."""
        starts, without_lua = {}, bytearray(program)
        for path, source in self.modules.items():
            starts[path] = program.find(source.encode("latin-1"))
            if starts[path] < 0:
                sys.exit(f"the program was not built from this version of {path}")
            without_lua[starts[path]:starts[path] + len(source)] = bytes(len(source))
        return self.patch_lua(program, starts), self.patch_c(program, without_lua.decode("latin-1"))

    def patch_lua(self, program: bytearray, starts: dict[str, int]) -> int:
        count = 0
        for literal in self.lua:
            text, start = self.reword(literal), starts[literal.path] + literal.offset
            program[start:start + len(text)] = text.encode("latin-1")
            count += text != literal.text
        return count

    def patch_c(self, program: bytearray, without_lua: str) -> int:
        exact = {literal.text: literal for literal in self.c}
        parts = [literal for literal in self.c if literal.touches_macro and len(literal.text) >= PART_LENGTH_MIN]
        # GNU ld stores a string inside a longer one that ends with it. mold does not.
        shares_tails = b"mold " not in program
        count = 0
        for string in re.finditer(r"(?<![\t\n -~\x80-\xff])([\t\n -~\x80-\xff]{3,})\0", without_lua):
            old, start = string[1], string.start()
            owner = exact.get(old)
            if owner is None and " " in old and len(old) >= PART_LENGTH_MIN:
                owner = next((part for part in parts if part.text in old), None)
            if owner is None:
                continue
            text = self.reword(Literal(owner.path, start, old))
            if shares_tails and text != old:
                text = text[:self.shared_tail_start(old)]
            program[start:start + len(text)] = text.encode("latin-1")
            count += not old.startswith(text)
        return count

    def shared_tail_start(self, text: str) -> int:
        """Returns the offset of the longest ending that may be another string, and not a message."""
        last_word = text.rfind(" ") + 1
        for offset in range(1, last_word):
            tail = text[offset:]
            if tail in self.protocol or tail in self.names and self.reason_to_keep(Literal("", 0, tail)):
                return offset
        return last_word


def main() -> None:
    rewording = Rewording(Path(sys.argv[1]))
    for literal in rewording.lua + rewording.c:
        reason = rewording.reason_to_keep(literal)
        if reason != "no words":
            print(literal.path, reason or "message", repr(literal.text), repr(rewording.reword(literal)), sep="\t")


if __name__ == "__main__":
    main()
