"""Runs random start scripts with dash and bash. Where replisim follows one, the shell must start Arc as it says.

usage: start_scripts.py PROGRAM COUNT [SEED]
"""
import json
import random
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

SETTING = "ARC_CLUSTER_REPLICATION_PULL_WORKERS"
ENVIRONMENT = {"A": "7", "EMPTY": "", "TWO": "a b", "STAR": "*", "ARC_CLUSTER_ENABLED": "true"}
# Each pair has the usual forms, and those that are wrong or that shells read differently.
VALUES = (["2", "'3'", '"5"', "$A", "${A}1", "${EMPTY:-6}"], ["$'8'", "{2,3}", "$1", "$((1+1))", "\\9", "${A:1}"])
TESTS = (['[ "$A" = 7 ]', "[ $A != 7 ]", "test -n \"$EMPTY\"", "[ $A -eq 7 ]", "true", "false"],
         ["[ $A -eq 07 ]", "[ $A = 7", "[ $A = 7 ]]", "[[ $A == 7 ]]", "[ $A == 7 ]", "[ $TWO = a ]", "[ -f x ]",
          "[ $EMPTY$EMPTY = '' ]", "[ $A -ne x ]", "[ $STAR != a ]", "! true", ""])
COMMANDS = (["export @=%", "export @=%", "@=%", "export @", "A=%", "echo up >&2", "set -e", "set -eu", "cd /app", ":"],
            ["", "# nothing", "export a.b=1", "export -n @", "export @ = 2", "UID=5", "printenv NONE", "date -x",
             "printf", "cd absent && cd /app", "echo >", "export @=% >absent/x", "set -o pipefail", "exit", "}", "in",
             "echo $(fi)", "for 1 in a; do :; done", "[[ a b ]]", "OPTIND=x", "./echo", "true && fi"])
PATTERNS = (["7", "*", "[0-6]", "1|7"], ["[^1]", '"$STAR"', "'*'", "\\7", ""])
STARTS = (["exec ./arc", "cd /app && exec ./arc", "@=% exec /app/arc"], ["exec arc", "./arc; export @=%"])


def choose(draw: random.Random, forms: tuple[list[str], list[str]]) -> str:
    text = draw.choice(forms[draw.random() < 0.15])
    return text.replace("@", SETTING).replace("%", choose(draw, VALUES) if "%" in text else "")


def write_command(draw: random.Random, depth: int) -> str:
    if depth == 0 or draw.random() < 0.5:
        return choose(draw, COMMANDS)
    test, first, second = choose(draw, TESTS), write_command(draw, depth - 1), write_command(draw, depth - 1)
    return draw.choice([f"if {test}; then\n{first}\nelse\n{second}\nfi", f"{test} && {first}", f"{test} || {first}",
                        f"true && {test}", f"{test} || exit 1",
                        f"case $A in\n{choose(draw, PATTERNS)}) {first}\n;;\n*) {second}\nesac"])


def predict(program: str, command: list[str]) -> str | None:
    """Returns the setting with which replisim says that Arc starts, or None if it does not say that."""
    container = {"name": "arc", "image": "arc:26.09.4", "command": command,
                 "env": [{"name": name, "value": value} for name, value in ENVIRONMENT.items()]}
    manifest = {"kind": "StatefulSet", "metadata": {"name": "db"},
                "spec": {"template": {"spec": {"containers": [container]}}}}
    done = subprocess.run([program, "import-k8s", "-"], input=json.dumps(manifest), capture_output=True, text=True,
                          check=True)
    if re.search("cannot follow|does not start the node", " ".join(done.stderr.split())):
        return None
    return "".join(re.findall(r'replication_pull_workers = "(\d+)"', done.stdout)[:1])


def main() -> int:
    draw, counts, folder = random.Random("".join(sys.argv[3:])), Counter[str](), Path("app").resolve()
    folder.mkdir(exist_ok=True)
    (folder / "arc").write_text(f'#!/bin/sh\necho "started with ${SETTING}."\n')
    (folder / "arc").chmod(0o755)
    for _ in range(int(sys.argv[2])):
        script = "\n".join([write_command(draw, 2) for _ in range(draw.randint(1, 3))] + [choose(draw, STARTS)])
        options = choose(draw, (["-c", "-ec"], ["-nc", "-ac", "-x -e -c", "-o pipefail -c"])).split()
        for shell in ("dash", "bash"):
            setting = predict(sys.argv[1], [shell, *options, script])
            output = subprocess.run([shell, *options, script.replace("/app", str(folder))], cwd=folder, text=True,
                                    env=ENVIRONMENT | {"PATH": "/usr/bin:/bin"}, stdin=subprocess.DEVNULL,
                                    capture_output=True, check=False).stdout
            result = "gave up" if setting is None else "agreed" if f"started with {setting}." in output else "differed"
            counts[result] += 1
            if result == "differed":
                print(f"FAILED: {shell} {options} prints {output[-80:]!r}, and replisim reads {setting!r}:\n{script}")
    print(dict(counts))
    return 1 if counts["differed"] or counts["agreed"] < int(sys.argv[2]) // 2 else 0


if __name__ == "__main__":
    sys.exit(main())
