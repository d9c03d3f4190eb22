"""Runs the job for pull requests of docs/ci/check.yml in a git repository with a small chart, and breaks things.

usage: pull_requests.py PROGRAM SOURCES

The workflow's commands run as they are, with a smaller load. Helm only renders, and action_runner.py stands in for GitHub.
"""
import json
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
SEEDS = 12
WORKFLOW = "docs/ci/check.yml"
SLOWER = {"prod.yaml": "age: 8000\n", "scenarios/named.lua": ""}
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


def render(sources: str, files: dict[str, str]) -> dict[str, str]:
    """Commits these files on top of the base, and runs the steps before the action. An empty text removes a file.

    Returns the inputs of the action.
    """
    git("reset", "--hard", "base")
    git("clean", "-fd")
    shutil.rmtree(os.environ["RUNNER_TEMP"] + "/base", ignore_errors=True)
    git("worktree", "prune")
    for path, text in files.items():
        write(path, text)
        if not text:
            os.remove(path)
    git("add", "-A")
    git("commit", "--allow-empty", "-m", "change")
    with open(f"{sources}/{WORKFLOW}", encoding="utf-8") as file:
        *steps, action = yaml.safe_load(file)["jobs"]["check"]["steps"]
    for step in steps:
        subprocess.run(["bash", "-ec", step.get("run", "")], check=False)
    return dict(action["with"], scenarios="scenarios")


def run_job(sources: str, files: dict[str, str], body: str = "", event: str = "pull_request",
            options: str = "", **overrides: str) -> tuple[int, list[str]]:
    """Returns the exit code of the job, and the lines of the comment that are neither blank nor folded."""
    os.environ["GITHUB_EVENT_NAME"] = event
    load = f"{LOAD} --scenario-seeds {SEEDS} {options}"
    inputs = {key: text.replace("${{ env.LOAD }}", load) for key, text in render(sources, files).items()}
    code = run_action(("build",), body=body, **inputs | overrides)["check"]
    assert len(comments) == 1 and read_outputs()["exit-code"] == str(code), comments
    shown = re.sub(r"(</summary>).*?</details>|<!--.*?-->", "", comments[0]["body"], flags=re.S)
    print(shown)
    return code, [line for line in shown.splitlines() if line]


def has(lines: list[str], pattern: str) -> bool:
    return any(re.search(pattern, line) for line in lines)


def query(name: str, sql: str) -> list[tuple[object, ...]]:
    with sqlite3.connect(f"replisim-check/{name}.db") as database:
        return database.execute(sql).fetchall()


def count_new_runs() -> int:
    """Returns how many runs of scenarios the last job did not find in its cache."""
    answer = json.loads(pathlib.Path("replisim-check/check.json").read_text(encoding="utf-8"))
    return sum(each["runs"] for each in answer["scenarios"]["each"])


def find_accepting(lines: list[str]) -> str:
    accepting, = (line for line in lines if line.startswith("replisim-accept: "))
    return accepting


def list_names(lines: list[str]) -> str:
    """Returns the names of the accepting line, with # in place of each digest."""
    return re.sub("@[0-9a-f]{4,8}", "#", find_accepting(lines).removeprefix("replisim-accept: "))


def check_harmless(sources: str) -> None:
    code, lines = run_job(sources, {"prod.yaml": "team: other\n"})
    assert code == 0 and lines[0].startswith("### replisim check: PASS") and len(lines) <= 8, lines
    assert has(lines, "Not compared") and count_new_runs() == 2, lines

    code, lines = run_job(sources, {"scenarios/load.lua": SCENARIO % ("load", 'c:node("writer-1"):kill{}'),
                                    "scenarios/named.lua": "", "scenarios/more.lua": SCENARIO % ("more", "")})
    assert code == 0 and len(lines) <= 8 and has(lines, "edited `scenarios/load.lua`.* removed `scenarios/named.lua`"), lines

    code, lines = run_job(sources, {f"scenarios/{number}`@a\n{'x' * 200}.txt": "a" for number in range(400)})
    assert code == 0 and len(lines) <= 8 and has(lines, "and 380 more") and not has(lines, "@"), lines

    code, lines = run_job(sources, {"prod.yaml": "grace: 50\n", "scenarios/named.lua": "", "arc.toml": "[cluster]\n"},
                          "replisim-accept: config/arc.toml\n> replisim-accept: a/b", options="--config arc.toml")
    assert code == 0 and len(lines) <= 8 and has(lines, "1 scenario passed"), lines


def check_harm(sources: str) -> None:
    code, lines = run_job(sources, SLOWER)
    assert code == 1 and lines[0].startswith("### replisim check: FAIL") and len(lines) <= 20, lines
    assert "Scenario load is worse" in lines[0] and has(lines, "Changed:.*BUFFER_AGE"), lines
    assert has(lines, r"load is worse: visible p\d+ from [\d.]+ s to [\d.]+ s"), lines
    assert has(lines, "Undo:.*BUFFER_AGE") and "replisim run scenarios/load.lua " in comments[0]["body"], lines
    accepting = find_accepting(lines)
    assert list_names(lines).startswith("load/visible.p90#,")
    assert run_job(sources, SLOWER, "replisim-accept: load/visible.p90")[0] == 1
    code, lines = run_job(sources, SLOWER, accepting)
    assert code == 0 and len(lines) <= 8 and has(lines, "[Aa]ccepted:.*load/visible.p90"), lines
    assert "matches nothing" not in comments[0]["body"] and count_new_runs() == 0

    renamed = {"prod.yaml": "reader: arc-query-node\n", "scenarios/load.lua": ""}
    certain = find_accepting(run_job(sources, renamed)[1])
    code, lines = run_job(sources, renamed, certain)
    assert code == 1 and has(lines, "named.*it runs only on the old manifests"), lines
    assert "named/not-compared" in find_accepting(lines)
    assert run_job(sources, renamed, f"{certain}\n{find_accepting(lines)}")[0] == 0


def check_config(sources: str) -> None:
    assert run_job(sources, {}, options="--config arc.toml")[0] == 0
    edit = {"arc.toml": "[cluster]\nreplication_pull_workers = 1\n"}
    for options in ("--config arc.toml", "--config=./arc.toml"):
        code, lines = run_job(sources, edit, options=options)
        assert code == 1 and lines[0].startswith("### replisim check: REVIEW") and len(lines) <= 20, lines
        assert list_names(lines) == "config/arc.toml#"
    code, lines = run_job(sources, {"arc.toml": edit["arc.toml"].replace("1", "2")}, find_accepting(lines), options="--config arc.toml")
    assert code == 1 and has(lines, "accepts another edit") and "matches nothing" not in comments[0]["body"], lines
    code, lines = run_job(sources, edit, "replisim-accept: config/arc.toml", options="--config arc.toml")
    assert code == 0 and has(lines, "^Accepted.*config/arc.toml") and "matches nothing" not in comments[0]["body"], lines
    code, lines = run_job(sources, SLOWER | edit, options="--config arc.toml")
    assert code == 1 and len(lines) <= 20 and "config/arc.toml#,load/visible.p90#" in list_names(lines), lines
    assert run_job(sources, SLOWER | edit, find_accepting(lines), options="--config arc.toml")[0] == 0
    write("../generated.toml", "")
    code, lines = run_job(sources, {}, options="--config ../generated.toml")
    assert code == 1 and has(lines, "is not in git"), lines
    assert run_job(sources, {}, find_accepting(lines), options="--config ../generated.toml")[0] == 0
    code, lines = run_job(sources, {}, options="--config ../generated.toml --no-strict")
    assert code == 0 and has(lines, "Warning.*is not in git"), lines
    write("../shallow/arc.toml", "")
    for command in (("init", "-q"), ("add", "-A"), ("commit", "-qm", "only")):
        git("-C", "../shallow", *command)
    code, lines = run_job(sources, {}, options="--config ../shallow/arc.toml")
    assert code == 1 and has(lines, "lacks `fetch-depth: 2`"), lines


def check_settings(sources: str) -> None:
    code, lines = run_job(sources, {"replisim.toml": 'config = ["arc.toml"]\n'})
    assert code == 1 and lines[0].startswith("### replisim check: REVIEW"), lines
    assert list_names(lines) == "config/replisim.toml#" and has(lines, "replisim.toml gives --config arc.toml")
    code, lines = run_job(sources, {"team.toml": 'config = "arc.toml"\n', "arc.toml": "[cluster]\n"},
                          "replisim-accept: config/team.toml", options="--settings team.toml")
    assert code == 1 and list_names(lines) == "config/arc.toml#", lines


def check_broken_steps(sources: str) -> None:
    code, lines = run_job(sources, {"scenarios/load.lua": SCENARIO % ("load", "c:nap()")})
    assert code == 2 and lines[0].startswith("### replisim check: ERROR") and has(lines, "replisim run scenarios/load.lua"), lines
    code, lines = run_job(sources, {"prod.yaml": "age: [\n"})
    assert code == 2 and lines[0].startswith("### replisim check: ERROR") and has(lines, "rendered.yaml"), lines


def check_cache(sources: str) -> None:
    cache.clear()
    only_load = {"scenarios/named.lua": ""}
    assert run_job(sources, only_load)[0] == 0
    assert run_job(sources, only_load, event="push")[0] == 0 and count_new_runs() == SEEDS

    closing = "SELECT DISTINCT json_extract(result, '$.closing') FROM document"
    assert run_job(sources, only_load, event="schedule")[0] == 0
    assert query("new", closing) == [("full",)]

    # Neither the nightly job nor the pull request's own older cache hides the runs of the push, and nor does an error.
    assert run_job(sources, {"prod.yaml": "age: [\n"})[0] == 2
    assert run_job(sources, SLOWER)[0] == 1 and count_new_runs() == SEEDS
    assert query("new", closing) == [("short",)]

    assert run_job(sources, only_load)[0] == 0 and count_new_runs() == 0
    assert run_job(sources, only_load, sha256="0" * 64)[0] == 0 and count_new_runs() == 1


def check_commands(sources: str) -> None:
    """Runs the command of the README, which is that of the guide with its load as options."""
    guide = pathlib.Path(f"{sources}/docs/guides/rotations.md").read_text(encoding="utf-8")
    readme = pathlib.Path(f"{sources}/README.md").read_text(encoding="utf-8")
    command, = re.findall(r"^\$ (replisim check .*\\\n.*)", readme, flags=re.M)
    short, = set(re.findall(r"^\$ (replisim check .*)", guide, flags=re.M))
    load = [f"--{key} {value}" for key, value in re.findall(r'^(\w+) = "?([^" ]+)', guide, flags=re.M)]
    assert command.replace("\\", "").split() == " ".join([short, *load]).split(), command
    env = os.environ | {"PATH": os.environ["RUNNER_TEMP"] + "/replisim-program/bin:" + os.environ["PATH"]}
    for values, code in (("team: other", 0), ("age: 8000", 1)):
        render(sources, {"prod.yaml": values, "scenarios/named.lua": ""})
        shutil.copy("rendered.yaml", "new.yaml")
        smaller = command.replace("--data 10GiB", f"{LOAD} --only steady")
        assert subprocess.run(["sh", "-c", smaller], env=env, check=False).returncode == code, values


def main() -> None:
    program, sources = sys.argv[1:]
    prepare(program, sources)
    write("kubeconfig", "")
    os.environ["KUBECONFIG"] = os.path.abspath("kubeconfig")
    os.mkdir("repository")
    os.chdir("repository")
    make_repository(program)
    for check in (check_harmless, check_harm, check_config, check_settings, check_broken_steps, check_cache, check_commands):
        check(sources)


if __name__ == "__main__":
    main()
