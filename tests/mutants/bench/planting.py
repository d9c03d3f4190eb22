"""Builds programs that have a defect, without touching the sources or their build.

The files that a patch changes are copied to a scratch folder. Then those commands of the build are repeated there that
depend on them: mostly one compilation and one link."""
import json
import os
import shlex
import shutil
import sys
import threading
from codecs import BOM_UTF8
from collections import defaultdict
from functools import cache, cached_property
from itertools import groupby
from pathlib import Path
from typing import Sequence

from defect import ROOT, Defect, Refusal
from process import call

PROGRAM = "sim/cli/replisim"


def must(command: list[str], folder: Path, failure: str) -> str:
    ended = call(command, folder)
    if ended.code != 0:
        raise Refusal(failure + ":\n" + "\n".join((ended.out + ended.err).splitlines()[-20:]))
    return ended.out


@cache
def split(command: str) -> tuple[str, ...]:
    return tuple(shlex.split(command))


class Build:
    """A preset's build of the unpatched sources. It is updated on first use."""

    def __init__(self, preset: str, targets: list[str], planted_flags: Sequence[str] = ()) -> None:
        """`planted_flags` are added to the commands that compile patched files."""
        self.preset = preset
        self.planted_flags = planted_flags
        self.folder = ROOT / "build" / preset
        self._targets = targets
        self._lock = threading.Lock()

    def make(self) -> Path:
        """Returns the unpatched program."""
        with self._lock:
            if self._targets:
                print(f"bringing build/{self.preset} up to date", file=sys.stderr, flush=True)
                failure = "the sources do not build without defects"
                if not (self.folder / "build.ninja").exists():
                    must(["cmake", "--preset", self.preset], ROOT, failure)
                must(["ninja", *self._targets], self.folder, failure)
                self._targets = []
        return self.folder / PROGRAM

    def _ask_ninja(self, tool: str) -> str:
        self.make()
        return must(["ninja", "-t", tool], self.folder, f"{self.folder} is not built")

    @cached_property
    def commands(self) -> dict[str, str]:
        """Maps each output file to the command that builds it."""
        return {row["output"]: row["command"] for row in json.loads(self._ask_ninja("compdb")) if row["command"]}

    @cached_property
    def archived(self) -> set[str]:
        """Returns the object files in the archives that the program is linked with."""
        archives = {word for word in split(self.commands[PROGRAM]) if word in self.commands and word.endswith(".a")}
        return {word for archive in archives for word in split(self.commands[archive]) if word.endswith(".o")}

    @cached_property
    def objects(self) -> dict[str, set[str]]:
        """Maps each source, header or embedded Lua module to the object files that depend on it."""
        found = defaultdict(set)
        bytecode = self.folder / "sim" / "bytecode"
        made = ""
        for line in self._ask_ninja("deps").splitlines():
            if not line.startswith(" "):
                made = line.partition(": #deps")[0]
            elif not line.startswith("    /usr/include/"):
                source = Path(os.path.normpath(self.folder / line.strip()))
                if source.is_relative_to(bytecode):
                    source = ROOT / source.relative_to(bytecode)
                found[str(source)].add(made)
        return dict(found)


class Planted:
    """One defect in one build."""

    def __init__(self, defect: Defect, build: Build, scratch: Path) -> None:
        self._defect = defect
        self._build = build
        self._scratch = scratch
        self._sources = scratch / "sources"
        # Maps command arguments to their replacements: patched sources now, and each output once it is built.
        self._instead = {str(ROOT / file): str(self._sources / file) for file in defect.files}
        self._stale = {made for source in self._instead for made in build.objects.get(source, ())}
        self._seen: set[str] = set()
        apply(defect, self._sources)

    def made(self, output: str) -> Path:
        """Returns this output built with the defect, or the unpatched one if the defect does not affect it."""
        if output not in self._seen:
            self._seen.add(output)
            self._make(output)
        return self._build.folder / self._instead.get(output, output)

    def has_defect(self, output: str) -> bool:
        return self.made(output) != self._build.folder / output

    def program(self) -> Path:
        if not self.has_defect(PROGRAM):
            raise Refusal(f"{self._defect.patch}: changes nothing that goes into the program")
        return self.made(PROGRAM)

    def _make(self, output: str) -> None:
        is_object = output.endswith(".o")
        if is_object and output not in self._stale:
            return
        words = list(split(self._build.commands[output]))
        if is_object:
            words = self._for_patched_sources(words, output)
        elif output == PROGRAM:
            # The linker takes no archive member whose symbols are already defined, so the archives need no rebuild.
            # A unit test needs it: a patched object could clash there with the test's own definitions.
            at = words.index("-o")
            words[at:at] = sorted(self._stale & self._build.archived)
            if not [word for word in words if word in self._stale and self.has_defect(word)]:
                return
        elif not [word for word in words if word != output and word in self._build.commands and self.has_defect(word)]:
            return
        target = self._scratch / output
        target.parent.mkdir(parents=True, exist_ok=True)
        self._instead[output] = str(target)
        for is_joint, part in groupby((self._instead.get(word, word) for word in words), lambda word: word == "&&"):
            command = list(part)
            if not is_joint and command != [":"]:
                must(command, self._build.folder, f"{self._defect.patch} does not build")

    def _for_patched_sources(self, words: list[str], output: str) -> list[str]:
        """Patched headers and Lua modules shadow the originals, and a defect may leave something unused."""
        self._instead[output + ".d"] = str(self._scratch / "unused.d")
        at = next(at for at, word in enumerate(words) if word.startswith("-I"))
        # ccache does not notice a header that newly shadows another.
        return ["env", "CCACHE_DISABLE=1", *words[:at], f"-I{self._sources}", f"--embed-dir={self._sources}",
                *words[at:], "-w", f"-ffile-prefix-map={self._sources}=.", *self._build.planted_flags]


def apply(defect: Defect, sources: Path) -> None:
    """Copies the files that the patch changes to `sources`, and changes them there."""
    for file in defect.files:
        (sources / file).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(ROOT / file, sources / file)
    patch = sources / "defect.patch"
    patch.write_bytes(defect.patch.read_bytes().removeprefix(BOM_UTF8).replace(b"\r\n", b"\n"))
    # Whether the scratch folder lies in a repository must make no difference.
    outside = {"GIT_DIR": "/dev/null/none"}
    ended = call(["git", "apply", patch], sources, outside)
    if ended.code != 0 and call(["git", "apply", "--reverse", "--check", patch], sources, outside).code == 0:
        raise Refusal(f"{defect.patch}: the change is still in the sources; take it back with `git apply -R`")
    if ended.code != 0:
        raise Refusal(f"{defect.patch} does not apply to the sources:\n{ended.err.strip()}")
