"""Runs commands with the program and with a copy whose messages are reworded, and compares the results.

usage: compare.py PROGRAM SOURCES [CASE...]    works in the current folder, and leaves the outputs there

The exit codes must be equal, and so must all values of the JSON output except texts. A text may differ only in its
letters, so a sentence that is made by parsing another message fails the test too. The lines of a run's log
enter its fingerprint, so no case may log a message of sim/, as a drain that gives up does.
"""
import json
import re
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Iterator

from reword import Rewording

HERE = Path(__file__).resolve().parent
DATA = HERE.parent.parent / "data"
SIDES = ("original", "reworded")
# A string with a space is a text, except in these fields.
EXACT_FIELDS = {"rank", "repeat", "reproduce", "command"}
# The keys of these objects are texts, so their members are compared in order.
TEXT_KEYED_FIELDS = {"warning_parts"}
# These fields hold real time.
IGNORED_FIELDS = {"wall_seconds", "runs_per_second"}
LUA_MESSAGES_MIN, C_MESSAGES_MIN = 1500, 1800
DIFFERENCES_SHOWN_MAX = 6


@dataclass
class Case:
    name: str
    command: str
    exit_code: int
    shows: str  # a pattern for the output of the original program, which proves that the case reaches its subject
    has_messages: bool = True


def check(name: str, arguments: str, exit_code: int, shows: str, data: str = "64KiB") -> Case:
    return Case(f"check-{name}", f"check --data {data} --seeds 1 -j 1 --json --out {name} {arguments}", exit_code, shows)


def run(ending: str, exit_code: int, shows: str, options: str = "") -> Case:
    return Case(f"run-{ending}", f"run endings.lua --json --set ending={ending} {options}", exit_code, shows)


MISTAKES = "--only pod-crash --no-fixes"
# The version that wrote stored/replisim.json could not report this.
MISSED = "start/cannot_start/db/invalid-statefulset-db-volumeclaimtemplates-data-spec-acces"
CASES = [
    check("mistakes", f"stored/arc.yaml {MISTAKES}", 1, "cannot_start/arc-volumes/networkpolicy-no-raft"),
    check("baseline", f"stored/arc.yaml {MISTAKES} --baseline stored/arc.json", 1, '"is_accepted": true', "1MiB"),
    check("accepted", f"stored/replisim.yaml {MISTAKES} --baseline stored/replisim.json --no-strict --accept {MISSED}", 0, '"accepted"'),
    check("replisim", "stored/replisim.yaml --only scale", 1, '"changes"'),
    check("standalone", f"stored/standalone.yaml {MISTAKES}", 1, "cannot_start/arc/clustering-is-off"),
    check("one-pod", f"one-pod.yaml {MISTAKES} --no-strict --config wal.enabled=true", 0, '"pass"'),
    check("new-secret", "samples/arc-no-secret.yaml --only upgrade --no-fixes --to secret.yaml", 1, '"upgrade"'),
    check("blocked-drain", "samples/budget-blocks-drain.yaml --only node-drain", 1, "node-drain/stuck/db"),
    check("stuck", "samples/ordered-ready.yaml --only delete-all --no-fixes", 1, "delete-all/stuck/db"),
    check("stuck-rollout", "samples/unpublished-addresses.yaml --only rolling-restart --no-fixes", 1,
          "rolling-restart/stuck/db"),
    check("defect", "samples/arc-reader-empty-dir.yaml --only node-loss", 1, '"defect"'),
    check("lost", "samples/empty-dir.yaml --only delete-all --no-fixes", 1, "delete-all/lost/db"),
    check("refused", "samples/ordered-ready.yaml --only upgrade --no-fixes --to samples/no-budget.yaml", 1,
          "upgrade/refused/db"),
    check("invalid", "kubernetes/node_drain.events.json", 2, "events"),
    Case("import-mistakes", "import-k8s stored/arc.yaml --verbose", 0, "c:statefulset"),
    Case("import-arc", "import-k8s kubernetes/arc.yaml --verbose", 0, "c:statefulset"),
    Case("import-events", "import-k8s --events kubernetes/node_drain.events.json "
         "--pods kubernetes/node_drain.pods.json", 0, "c:at"),
    Case("run-pass", "run endings.lua --set ending=pass --json", 0, '"verdict":"pass"', has_messages=False),
    run("check", 1, "story/check"),
    run("wait", 1, "story/wait"),
    run("settle", 1, '"liveness"'),
    run("no-majority", 1, '"liveness"'),
    run("rollout", 1, '"liveness"'),
    run("endless", 1, "story/limit"),
    run("slow", 1, "expect/at-most", "--at-most lag.max=1s"),
    run("loss", 1, "expect/lost", "--no-loss"),
    run("defect", 0, '"tolerated":true', "--set release=arc --set accept=true --at-most never_visible=1"),
    run("mistake", 2, "endings.lua"),
    Case("run-nemesis", "run nemesis.lua --seed 3 --json", 1, '"applied":true'),
    Case("sweep", "sweep endings.lua --seeds 1..18 -j 1 --json --db sweep.db", 1, '"runs":18'),
    Case("sweep-memory", "sweep endings.lua --set ending=memory --seeds 1 --memory 2Gi --json", 3, '"memory":1'),
    Case("report", "report sweep.db --json --at-most lag.max=1s", 1, '"exceeded"', has_messages=False),
    Case("shrink", "shrink endings.lua --set ending=settle -j 1 --json --out small.lua", 0, "liveness",
         has_messages=False),
    Case("run-shrunk", "run small.lua --json", 1, '"liveness"'),
    Case("explain", "explain endings.lua --set ending=no-majority -j 1 --json", 0, "liveness"),
    Case("matrix", "matrix endings.lua --json", 0, "converges", has_messages=False),
]
# These scenarios read a message, one from C and one from Lua, so the comparison must fail.
READERS = [run("reads-c", 0, '"verdict":"pass"'), run("reads-lua", 0, '"verdict":"pass"')]


def shape(text: str) -> str:
    text = re.sub(r"[(]checksum \w+[)]", "", text)  # It covers the comments of an imported scenario.
    return re.sub("[A-Za-z]", "x", text).replace(";", ",")


def words(text: str) -> list[str]:
    return re.findall("[a-z]{2,}", text)


def compare_texts(place: str, left: str, right: str) -> Iterator[str]:
    if shape(left) != shape(right):
        pairs = zip(left.split("\n") + [""], right.split("\n") + [""])
        lines = next((pair for pair in pairs if shape(pair[0]) != shape(pair[1])), (left, right))
        yield f"{place} has another structure:\n      {lines[0]}\n      {lines[1]}"


def compare_values(place: str, field: str, left: Any, right: Any) -> Iterator[str]:
    if isinstance(left, dict) and isinstance(right, dict) and field in TEXT_KEYED_FIELDS:
        yield from compare_values(place, "", [[*item] for item in left.items()], [[*item] for item in right.items()])
    elif isinstance(left, dict) and isinstance(right, dict):
        for key in sorted((left.keys() | right.keys()) - IGNORED_FIELDS):
            yield from compare_values(f"{place}.{key}", key, left.get(key), right.get(key))
    elif isinstance(left, list) and isinstance(right, list) and len(left) == len(right):
        for index, (first, second) in enumerate(zip(left, right)):
            yield from compare_values(f"{place}[{index}]", field, first, second)
    elif isinstance(left, str) and isinstance(right, str) and " " in left and field not in EXACT_FIELDS:
        yield from compare_texts(place, left, right)
    elif isinstance(left, list) and isinstance(right, list):
        yield f"{place} has {len(right)} items instead of {len(left)}"
    elif left != right:
        yield f"{place} is {right!r:.200} instead of {left!r:.200}"


def parse_documents(output: str) -> list[Any]:
    documents, rest = [], output.strip()
    while rest:
        document, end = json.JSONDecoder().raw_decode(rest)
        documents.append(document)
        rest = rest[end:].lstrip()
    return documents


def execute(side: str, case: Case) -> subprocess.CompletedProcess[str]:
    result = subprocess.run(["bin/replisim", *case.command.split()], cwd=side, capture_output=True, text=True)
    Path(side, f"{case.name}.txt").write_text(result.stdout + result.stderr)
    return result


def find_differences(case: Case) -> list[str]:
    with ThreadPoolExecutor() as pool:
        left, right = pool.map(execute, SIDES, [case, case])
    if left.returncode != case.exit_code or not re.search(case.shows, left.stdout + left.stderr):
        sys.exit(f"FAILED: {case.name} must show {case.shows} and exit with {case.exit_code}, but the original "
                 f"program exits with {left.returncode}: {left.stdout:.2000}{left.stderr:.2000}")
    differences = []
    if case.has_messages and words(left.stdout + left.stderr) == words(right.stdout + right.stderr):
        differences.append("the output was not reworded")
    if right.returncode != left.returncode:
        differences.append(f"the exit code is {right.returncode} instead of {left.returncode}: {right.stderr:.300}")
    if left.stdout.startswith("{"):
        differences += compare_values("output", "", parse_documents(left.stdout), parse_documents(right.stdout))
    else:
        differences += compare_texts("the output", left.stdout + left.stderr, right.stdout + right.stderr)
    return differences


def prepare(side: Path, program: bytes, sources: Path) -> None:
    """Creates a folder with the program and the inputs, so that both sides print the same paths."""
    (side / "bin").mkdir(parents=True)
    (side / "bin/replisim").write_bytes(program)
    (side / "bin/replisim").chmod(0o755)
    (side / "share").mkdir()
    (side / "share/replisim").symlink_to(sources)
    for name, target in (("stored", "stored/check"), ("samples", "check"), ("kubernetes", "kubernetes")):
        (side / name).symlink_to(DATA / target)
    shutil.copy(HERE / "endings.lua", side)
    shutil.copy(DATA / "stored/trouble.lua", side / "nemesis.lua")
    standalone = (DATA / "stored/check/standalone.yaml").read_text()
    one_pod = standalone.replace("replicas: 2", "replicas: 1").split("          env:")[0]
    volume = "          volumeMounts: [{name: data, mountPath: /app/data}]\n      volumes: [{name: data}]\n"
    (side / "one-pod.yaml").write_text(one_pod + volume)
    secret = r"\g<0>\n            - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up}"
    without_secret = (DATA / "check/arc-no-secret.yaml").read_text()
    (side / "secret.yaml").write_text(re.sub("ARC_CLUSTER_ENABLED.*", secret, without_secret))


def main() -> None:
    original, sources = Path(sys.argv[1]).read_bytes(), Path(sys.argv[2]).resolve()
    rewording = Rewording(sources)
    reworded = bytearray(original)
    lua_count, c_count = rewording.apply(reworded)
    print(f"reworded {lua_count} literals in Lua and {c_count} in C")
    if lua_count < LUA_MESSAGES_MIN or c_count < C_MESSAGES_MIN:
        sys.exit("FAILED: too few messages were reworded")
    for side, program in zip(SIDES, (original, bytes(reworded))):
        prepare(Path(side), program, sources)

    failure_count = 0
    for case in CASES:
        differences = find_differences(case) if case.name in sys.argv[3:] or not sys.argv[3:] else []
        if differences:
            failure_count += 1
            print(f"FAILED: {case.name}: replisim {case.command}", *differences[:DIFFERENCES_SHOWN_MAX], sep="\n    ")
    for case in READERS:
        if not any(difference.startswith("output[0].verdict is 'fail'") for difference in find_differences(case)):
            failure_count += 1
            print(f"FAILED: {case.name} reads a message, but its verdict does not change")
    if failure_count > 0:
        sys.exit("Either the program reads one of its messages, or reword.py changed a literal that is not a message.")


if __name__ == "__main__":
    main()
