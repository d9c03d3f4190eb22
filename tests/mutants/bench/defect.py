"""A planted defect: a patch and the fields of its header."""
import difflib
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

FOLDER = Path(__file__).resolve().parents[1]
ROOT = FOLDER.parents[1]
QUICK_KINDS = ("scenario", "unit", "sanitized", "sweep", "conform", "listen", "fuzz")
CLAIM_KINDS = (*QUICK_KINDS, "only", "live")


class Refusal(Exception):
    """The command, a patch or the build is wrong. The text is for the user."""


@dataclass(frozen=True)
class Defect:
    name: str
    patch: Path
    about: str
    difficulty: Optional[int]
    claims: tuple[tuple[str, tuple[str, ...]], ...]  # from "found by": a kind, and names
    files: tuple[str, ...]  # the patched files, relative to the root


def every_name() -> list[str]:
    return sorted(path.stem for path in FOLDER.glob("*.patch"))


def read_defect(word: str) -> Defect:
    """`word` is the name of one of our patches, or the path of any other."""
    is_path = "/" in word or "." in word
    patch = Path(word).resolve() if is_path else FOLDER / f"{word}.patch"
    if not patch.is_file():
        near = difflib.get_close_matches(patch.stem, every_name(), 1, 0.85)
        hint = f"; did you mean {near[0]}?" if near else "" if is_path else "; --list shows all"
        raise Refusal(f"{word}: there is no such {'file' if is_path else 'patch'}{hint}")
    text = patch.read_text(encoding="utf-8-sig", errors="replace")
    about, difficulty, claims = "", None, []
    for number, line in enumerate(text.splitlines(), 1):
        if line.startswith("--- "):
            break
        key, _, value = line.partition(": ")
        words = value.split()
        if key == "defect":
            about = value
        elif key == "difficulty":
            if words not in (["1"], ["2"], ["3"], ["4"]):
                raise Refusal(f"{patch}:{number}: the difficulty is not 1, 2, 3 or 4")
            difficulty = int(value)
        elif key == "found by":
            if len(words) < 2 or words[0] not in CLAIM_KINDS:
                raise Refusal(f"{patch}:{number}: expected one of {', '.join(CLAIM_KINDS)}, then names")
            claims.append((words[0], tuple(words[1:])))
    files = tuple(dict.fromkeys(re.findall(r"^\+\+\+ b/(\S+)", text, re.MULTILINE)))
    if not files:
        raise Refusal(f"{patch}: changes no file; make it with `git diff` at the root of the sources")
    for file in files:
        if Path(file).is_absolute() or ".." in Path(file).parts or not (ROOT / file).is_file():
            raise Refusal(f"{patch}: {file} is no file of the sources")
    return Defect(patch.stem, patch, about, difficulty, tuple(claims), files)
