"""With a limit, `sweep --measure-only`, `lag`, and `report` on the database of either give the same exit code.

usage: same_exit_code.py PROGRAM FIRST_SEED ROUNDS
Each round draws a course of the scenario for each of its seeds, and one or two limits.
"""

import collections
import os
import random
import subprocess
import sys
import tempfile

SCENARIO = """
return { name = "drawn", cluster = { writers = 1, readers = 2, consensus = "ideal" }, closing = "short",
  params = { courses = "calm" }, network = { bandwidth = "8Mbit/s" },
  run = function(c)
    local courses = {}
    for course in string.gmatch(c.params.courses, "[%a_]+") do courses[#courses + 1] = course end
    local course, reader = courses[c.seed], c:node("reader-1")
    if course == "idle" then return c:sleep("5s") end
    if course == "wrong" then error("a wrong scenario") end
    if course == "flushes" then c:flush{ files = 3 } return c:settle("1m") end
    if course == "slowed" then
      c:node("writer-1"):disk{ slow = "1s" }
      c:flush{ files = 8, every = "100ms" }
      c:node("writer-1"):disk{}
      return c:settle("5m")
    end
    local clients = c:clients{ rate = "2/s", bytes = course == "overload" and "400kB" or "1KiB" }
    c:window("steady")
    c:sleep("40s")
    c:window("late")
    if course == "no_writer" then c:node("writer-1"):stop() c:sleep("15s") end
    if course == "stall" then reader:disk{ slow = "8s", for_ = "1s" } end
    if course == "open_wait" then reader:disk{ slow = "3s" } end
    if course == "no_effect" then reader:hostile{ kind = "never-ack" } end
    if course == "check" then c:check(false, "harm") end
    c:sleep("2s")
    if course == "empty_window" then clients:stop() c:sleep("2s") c:window("after") c:sleep("1s") end
  end }
"""
COURSES = ["idle", "wrong", "flushes", "slowed", "overload", "no_writer", "stall", "open_wait", "no_effect", "check",
           "empty_window"]
TIMES = ["visible.p50", "visible.p90", "visible.p99", "visible.max", "lag.p50", "lag.max", "stale.max", "behind",
         "incomplete", "no_reader", "no_writer", "no_leader", "dead_endpoint"]
COUNTS = ["lost", "lost_files", "never_visible", "refused", "late", "missing", "unregistered", "avoidable_loss",
          "restarts", "unready", "attacks"]


def draw_limit(draws: random.Random) -> str:
    if draws.random() < 0.05:
        return "bytes=" + draws.choice(["1KiB", "1GiB"])
    if draws.random() < 0.6:
        return draws.choice(TIMES[:4] + TIMES) + "=" + draws.choice(["1s", "20s", "1h"])
    return draws.choice(COUNTS + ["refused"]) + "=" + draws.choice(["0", "1000"])


def run(program: str, *arguments: str) -> int:
    # Without a PATH, the pages have no plots, which would take most of the time.
    return subprocess.run([program, *arguments], capture_output=True, env={"PATH": "/nonexistent"},
                          check=False).returncode


def try_round(program: str, seed: int) -> tuple[str, dict[str, int]]:
    draws = random.Random(seed)
    special = draws.choice(COURSES)
    courses = [draws.choice([special, special, "calm", "calm", draws.choice(COURSES)]) for _ in range(3)]
    limits = [word for _ in range(draws.choice([1, 1, 2])) for word in ("--at-most", draw_limit(draws))]
    options = ["drawn.lua", "--set", "courses=" + "+".join(courses), "--seeds", "3", "--jobs", "1", *limits]
    codes = {"sweep": run(program, "sweep", *options, "--measure-only", "--json", "--db", f"{seed}.db"),
             "lag": run(program, "lag", *options, "--out", str(seed)),
             "report on sweep": run(program, "report", f"{seed}.db", *limits)}
    if os.path.exists(f"{seed}/results.db"):
        codes["report on lag"] = run(program, "report", f"{seed}/results.db", *limits)
    return " ".join(options), codes


def main() -> int:
    program, first_seed, rounds = os.path.abspath(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3])
    seen: collections.Counter[int] = collections.Counter()
    differing = 0
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        with open("drawn.lua", "w", encoding="utf-8") as file:
            file.write(SCENARIO)
        for seed in range(first_seed, first_seed + rounds):
            options, codes = try_round(program, seed)
            seen[codes["sweep"]] += 1
            if len(set(codes.values())) > 1:
                differing += 1
                print(f"FAILED: round {seed}: {options}: {codes}")
    print(f"{differing} of {rounds} rounds differ; rounds by exit code: {dict(sorted(seen.items()))}")
    return 1 if differing > 0 or not {0, 1, 3} <= set(seen) else 0


if __name__ == "__main__":
    sys.exit(main())
