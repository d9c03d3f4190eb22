"""Files that the bench writes, and hashes of those that it reads."""
import hashlib
import os
from pathlib import Path
from typing import Iterable


def write_whole(file: Path, text: str) -> None:
    """Writes atomically: an interruption leaves the old file or the new one."""
    file.parent.mkdir(parents=True, exist_ok=True)
    unfinished = file.with_name(f".{file.name}.{os.getpid()}")
    unfinished.write_text(text)
    unfinished.replace(file)


def hash_of(places: Iterable[Path]) -> str:
    """Hashes the contents of these files, and of all files in these folders."""
    digest = hashlib.sha256()
    for place in places:
        for file in sorted(place.rglob("*")) if place.is_dir() else [place]:
            if file.is_file():
                digest.update(hashlib.sha256(file.read_bytes()).digest())
    return digest.hexdigest()
