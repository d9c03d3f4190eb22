"""Checks that `replisim fuzz` fails for each patch. The patch is applied to the program and to its fuzz targets.

usage: fuzz_protocol.py [--budget SECONDS] PATCH...

The default budget is 10 s, a sixth of that of the command."""
import argparse
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from defect import ROOT, Defect, read_defect
from planting import PROGRAM, Build, Planted

TARGETS = [f"fuzz_{name}" for name in ("fetch_server", "fetch_client", "auth", "message", "json", "frame", "path")]
PROGRAM_BUILD = Build("check", ["replisim"])
TARGET_BUILD = Build("fuzz", TARGETS)


def install(defect: Defect, prefix: Path) -> Path:
    """Arranges the patched programs as a package does, and returns replisim."""
    for folder in ("bin", "libexec/replisim", "share"):
        (prefix / folder).mkdir(parents=True)
    (prefix / "share/replisim").symlink_to(ROOT)
    targets = Planted(defect, TARGET_BUILD, prefix / "targets")
    for name in TARGETS:
        (prefix / "libexec/replisim" / name).symlink_to(targets.made(f"tests/fuzz/{name}"))
    return Path(shutil.copy(Planted(defect, PROGRAM_BUILD, prefix / "program").made(PROGRAM), prefix / "bin"))


def is_found(defect: Defect, budget: str) -> bool:
    with tempfile.TemporaryDirectory() as scratch:
        program = install(defect, Path(scratch))
        print(f"== {defect.name}: {defect.about}", flush=True)
        ended = subprocess.run([program, "fuzz", "--budget", budget, "--corpus", "corpus"], cwd=scratch, check=False)
        return ended.returncode == 1


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--budget", default="10")
    parser.add_argument("patches", nargs="+")
    given = parser.parse_args()
    missed = [patch for patch in given.patches if not is_found(read_defect(patch), given.budget)]
    print(f"{len(given.patches) - len(missed)} of {len(given.patches)} found")
    for patch in missed:
        print(f"FAILED: not found: {patch}")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
