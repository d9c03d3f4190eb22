"""A server that answers only fetches, with switchable mistakes. It serves the folder `store`, in which only db/a is
registered, on a free loopback port that it prints.

usage: faulty_server.py MISTAKE,... [PORT]
"""
import hashlib
import hmac
import json
import os
import socket
import struct
import sys
import threading
import time
from pathlib import Path
from typing import Any

MISTAKES = sys.argv[1].split(",")
SECRET = os.environ["ARC_CLUSTER_SHARED_SECRET"].encode()
CONTENT = Path("store/db/a").read_bytes()
SHA256 = hashlib.sha256(CONTENT).hexdigest()
KEYS: dict[str, Any] = {"path": "", "node_id": "", "nonce": "", "timestamp": 0, "hmac": "", "byte_offset": 0,
                        "bound_hmac": ""}
nonces: set[str] = set()
lock, body_lock = threading.Lock(), threading.Lock()
accepting = threading.Condition()
shared = os.open("store/db/a", os.O_RDONLY)
leaked: list[object] = []
cached: list[bytearray] = []


def has(mistake: str) -> bool:
    return mistake in MISTAKES


def receive(link: socket.socket, size: int, deadline: float) -> bytes:
    data = b""
    while len(data) < size:
        link.settimeout(10 if has("timeout-per-read") else max(deadline - time.monotonic(), 0.001))
        try:
            piece = link.recv(size - len(data))
        except TimeoutError:
            if has("timeout-on-accept"):  # An expired connection is closed only when another arrives.
                with accepting:
                    accepting.wait()
            raise
        data += piece
        if not piece and has("leaks-unfinished"):
            leaked.append(data)
        if not piece or (has("single-read") and len(data) < size < 4096):
            raise EOFError
    return data


def send(link: socket.socket, ack: dict[str, Any]) -> None:
    payload = json.dumps(ack).encode()
    link.sendall(struct.pack(">IB", len(payload) + 1, 0x21) + payload)


def mac(*fields: object) -> str:
    return hmac.new(SECRET, "\0".join(map(str, fields)).encode(), "sha256").hexdigest()


def is_new(nonce: str) -> bool:
    if has("nonce-race"):
        was_new = nonce not in nonces
        time.sleep(0.002)
        nonces.add(nonce)
        return was_new
    with lock:
        if has("small-memory") and len(nonces) > 100:
            return False
        if has("forgets-nonces") and len(nonces) > 100:
            nonces.clear()
        was_new = nonce not in nonces
        nonces.add(nonce)
        return was_new


def authenticate(fetch: dict[str, Any]) -> str:
    """Returns the text of the refusal, or an empty one."""
    nonce, sender, path, stamp = fetch["nonce"], fetch["node_id"], fetch["path"], fetch["timestamp"]
    right, age = mac(nonce, sender, "arc-cluster", path, stamp), int(time.time()) - stamp
    second = mac("fetch", nonce, sender, "faulty", "arc-cluster", path, fetch["byte_offset"], stamp)
    if has("nonce-before-mac") and not is_new(nonce):
        return "replayed"
    has_nul = "\0" in nonce + sender + path and not has("accepts-nul")
    if fetch["hmac"] != right[:len(fetch["hmac"]) if has("mac-prefix") else 64] or has_nul:
        if has("tells-secret"):
            return "the key is " + SECRET.decode()
        return "expected " + right if has("tells-mac") else "wrong MAC"
    if fetch["bound_hmac"] not in ("", second) and not has("ignores-second-mac"):
        return "wrong second MAC"
    if (age if has("future") else abs(age)) > (299 if has("narrow-window") else 300):
        return "stale"
    return "" if has("nonce-before-mac") or is_new(nonce) else "replayed"


def check(fetch: dict[str, Any]) -> tuple[str, str]:
    """Returns the code and the text of the refusal. An invalid path gets `manifest`, unlike in the model."""
    path = os.path.normpath(fetch["path"]) if has("normalises") else fetch["path"]
    is_known = path == "db/a" or (has("no-manifest") and path == "db/stray")
    if has("manifest-first") and not is_known:
        return "manifest", ""
    if text := authenticate(fetch):
        return "auth", text
    if has("checks-paths") and {"", ".", ".."} & set(path.split("/")):
        return "invalid_path", ""
    if not is_known:
        return "unknown" if has("wrong-code") and "." not in path else "manifest", ""
    if has("broken-disk"):
        return "backend", ""
    return ("", "") if 0 <= fetch["byte_offset"] < len(CONTENT) + has("offset-at-end") else ("bad_offset", "")


def send_body(link: socket.socket, offset: int) -> None:
    if has("shared-position"):
        os.lseek(shared, offset, os.SEEK_SET)
        while piece := os.read(shared, 65536):
            link.sendall(piece)
    elif has("zeros") or (has("rare-damage") and len(nonces) % 20 == 0):
        link.sendall(bytes(len(CONTENT) - offset))
    elif has("drops-unsent") and 10000 < len(CONTENT) - offset < 300000:
        link.sendall(CONTENT[offset:])
        time.sleep(0.05)  # The reset must come within a stall of 300 ms, even on a busy host.
        link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    elif has("no-seek"):
        link.sendall(CONTENT[:len(CONTENT) - offset])
    elif has("partial-write"):
        link.send(CONTENT[offset:])
    elif has("global-lock"):
        with body_lock:
            link.sendall(CONTENT[offset:])
    else:
        link.sendall(CONTENT[offset:])


def leak(code: str, path: str, offset: int) -> None:
    if has("leaks-descriptor") and code == "bad_offset":
        leaked.append(os.dup(shared))
    if has("leaks-on-long-path") and len(path) > 200:
        leaked.append(os.dup(shared))
    if has("leaks-thread") and code == "manifest":
        threading.Thread(target=threading.Event().wait, daemon=True).start()
    if has("leaks-body") and not code:
        leaked.append(bytearray(CONTENT))
    # The remaining three are not mistakes, since they have a limit.
    if has("closes-late") and code == "bad_offset":
        threading.Timer(3, os.close, [os.dup(shared)]).start()
    if has("caches-bodies") and not code and len(cached) < 100:
        cached.append(bytearray(CONTENT))
    if has("caches-tails") and not code and offset == 1 and len(cached) < 100:
        cached.append(bytearray(CONTENT))


def serve(link: socket.socket) -> None:
    deadline = time.monotonic() + (3 if has("short-timeout") else 10)
    (length,) = struct.unpack(">I", receive(link, 4, deadline))
    if not 0 < length <= 1 << 20:
        return
    frame = receive(link, length, time.monotonic() + 10 if has("timeout-per-part") else deadline)
    message = json.loads(frame[1:].decode())
    fetch = {key: message.get(key, zero) for key, zero in KEYS.items()}
    if frame[0] != 0x20 or any(type(fetch[key]) is not type(zero) for key, zero in KEYS.items()):
        return
    link.settimeout(10 if has("body-timeout") else 120)
    code, text = check(fetch)
    offset = fetch["byte_offset"]
    leak(code, fetch["path"], offset)
    if has("logs"):
        print("request at offset", offset, flush=True)
    time.sleep(0.2 if has("very-slow") else 0.01 * has("slow"))
    if has("crash") and offset < 0:
        print("negative offset", flush=True)
        # An exit alone can close this link first, and the client's next connection would then succeed now and then.
        listener.shutdown(socket.SHUT_RDWR)
        os._exit(7)
    if code:
        send(link, {"status": "error", "code": code, "error": text, "size_bytes": 0, "sha256": ""})
    if not code or (has("no-return") and text == "stale"):
        size = len(CONTENT) - (0 if has("whole-size") else offset)
        send(link, {"status": "ok", "size_bytes": size, "sha256": SHA256, "byte_offset": offset})
        send_body(link, offset)


def serve_and_close(link: socket.socket) -> None:
    with link:
        try:
            serve(link)
            if has("dies-of-reset"):  # Wait for the client's close, which may be a reset.
                link.shutdown(socket.SHUT_WR)
                link.recv(1)
        except ConnectionResetError:
            if has("dies-of-reset"):
                os._exit(8)
        except (OSError, EOFError, ValueError, AttributeError, RecursionError):
            pass


listener = socket.create_server(("127.0.0.1", int(sys.argv[2]) if len(sys.argv) > 2 else 0), backlog=128)
print("port", listener.getsockname()[1], flush=True)
while True:
    try:
        accepted = listener.accept()[0]
    except OSError:  # The mistake "crash" has shut the listener down.
        os._exit(7)
    with accepting:
        accepting.notify_all()
    accepted.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    if has("one-thread"):
        serve_and_close(accepted)
    else:
        threading.Thread(target=serve_and_close, args=(accepted,), daemon=True).start()
