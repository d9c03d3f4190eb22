"""Drives a headless Chromium through the DevTools protocol, over a pair of pipes."""
import fcntl
import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any


def find_program() -> str | None:
    return shutil.which("chromium") or shutil.which("chromium-browser") or shutil.which("google-chrome")


class Chromium:
    """One browser with one tab. `errors` collects exceptions and what the browser logs, such as refused scripts."""

    def __init__(self, program: str, profile: Path) -> None:
        pipes = os.pipe() + os.pipe()
        commands_in, commands, answers, answers_out = (fcntl.fcntl(end, fcntl.F_DUPFD_CLOEXEC, 10) for end in pipes)
        for end in pipes:
            os.close(end)

        def connect() -> None:  # Chromium expects the pipes at these numbers.
            os.dup2(commands_in, 3)
            os.dup2(answers_out, 4)

        self.process = subprocess.Popen(
            [program, "--headless", "--remote-debugging-pipe", "--disable-gpu", "--disable-quic", "--no-first-run",
             "--disable-background-networking", "--disable-component-update", "--disable-sync", "--hide-scrollbars",
             f"--user-data-dir={profile}", *(["--no-sandbox"] if os.getuid() == 0 else []), "about:blank"],
            preexec_fn=connect, close_fds=False, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        os.close(commands_in)
        os.close(answers_out)
        self.commands, self.answers = os.fdopen(commands, "wb"), answers
        self.received = b""
        self.count = 0
        self.is_loaded = False
        self.errors: list[str] = []
        self.session: dict[str, str] = {}
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self.session = {"sessionId": self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]}
        for domain in "Page", "Runtime", "Log":
            self.call(f"{domain}.enable")

    def receive(self) -> Any:
        while b"\0" not in self.received:
            more = os.read(self.answers, 1 << 20)
            if not more:
                raise EOFError("the browser has exited")
            self.received += more
        text, self.received = self.received.split(b"\0", 1)
        message = json.loads(text)
        self.is_loaded |= message.get("method") == "Page.loadEventFired"
        if message.get("method") in ("Runtime.exceptionThrown", "Log.entryAdded", "Runtime.consoleAPICalled"):
            self.errors.append(json.dumps(message["params"]))
        return message

    def call(self, method: str, **params: Any) -> Any:
        self.count += 1
        command = {"id": self.count, "method": method, "params": params, **self.session}
        self.commands.write(json.dumps(command).encode() + b"\0")
        self.commands.flush()
        while (message := self.receive()).get("id") != self.count:
            pass
        if "error" in message:
            raise RuntimeError(f"{method}: {message['error']}")
        return message["result"]

    def evaluate(self, expression: str) -> Any:
        answer = self.call("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True)
        if "exceptionDetails" in answer:
            raise RuntimeError(f"{expression}: {answer['result']}")
        return answer["result"].get("value")

    def open(self, page: Path, width: int, *, height: int = 1200,
             has_scripts: bool = True, has_touch: bool = False) -> None:
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)
        self.call("Emulation.setScriptExecutionDisabled", value=not has_scripts)
        self.call("Emulation.setTouchEmulationEnabled", enabled=has_touch)
        self.is_loaded = False
        self.call("Page.navigate", url=page.resolve().as_uri())
        while not self.is_loaded:
            self.receive()

    def close(self) -> None:
        self.commands.close()  # The browser exits at the end of its commands.
        self.process.wait()
