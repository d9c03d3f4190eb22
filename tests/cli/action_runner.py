"""Runs the steps of .github/actions/check as a workflow would, with the real gh against a mock of GitHub's API.

usage: action_runner.py PROGRAM SOURCES

The program stands in for a cache hit. gh reaches the mock through a Unix socket, and so contacts nothing else.
"""
import hashlib
import http.server
import io
import itertools
import json
import os
import pathlib
import re
import shutil
import socketserver
import subprocess
import sys
import tarfile
import threading
import unittest.mock
from typing import Any, NamedTuple

import yaml  # type: ignore[import]

BOT = "github-actions[bot]"
PAGE_SIZE = 2
DEFAULT_BRANCH = "refs/heads/main"


class CacheEntry(NamedTuple):
    ref: str
    key: str
    archive: bytes


comments: list[dict[str, Any]] = []
cache: list[CacheEntry] = []  # from the oldest to the newest
run_ids = itertools.count(1)


class Api(http.server.BaseHTTPRequestHandler):
    def answer(self, status: int, document: Any, link: str = "") -> None:
        body = json.dumps(document).encode()
        self.send_response(status)
        for name, value in (("Content-Type", "application/json"), ("Content-Length", str(len(body))), ("Link", link)):
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        assert self.path.startswith("/repos/team/chart/issues/7/comments?")
        page = int((re.findall(r"[?&]page=(\d+)", self.path) or ["1"])[0])
        link = f'<https://api.github.com/repos/team/chart/issues/7/comments?page={page + 1}>; rel="next"'
        self.answer(200, comments[(page - 1) * PAGE_SIZE:page * PAGE_SIZE], link if page * PAGE_SIZE < len(comments) else "")

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path == "/graphql":
            return self.answer(200, {"data": {"viewer": {"login": BOT}}})
        if self.headers["Authorization"].endswith("read-only"):
            return self.answer(403, {"message": "Resource not accessible by integration"})
        if len(request["body"]) > 65536:
            return self.answer(422, {"message": "Body is too long"})
        if self.command == "PATCH":
            comments[int(self.path.removeprefix("/repos/team/chart/issues/comments/"))]["body"] = request["body"]
        else:
            assert self.path == "/repos/team/chart/issues/7/comments"
            add_comment(BOT, request["body"])
        return self.answer(200, {})

    do_PATCH = do_POST

    def log_message(self, *_: Any) -> None:
        pass


def add_comment(author: str, body: str) -> None:
    comments.append({"id": len(comments), "user": {"login": author}, "body": body})


def read_outputs() -> dict[str, str]:
    with open(os.environ["GITHUB_OUTPUT"], encoding="utf-8") as file:
        return dict(line.rstrip("\n").split("=", 1) for line in file)


def expand(text: str, values: dict[str, str]) -> str:
    return re.sub(r"\$\{\{ (\S+) }}", lambda match: values[match[1]], text)


def holds(condition: str, values: dict[str, str]) -> bool:
    """Evaluates the `if` of a step, which must be a conjunction of inequalities."""
    terms = condition.strip("${} ").removeprefix("!cancelled() && ").split(" && ")
    return all(values.get(name, "") != text.strip("'") for name, text in (term.split(" != ") for term in terms))


def find_in_cache(ref: str, keys: list[str]) -> CacheEntry | None:
    """Searches as GitHub does: the job's branch before the default branch, each key in turn, and the newest entry first."""
    for scope, key in itertools.product((ref, DEFAULT_BRANCH), keys):
        for entry in reversed(cache):
            if entry.ref == scope and entry.key.startswith(key):
                return entry
    return None


def use_cache(step: dict[str, Any], values: dict[str, str]) -> None:
    """Restores or saves the runs. As at GitHub, an entry is never replaced."""
    if "if" in step and not holds(step["if"], values):
        return
    given = {name: expand(text, values) for name, text in step["with"].items()}
    ref, key = values["github.ref"], given["key"]
    assert len(key) <= 512 and "," not in key, key
    if "/restore@" in step["uses"]:
        if entry := find_in_cache(ref, [key, *given.get("restore-keys", "").split()]):
            with tarfile.open(fileobj=io.BytesIO(entry.archive)) as archive:
                archive.extractall(given["path"])
    elif os.path.exists(given["path"]) and not any((entry.ref, entry.key) == (ref, key) for entry in cache):
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w") as archive:
            archive.add(given["path"], ".")
        cache.append(CacheEntry(ref, key, packed.getvalue()))


def run_action(skipped: tuple[str, ...] = ("build",), **inputs: str) -> dict[str, int]:
    """Returns the exit code of each shell step."""
    with open(os.environ["GITHUB_ACTION_PATH"] + "/action.yml", encoding="utf-8") as file:
        action = yaml.safe_load(file)
    values = {f"inputs.{name}": inputs.get(name, about.get("default")) for name, about in action["inputs"].items()}
    values |= {"github.event.pull_request.number": "7", "github.event.pull_request.head.sha": "abc123",
               "github.event.pull_request.body": inputs.get("body", ""),
               "inputs.token": inputs.get("token", "writable")}
    event = os.environ.get("GITHUB_EVENT_NAME", "pull_request")
    values |= {"github.event_name": event, "github.run_id": str(next(run_ids)), "github.run_attempt": "1",
               "github.ref": "refs/pull/7/merge" if event == "pull_request" else DEFAULT_BRANCH}
    folder = "replisim-" + values["inputs.name"]
    for path in (pathlib.Path(folder), *pathlib.Path(os.environ["RUNNER_TEMP"]).glob("*.runs*")):
        shutil.rmtree(path, ignore_errors=True)
    codes = {}
    pathlib.Path(os.environ["GITHUB_OUTPUT"]).write_text("", encoding="utf-8")
    for step in action["runs"]["steps"]:
        if "runs-prefix" in step.get("with", {}).get("key", "") and "steps.prepare.outputs.runs" in values:
            use_cache(step, values)
        name = step.get("run", "").rpartition(" ")[2]
        is_wanted = name != "unpack" or holds(step["if"], values)
        if name and name not in skipped and is_wanted:
            assert "${{" not in step["run"], "a shell would read an input as code"
            env = {key: expand(text, values) for key, text in step.get("env", {}).items()}
            codes[name] = subprocess.run(["bash", "-ec", step["run"]], env=os.environ | env, check=False).returncode
            values |= {f"steps.{name}.outputs.{key}": text for key, text in read_outputs().items()}
    return codes


def prepare(program: str, sources: str) -> None:
    here = os.getcwd()
    for folder in ("temp/replisim-program/bin", "gh"):
        os.makedirs(folder)
    os.symlink(program, "temp/replisim-program/bin/replisim")
    with open("gh/config.yml", "w", encoding="utf-8") as file:
        file.write(f"http_unix_socket: {here}/api.socket\n")
    threading.Thread(target=socketserver.UnixStreamServer("api.socket", Api).serve_forever, daemon=True).start()
    os.environ.update(GITHUB_ACTION_PATH=f"{sources}/.github/actions/check", RUNNER_TEMP=f"{here}/temp",
                      GITHUB_OUTPUT=f"{here}/outputs.txt", GITHUB_REPOSITORY="team/chart", GITHUB_RUN_ID="1",
                      GITHUB_SERVER_URL="https://github.com", GH_CONFIG_DIR=f"{here}/gh", GH_NO_UPDATE_NOTIFIER="1")


def check_arguments() -> None:
    """Replaces the program with one that prints its arguments."""
    program = pathlib.Path("temp/replisim-program/bin/replisim")
    program.rename("real")
    program.write_text('#!/bin/sh\necho "$* "\n', encoding="utf-8")
    program.chmod(0o755)
    budgets: list[tuple[dict[str, str], str]] = [
        ({}, "20m"), ({"budget": "1m30s"}, "1m30s"), ({"options": "--budget\n1.5h"}, "1.5h"),
        ({"options": "--budget=90"}, "90"), ({"scenarios": ""}, "20m"), ({"budget": ""}, "")]
    for inputs, total in budgets:
        run_action(("build", "comment"), **{"manifests": "a.yaml", "scenarios": "own"} | inputs)
        arguments = pathlib.Path("temp/replisim-check.md").read_text(encoding="utf-8")
        assert re.findall(r"--budget[= ](\S*)", arguments) == ([total] if total else []), arguments
        assert "--fill-cache" not in arguments, arguments
    pathlib.Path("real").replace(program)


def check_arm_runner() -> None:
    os.mkdir("arm")
    pathlib.Path("arm/uname").write_text("#!/bin/sh\necho aarch64\n", encoding="utf-8")
    os.chmod("arm/uname", 0o755)
    with unittest.mock.patch.dict(os.environ, PATH=f"{os.getcwd()}/arm:{os.environ['PATH']}"):
        codes = run_action(("set-aside", "check"), manifests="a.yaml")
    assert codes == {"prepare": 2, "build": 2, "comment": 0}, codes
    assert re.search("ERROR.*only on x86-64, but this runner is aarch64", comments[3]["body"], re.S), comments


def main() -> None:
    program, sources = sys.argv[1:]
    prepare(program, sources)
    odd = "-a $(touch hacked) *.yaml"
    shutil.copy(f"{sources}/tests/data/check/ordered-ready.yaml", odd)
    options = "--data 1MiB --seeds 1\n--only delete-all --no-fixes --no-strict --accept $(touch${IFS}hacked)"
    others = [("mallory", "<!-- replisim-check -->\nPASS"), (BOT, "Another action quotes <!-- replisim-check -->"), ("ann", "")]
    for author, body in others:
        add_comment(author, body)

    codes = run_action(manifests=odd + "\n", options=options, baseline="known.json")
    assert codes == {"prepare": 0, "set-aside": 0, "check": 1, "comment": 0}, codes
    assert len(comments) == 4 and "replisim check: FAIL" in comments[3]["body"], comments
    assert "\nreplisim-accept: delete-all/" in comments[3]["body"], comments
    assert sorted(os.listdir("replisim-check")) == [".replisim-files", "check.json", "delete-all.lua", "index.html", "junit.xml"]

    shutil.copy("replisim-check/check.json", "known.json")
    accepting = "replisim-accept: delete-all/stuck/db"
    closed = "<details><!-- a --></details>\r\n"
    assert run_action(manifests=odd, options=options, body=f"{closed}Reviewed.\r\n{accepting}\r\n")["check"] == 0
    assert "delete-all/stuck/db" in comments[3]["body"], comments
    for body in (f"> {accepting}", f"{accepting} $(touch hacked)", "replisim-accept: x --help"):
        assert run_action(manifests=odd, options=options, body=body)["check"] == 1, body
    for opening in ("<!-- a -->\n<!--\n\n", "<details>\n\n", "[//]: # (\n", '<a title="\n', "- ", "<?x\n\n",
                    "<details><details></details>\n\n", "<details><!-- </details> -->\n\n"):
        assert run_action(manifests=odd, options=options, body=opening + accepting)["check"] == 1, opening
        assert "of the description accepts nothing" in comments[3]["body"], opening

    for prose in ("Bumps the upstream action to v2.", "Does replisim accept this?", "See replisim-action."):
        run_action(manifests=odd, options=options, body=prose)
        assert "accepts nothing" not in comments[3]["body"], prose
    for attempt in ("replisim accept: a/b", "replsim-acept: a/b", "Replisim accept a/b"):
        run_action(manifests=odd, options=options, body=attempt)
        assert "accepts nothing" in comments[3]["body"], attempt

    run_action(("build", "check", "comment"), manifests=odd)
    assert "NO VERDICT" in comments[3]["body"] and "FAIL" not in comments[3]["body"], comments

    assert run_action(manifests=odd, options="--seeds 1000 --no-strict", budget="1ms")["check"] == 3
    assert len(comments) == 4 and "replisim check: INCOMPLETE" in comments[3]["body"], comments

    assert run_action(manifests=odd, options=options, baseline="known.json")["check"] == 0
    assert len(comments) == 4 and "replisim check: PASS" in comments[3]["body"], comments

    assert run_action(("build",), manifests=odd, options=options, **{"from": odd})["check"] == 0
    assert "affects nothing that is simulated" in comments[3]["body"], comments

    os.environ["GITHUB_STEP_SUMMARY"] = "summary.md"
    assert run_action(manifests="absent.yaml", name="check-2")["check"] == 2
    with open("summary.md", encoding="utf-8") as file:
        assert "absent.yaml" in file.read()
    assert len(comments) == 5 and re.search(r"ERROR.*\n    [^\n]*absent.yaml", comments[4]["body"], re.S), comments
    assert "replisim check: PASS" in comments[3]["body"]

    assert run_action(("build", "check"), manifests=odd, token="read-only")["comment"] == 0
    assert "replisim check: PASS" in comments[3]["body"]
    run_action(("build", "check"), manifests=odd)
    assert len(comments) == 5 and "could not be installed" in comments[3]["body"], comments

    check_arguments()
    check_arm_runner()

    with tarfile.open("-release.tar.gz", "w:gz") as archive:
        archive.add("temp/replisim-program", "replisim-1.0")
    shutil.rmtree("temp/replisim-program")
    with open("-release.tar.gz", "rb") as packed:
        checksum = hashlib.sha256(packed.read()).hexdigest()
    codes = run_action(("build", "comment"), manifests=odd, options="--help", tarball=packed.name, sha256=checksum)
    assert codes == {"prepare": 0, "unpack": 0, "set-aside": 0, "check": 0}, codes
    for wrong in ("", "0" * 64):
        assert run_action(("prepare", "build", "set-aside", "check", "comment"), tarball=packed.name, sha256=wrong) == {"unpack": 2}
        assert not os.path.exists("temp/replisim-program-unpacked")

    assert run_action(manifests=odd, name="a --> b")["prepare"] == 2
    assert [(each["user"]["login"], each["body"]) for each in comments[:3]] == others
    assert not os.path.exists("hacked")


if __name__ == "__main__":
    main()
