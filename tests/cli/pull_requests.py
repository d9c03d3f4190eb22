"""Runs the job for pull requests of docs/ci/check.yml in a git repository with a small chart, and breaks things.

usage: pull_requests.py PROGRAM SOURCES

The workflow's commands run as they are, with a smaller load. Helm only renders, and action_runner.py stands in for GitHub.
"""
import os
import pathlib
import re
import shutil
import sqlite3
import subprocess
import sys

import yaml  # type: ignore[import]
from action_runner import cache, comments, prepare, read_outputs, run_action

LOAD = "--data 20MiB --seeds 1 --only rolling-restart --jobs 1"
SCENARIO = """return { name = "%s", limit = "1h", run = function(c)
  c:clients{ rate = "1/s" }
  c:sleep("20s..25s")
  %s
end }
"""


def git(*words: str) -> None:
    subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *words], check=True,
                   capture_output=True)


def write(path: str, text: str) -> None:
    pathlib.Path(path).parent.mkdir(parents=True, exist_ok=True)
    pathlib.Path(path).write_text(text, encoding="utf-8")


def make_repository(program: str) -> None:
    example = subprocess.run([program, "check", "--example"], check=True, capture_output=True, text=True).stdout
    example = example.replace('"5000"', "{{ .Values.age | quote }}").replace("arc-reader", "{{ .Values.reader }}")
    example = example.replace("Seconds: 45", "Seconds: {{ .Values.grace }}")
    write("chart/Chart.yaml", "apiVersion: v2\nname: arc\nversion: 1.0.0\n")
    write("chart/values.yaml", "age: 5000\ngrace: 45\nreader: arc-reader\nteam: storage\n")
    write("chart/templates/arc.yaml", example.replace("    metadata:\n", "    metadata:\n      annotations: {team: {{ .Values.team }} }\n"))
    write("prod.yaml", "")
    write("arc.toml", "[cluster]\nreplication_pull_workers = 4\n")
    write("scenarios/load.lua", SCENARIO % ("load", ""))
    write("scenarios/named.lua", SCENARIO % ("named", 'c:controller("arc-reader"):wait()'))
    git("init", "-q")
    git("add", ".")
    git("commit", "-qm", "base")
    git("tag", "base")


def run_job(sources: str, files: dict[str, str], body: str = "", event: str = "pull_request",
            options: str = "") -> tuple[int, list[str]]:
    """Commits these files on top of the base, and runs the job. An empty text removes a file.

    Returns the exit code, and the lines of the comment that are neither blank nor folded.
    """
    git("reset", "--hard", "base")
    git("clean", "-fd")
    shutil.rmtree(os.environ["RUNNER_TEMP"] + "/base", ignore_errors=True)
    git("worktree", "prune")
    for path, text in files.items():
        write(path, text)
        git(*(("add",) if text else ("rm", "-f")), path)
    git("commit", "--allow-empty", "-m", "change")
    os.environ["GITHUB_EVENT_NAME"] = event
    with open(f"{sources}/docs/ci/check.yml", encoding="utf-8") as file:
        *steps, action = yaml.safe_load(file)["jobs"]["check"]["steps"]
    for step in steps:
        subprocess.run(["bash", "-ec", step.get("run", "")], check=False)
    inputs = {key: text.replace("${{ env.LOAD }}", f"{LOAD} {options}") for key, text in action["with"].items()}
    code = run_action(("build",), body=body, **inputs)["check"]
    assert len(comments) == 1 and read_outputs()["exit-code"] == str(code), comments
    shown = re.sub(r"(</summary>).*?</details>|<!--.*?-->", "", comments[0]["body"], flags=re.S)
    print(shown)
    return code, [line for line in shown.splitlines() if line]


def has(lines: list[str], pattern: str) -> bool:
    return any(re.search(pattern, line) for line in lines)


def query(name: str, sql: str) -> list[tuple[object, ...]]:
    with sqlite3.connect(f"replisim-check/{name}.db") as database:
        return database.execute(sql).fetchall()


def check_harmless(sources: str) -> None:
    code, lines = run_job(sources, {"prod.yaml": "team: other\n"})
    assert code == 0 and lines[0] == "### replisim: PASS" and len(lines) <= 8, lines
    assert has(lines, "Scenarios: Not run") and not cache, lines

    code, lines = run_job(sources, {"scenarios/load.lua": SCENARIO % ("load", 'c:node("writer-1"):kill{}'),
                                    "scenarios/named.lua": "", "scenarios/more.lua": SCENARIO % ("more", "")})
    assert code == 0 and len(lines) <= 8 and has(lines, "edited `scenarios/load.lua`.* removed `scenarios/named.lua`"), lines

    code, lines = run_job(sources, {"scenarios/more.lua": SCENARIO % ("more", "")})
    assert code == 0 and query("new", "SELECT DISTINCT scenario FROM run") == [("more",)], lines

    code, lines = run_job(sources, {"prod.yaml": "grace: 50\n"})
    assert code == 0 and len(lines) <= 8 and has(lines, r"Scenarios: \*\*PASS"), lines


def check_harm(sources: str) -> None:
    slower = {"prod.yaml": "age: 8000\n", "scenarios/named.lua": ""}
    code, lines = run_job(sources, slower)
    assert code == 1 and lines[0] == "### replisim: FAIL" and len(lines) <= 20, lines
    assert lines[1].startswith("replisim check: PASS") and has(lines, "Changed:.*BUFFER_AGE"), lines
    assert has(lines, r"\*\*FAIL: worse: visible p\d+ from [\d.]+ s to [\d.]+ s"), lines
    assert has(lines, "^reproduce: `replisim run scenarios/load.lua "), lines
    accepting = next(line for line in lines if line.startswith("replisim-accept: load/visible.p90,"))
    assert run_job(sources, slower, "replisim-accept: load/visible.p90")[0] == 1
    code, lines = run_job(sources, slower, accepting)
    assert code == 0 and has(lines, "accepted: `load/visible.p90") and "matches nothing" not in comments[0]["body"], lines

    code, lines = run_job(sources, {"prod.yaml": "reader: arc-query-node\n"})
    assert code == 1 and has(lines, "^in `named`: it runs only on the old manifests"), lines
    accepting = "\n".join(line for line in lines if line.startswith("replisim-accept: "))
    assert "named/not-compared" in accepting
    assert run_job(sources, {"prod.yaml": "reader: arc-query-node\n"}, accepting)[0] == 0


def check_config(sources: str) -> None:
    assert run_job(sources, {}, options="--config arc.toml")[0] == 0
    edit = {"arc.toml": "[cluster]\nreplication_pull_workers = 1\n"}
    for options in ("--config arc.toml", "--config=./arc.toml"):
        code, lines = run_job(sources, edit, options=options)
        assert code == 1 and lines[0] == "### replisim: FAIL" and "replisim-accept: config/arc.toml" in lines, lines
    code, lines = run_job(sources, edit, "replisim-accept: config/arc.toml", options="--config arc.toml")
    assert code == 0 and has(lines, "^Accepted.*config/arc.toml") and "matches nothing" not in comments[0]["body"], lines
    write("../generated.toml", "")
    code, lines = run_job(sources, {}, options="--config ../generated.toml")
    assert code == 0 and has(lines, "is not in git"), lines
    write("../shallow/arc.toml", "")
    for command in (("init", "-q"), ("add", "-A"), ("commit", "-qm", "only")):
        git("-C", "../shallow", *command)
    code, lines = run_job(sources, {}, options="--config ../shallow/arc.toml")
    assert code == 0 and has(lines, "without `fetch-depth: 2`"), lines


def check_broken_steps(sources: str) -> None:
    code, lines = run_job(sources, {"scenarios/load.lua": SCENARIO % ("load", "c:nap()")})
    assert code == 2 and lines[0] == "### replisim: ERROR" and has(lines, "replisim run scenarios/load.lua"), lines
    code, lines = run_job(sources, {"prod.yaml": "age: [\n"})
    assert code == 2 and lines[0] == "### replisim: ERROR" and has(lines, "rendered.yaml"), lines


def check_cache(sources: str) -> None:
    cache.clear()
    run_job(sources, {}, event="push")
    (key, saved), = cache.items()
    pathlib.Path("cached.db").write_bytes(saved)
    with sqlite3.connect("cached.db") as database:
        database.execute("UPDATE run SET wall_seconds = 777")
    database.close()
    cache[key] = pathlib.Path("cached.db").read_bytes()
    assert run_job(sources, {"prod.yaml": "age: 8000\n"})[0] == 1
    assert list(cache) == [key] and query("old", "SELECT DISTINCT wall_seconds FROM run") == [(777,)]

    # A cache with another sweep would hide the harm.
    cache[key] = pathlib.Path("replisim-check/new.db").read_bytes()
    assert run_job(sources, {"prod.yaml": "age: 8000\n"})[0] == 1

    closing = "SELECT DISTINCT json_extract(result, '$.closing') FROM document"
    assert query("new", closing) == [("short",)]
    assert run_job(sources, {"scenarios/more.lua": SCENARIO % ("more", "")}, event="schedule")[0] == 0
    assert query("new", closing) == [("full",)]


def check_manual(sources: str) -> None:
    """Runs the manual's commands for other CI systems."""
    manual = pathlib.Path(f"{sources}/docs/guides/rotations.md").read_text(encoding="utf-8")
    commands = re.findall(r"```sh\n(# gate.sh\n.*?)```", manual, flags=re.S)[0].replace("--data 10GiB", LOAD)
    env = os.environ | {"PATH": os.environ["RUNNER_TEMP"] + "/replisim-program/bin:" + os.environ["PATH"]}
    for values, code in (("team: other", 0), ("age: 8000", 1)):
        run_job(sources, {"prod.yaml": values, "scenarios/named.lua": ""})
        shutil.copy("rendered.yaml", "new.yaml")
        assert subprocess.run(["sh", "-c", commands], env=env, check=False).returncode == code, values


def main() -> None:
    program, sources = sys.argv[1:]
    prepare(program, sources)
    write("kubeconfig", "")
    os.environ["KUBECONFIG"] = os.path.abspath("kubeconfig")
    os.mkdir("repository")
    os.chdir("repository")
    make_repository(program)
    for check in (check_harmless, check_harm, check_config, check_broken_steps, check_cache, check_manual):
        check(sources)


if __name__ == "__main__":
    main()
