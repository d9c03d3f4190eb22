"""Runs etcd, kube-apiserver, kube-controller-manager and kube-scheduler on 127.0.0.1.

There is no kubelet and no storage. Callers create the Nodes, and set the status of pods.
"""

import http.client
import json
import os
import secrets
import shutil
import socket
import ssl
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Object = dict[str, Any]

HOST = "127.0.0.1"
PROGRAMS = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]
# None of these controllers contacts anything but the API server.
CONTROLLERS = ["statefulset", "deployment", "replicaset", "disruption", "resourcequota"]
TIMEOUT_S = 120


@dataclass
class Response:
    status: int
    body: Object

    @property
    def is_ok(self) -> bool:
        return self.status < 300


def find_programs() -> dict[str, str] | None:
    """Looks in $REPLISIM_KUBERNETES_BIN, or else on the PATH. Returns None if a program is missing."""
    folder = os.environ.get("REPLISIM_KUBERNETES_BIN")
    found = {name: shutil.which(name, path=folder) or "" for name in PROGRAMS}
    return found if all(found.values()) else None


def free_ports(count: int) -> list[int]:
    sockets = [socket.create_server((HOST, 0)) for _ in range(count)]
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


class ControlPlane:
    """A context manager. `folder` receives the data, the logs and the file `kubeconfig`."""

    def __init__(self, programs: dict[str, str], folder: Path) -> None:
        self.programs = programs
        self.folder = folder
        self.token = secrets.token_hex(16)
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.etcd_port, self.peer_port, self.port = free_ports(3)
        self.certificate = folder / "apiserver.crt"
        self.connection: http.client.HTTPSConnection | None = None

    def __enter__(self) -> "ControlPlane":
        try:
            self.start_etcd()
            self.start_api_server()
            self.start_controllers()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        for process in reversed(self.processes.values()):
            process.kill()
            process.wait()

    def spawn(self, name: str, *arguments: str) -> None:
        # The environment is empty, so that no proxy, kubeconfig or ETCD_* variable of the user applies.
        with open(self.folder / f"{name}.log", "wb") as log:
            self.processes[name] = subprocess.Popen(
                [self.programs[name], *arguments], env={"GOGC": "200"}, cwd=self.folder,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def start_etcd(self) -> None:
        clients, peers = f"http://{HOST}:{self.etcd_port}", f"http://{HOST}:{self.peer_port}"
        self.spawn("etcd", "--data-dir=etcd", f"--listen-client-urls={clients}",
                   f"--advertise-client-urls={clients}", f"--listen-peer-urls={peers}",
                   f"--initial-advertise-peer-urls={peers}", f"--initial-cluster=default={peers}")

    def start_api_server(self) -> None:
        (self.folder / "tokens.csv").write_text(f"{self.token},admin,admin,system:masters\n")
        # The server generates apiserver.key, which also signs the tokens of service accounts. The disabled admission
        # plugins would dial webhooks, need a kubelet, or look for objects that a real cluster may already have.
        self.spawn("kube-apiserver", f"--etcd-servers=http://{HOST}:{self.etcd_port}",
                   f"--bind-address={HOST}", f"--advertise-address={HOST}", f"--secure-port={self.port}",
                   "--endpoint-reconciler-type=none", f"--cert-dir={self.folder}", "--token-auth-file=tokens.csv",
                   "--anonymous-auth=false", "--authorization-mode=AlwaysAllow", "--allow-privileged",
                   f"--service-account-issuer=https://{HOST}:{self.port}", "--service-account-key-file=apiserver.key",
                   "--service-account-signing-key-file=apiserver.key", "--service-cluster-ip-range=10.96.0.0/16",
                   "--enable-priority-and-fairness=false", "--profiling=false",
                   "--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook,ServiceAccount,"
                   "Priority,RuntimeClass,TaintNodesByCondition,StorageObjectInUseProtection")
        self.wait_until("the API server is ready", self.is_ready, 0.5)
        (self.folder / "kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": f"https://{HOST}:{self.port}",
                                                      "certificate-authority": str(self.certificate)}}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))

    def start_controllers(self) -> None:
        common = ["--kubeconfig=kubeconfig", f"--bind-address={HOST}", "--secure-port=0", "--leader-elect=false",
                  "--kube-api-qps=500", "--kube-api-burst=500"]
        names = ",".join(f"{name}-controller" for name in CONTROLLERS)
        self.spawn("kube-controller-manager", *common, f"--controllers={names}")
        self.spawn("kube-scheduler", *common)

    def is_ready(self) -> bool:
        try:
            return self.request("GET", "/readyz").is_ok
        except (OSError, http.client.HTTPException):
            self.connection = None
            return False

    def wait_until(self, claim: str, test: Callable[[], object], period_s: float = 0.05) -> None:
        deadline = time.monotonic() + TIMEOUT_S
        while not test():
            for name, process in self.processes.items():
                if process.poll() is not None:
                    raise RuntimeError(f"{name} exited:\n" + (self.folder / f"{name}.log").read_text()[-2000:])
            if time.monotonic() > deadline:
                raise TimeoutError(f"timed out waiting until {claim}")
            time.sleep(period_s)

    def request(self, method: str, path: str, body: Object | None = None) -> Response:
        """The body of a PATCH is a JSON merge patch."""
        if self.connection is None or self.connection.sock is None:
            context = ssl.create_default_context(cafile=self.certificate)
            self.connection = http.client.HTTPSConnection(HOST, self.port, context=context, timeout=TIMEOUT_S)
        media_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        self.connection.request(method, path, None if body is None else json.dumps(body).encode(),
                                {"Authorization": f"Bearer {self.token}", "Content-Type": media_type})
        answer = self.connection.getresponse()
        text = answer.read().decode()
        return Response(answer.status, json.loads(text) if text.startswith("{") else {"message": text})

    def must(self, method: str, path: str, body: Object | None = None) -> Object:
        """Like `request`, but raises an error unless the request succeeds."""
        response = self.request(method, path, body)
        if not response.is_ok:
            raise RuntimeError(f"{method} {path}: {response.body.get('message')}")
        return response.body
