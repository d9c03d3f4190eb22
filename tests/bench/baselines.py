"""Measures fixed work that does not depend on replisim, and prints its seconds.

Hosts differ more in their memory and their kernel than in the speed of SHA-256. A benchmark that is bound by one of these
divides its time by that of the same kind of work.

usage: baselines.py memory            the CPU time for filling and searching a table of about 300 MiB
       baselines.py copy FROM TO      the wall and CPU time for copying a folder over loopback, with a connection for each file
"""

import os
import random
import socket
import sys
import time
from pathlib import Path

ENTRY_COUNT = 2_000_000


def measure_memory() -> float:
    began_s = time.process_time()
    keys = [f"db/cpu/{number}.parquet" for number in range(ENTRY_COUNT)]
    table = {key: number for number, key in enumerate(keys)}
    random.Random(1).shuffle(keys)
    assert sum(table[key] for key in keys) == ENTRY_COUNT * (ENTRY_COUNT - 1) // 2
    return time.process_time() - began_s


def serve(listener: socket.socket, folder: Path, count: int) -> None:
    for _ in range(count):
        with listener.accept()[0] as link, link.makefile("rb") as request:
            link.sendall((folder / os.fsdecode(request.readline().strip())).read_bytes())


def measure_copy(source: Path, target: Path) -> tuple[float, float]:
    names = os.listdir(source)
    target.mkdir()
    with socket.create_server(("127.0.0.1", 0)) as listener:
        before = os.times()
        if os.fork() == 0:
            serve(listener, source, len(names))
            os._exit(0)
        for name in names:
            with socket.create_connection(listener.getsockname(), timeout=60) as link, link.makefile("rb") as answer:
                link.sendall(os.fsencode(name) + b"\n")
                (target / "partial").write_bytes(answer.read())
            (target / "partial").rename(target / name)
        assert os.wait()[1] == 0
    after = os.times()
    return after.elapsed - before.elapsed, sum(after[:4]) - sum(before[:4])


def main() -> None:
    match sys.argv[1:]:
        case ["memory"]:
            print(measure_memory())
        case ["copy", source, target]:
            print(*measure_copy(Path(source), Path(target)))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
