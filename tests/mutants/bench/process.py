"""Runs other programs, and captures their output and CPU time."""
import os
import subprocess
import tempfile
import threading
from dataclasses import dataclass
from pathlib import Path
from typing import Mapping, Optional, Sequence

# Set on Ctrl-C. The terminal kills the running programs, so their exit codes must be ignored.
interrupted = threading.Event()


@dataclass(frozen=True)
class Ended:
    code: int  # negative if a signal ended the program
    out: str
    err: str
    seconds: float  # CPU time, including child processes


def call(command: Sequence[object], folder: Path, variables: Optional[Mapping[str, str]] = None) -> Ended:
    if interrupted.is_set():
        raise KeyboardInterrupt
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        child = subprocess.Popen([str(word) for word in command], cwd=folder, stdin=subprocess.DEVNULL, stdout=out,
                                 stderr=err, env={**os.environ, "LC_ALL": "C", "TZ": "UTC", **(variables or {})})
        _, status, used = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        if interrupted.is_set():
            raise KeyboardInterrupt
        out.seek(0)
        err.seek(0)
        return Ended(child.returncode, out.read().decode(errors="replace"), err.read().decode(errors="replace"),
                     used.ru_utime + used.ru_stime)
