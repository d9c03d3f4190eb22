"""Measures how often `report --gate all` does not pass although nothing has changed.

Each gate draws 60 different seeds from one sweep, and compares one half with the other, seed by seed.

usage: resampled_gates.py PROGRAM DATABASE [GATES]
"""

import collections
import json
import random
import sqlite3
import subprocess
import sys
import tempfile
from contextlib import closing
from pathlib import Path

SEEDS = 30


def write_side(pool: str, seeds: list[int], path: Path) -> None:
    """Copies the runs with these seeds, and gives them the seeds from 1 on."""
    path.unlink(missing_ok=True)
    with closing(sqlite3.connect(path)) as side, side:
        side.execute("PRAGMA synchronous = OFF")
        side.execute("ATTACH ? AS pool", (pool,))
        for name in ("application_id", "user_version"):
            side.execute(f"PRAGMA {name} = {side.execute(f'PRAGMA pool.{name}').fetchone()[0]}")
        for table, sql in side.execute("SELECT name, sql FROM pool.sqlite_master WHERE type = 'table'").fetchall():
            side.execute(sql)
            wanted = {"sweep": "1", "run": f"seed IN ({', '.join(map(str, seeds))})"}
            condition = wanted.get(table, "run IN (SELECT id FROM main.run)")
            side.execute(f"INSERT INTO main.{table} SELECT * FROM pool.{table} WHERE {condition}")
        side.executemany("UPDATE main.run SET seed = ? WHERE seed = ?", [(-1 - at, seed) for at, seed in enumerate(seeds)])
        side.execute("UPDATE main.run SET seed = -seed")


def main() -> None:
    program, pool = sys.argv[1:3]
    count = int(sys.argv[3]) if sys.argv[3:] else 200
    with closing(sqlite3.connect(pool)) as database:
        seeds = [row[0] for row in database.execute("SELECT DISTINCT seed FROM run ORDER BY seed")]
    rng = random.Random(1)
    codes: collections.Counter[str] = collections.Counter()
    with tempfile.TemporaryDirectory() as folder:
        old, new = Path(folder, "old.db"), Path(folder, "new.db")
        for _ in range(count):
            drawn = rng.sample(seeds, 2 * SEEDS)
            write_side(pool, drawn[:SEEDS], old)
            write_side(pool, drawn[SEEDS:], new)
            process = subprocess.run([program, "report", str(new), "--against", str(old), "--gate", "all", "--json"],
                                     capture_output=True, text=True, check=False)
            assert process.stdout, process.stderr
            report = json.loads(process.stdout)
            codes[f"{report['verdict']} (exit code {process.returncode})"] += 1
            if process.returncode != 0:
                print(report["verdict"], report["failing"], flush=True)
    print(", ".join(f"{number} {name}" for name, number in codes.most_common()))


if __name__ == "__main__":
    main()
