"""The command line of run.sh."""
import argparse
import os
from pathlib import Path

from defect import CLAIM_KINDS, QUICK_KINDS, ROOT

HELP = """usage: sh tests/mutants/run.sh [OPTION...] [ID | FILE.patch]...

Plants bugs, one at a time, and looks whether the tests notice them:

  sh tests/mutants/run.sh hmac-replay-accepted

ID names a patch in tests/mutants; without any, all that have a difficulty are taken. A
bug of your own is a file that `git diff` wrote; take the change back before you try it.
Unit tests, the scenario library, random faults and the library under sanitizers run in the order
of their cost until one fails. The same command goes on where it was interrupted.

  --no-unit      leaves the unit tests out
  --all          goes on to the end of the first round, and lists all that notice the bug
  --budget S     gives up after S seconds of processor time for a bug; default 600
  --jobs N       tries N bugs at a time; default: one for each processor
  --fresh        does not use the results of earlier calls
  --out DIR      for results, and the table and survival curve of the last call; default
                 build/mutants
  --no-build     takes build/check as it is

instead:
  --scenario S   searches with this scenario alone, from seed 1 on, within --budget. S is a file,
                 or a name such as nemesis/everything
  --list         lists the patches
  --named[=KIND] runs only what each patch names under "found by", all of which must notice it;
                 without IDs all patches. KIND: scenario, unit, sanitized, sweep, conform, listen, fuzz;
                 or only and live, which take a minute for each patch and run only when asked for.
                 Separate several kinds with commas
  --build        prints the path of a program with the bug, to run by hand
  --sanitize     with --build: a program with sanitizers
  --canary       tries one bug that is known to be found within a minute, chosen by the hash
                 of the sources
  --record       searches with unit tests last, and writes the results into tests/mutants/score.tsv

exit codes: 0 each bug was found; 1 one was not; 2 the command or a patch is wrong;
130 interrupted

docs/internals/testing.md describes the header of a patch.
"""


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"'{text}' is not a whole number above 0")
    return int(text)


def kinds(text: str) -> list[str]:
    for word in text.split(","):
        if word not in ("quick", *CLAIM_KINDS):
            raise argparse.ArgumentTypeError(f"'{word}' is not one of {', '.join(CLAIM_KINDS)}")
    return [kind for word in text.split(",") for kind in (QUICK_KINDS if word == "quick" else [word])]


class Parser(argparse.ArgumentParser):
    def format_help(self) -> str:
        return HELP


def read_options(words: list[str]) -> argparse.Namespace:
    parser = Parser(prog="run.sh", usage="sh tests/mutants/run.sh [OPTION...] [ID | FILE.patch]...; see --help",
                    allow_abbrev=False)
    parser.add_argument("defects", nargs="*")
    for flag in ("--no-unit", "--all", "--fresh", "--no-build", "--sanitize"):
        parser.add_argument(flag, action="store_true")
    parser.add_argument("--budget", type=positive, default=600)
    parser.add_argument("--jobs", "-j", type=positive, default=len(os.sched_getaffinity(0)))
    parser.add_argument("--out", type=lambda text: Path(text).resolve(), default=ROOT / "build" / "mutants")
    modes = parser.add_mutually_exclusive_group()
    for flag in ("--list", "--build", "--canary", "--record"):
        modes.add_argument(flag, action="store_true")
    modes.add_argument("--scenario")
    modes.add_argument("--named", type=kinds)
    # An ID after a bare --named is not the option's value.
    return parser.parse_intermixed_args(["--named=quick" if word == "--named" else word for word in words])
