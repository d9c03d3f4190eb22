"""A model-written fetch client with the interface of docs/internals/wire.md 12.8.

usage: fetch_client.py [VARIANT...] ADDRESS PATH SIZE SHA256 FOLDER

Without a variant it is correct, as it is with `retries`, `never-resumes` or `delayed-once`. Each other variant is a mistake.
"""
import hashlib
import hmac
import json
import os
import socket
import struct
import sys
import time

*VARIANTS, ADDRESS, PATH, SIZE_TEXT, SHA256, FOLDER = sys.argv[1:]
SIZE, FINAL = int(SIZE_TEXT), os.path.join(FOLDER, PATH)
PART = FINAL + ".part"
CLUSTER = os.environ["ARC_CLUSTER_CLUSTER_NAME"]
TIMEOUT_S = int(os.environ["ARC_CLUSTER_REPLICATION_FETCH_TIMEOUT_MS"]) / 1000


def is_first(folder: str) -> bool:
    """Creates the folder. Returns False if an earlier process has done so."""
    try:
        os.mkdir(folder)
    except FileExistsError:
        return False
    return True


def sign(*fields: object) -> str:
    secret = os.environ["ARC_CLUSTER_SHARED_SECRET"].encode()
    return hmac.new(secret, "\0".join(map(str, fields)).encode(), "sha256").hexdigest()


def request(offset: int) -> bytes:
    nonce = SHA256 if "same-nonce" in VARIANTS else os.urandom(32).hex()
    now = int(time.time()) * (1000 if "milliseconds" in VARIANTS else 1)
    peer_id = "other" if "wrong-addressee" in VARIANTS else os.environ["REPLISIM_PEER_ID"]
    path = PATH.lower() if "lowercase-path" in VARIANTS else PATH
    text = json.dumps({"path": path, "node_id": "client", "nonce": nonce, "timestamp": now, "byte_offset": offset,
                       "hmac": sign(nonce, "client", CLUSTER, PATH, now),
                       "bound_hmac": sign("fetch", nonce, "client", peer_id, CLUSTER, PATH, offset, now)}).encode()
    return struct.pack(">IB", len(text) + 1, 0x20) + text


def read_some(peer: socket.socket, count: int, deadline: float) -> bytes:
    peer.settimeout(TIMEOUT_S if "sliding-timeout" in VARIANTS else max(deadline - time.monotonic(), 1e-6))
    piece = peer.recv(min(count, 1 << 18))
    if not piece:
        raise ValueError("the answer ends early")
    return piece


def read(peer: socket.socket, count: int, deadline: float) -> bytes:
    data = bytearray()
    while len(data) < count:
        data += read_some(peer, count - len(data), deadline)
    return bytes(data)


def read_ack(peer: socket.socket, offset: int, deadline: float) -> object:
    """Returns the hash that the file must have."""
    length = int.from_bytes(read(peer, 4, deadline), "big")
    if length == 0 or length > 1 << 20 and "any-length" not in VARIANTS:
        raise ValueError("invalid length")
    frame = read(peer, length, deadline)
    ack = json.loads(frame[1:])
    if frame[0] != 0x21 or not isinstance(ack, dict) and "any-json" not in VARIANTS:
        raise ValueError("not an ack")
    if ack.get("status") != "ok":
        if ack.get("code") == "bad_offset" and "keeps-offset" not in VARIANTS:
            os.remove(PART)
        raise ValueError("refused")
    wanted = ack.get("sha256") if "hash-from-ack" in VARIANTS else SHA256
    fields = ack.get("byte_offset", 0), ack.get("size_bytes", 0), ack.get("sha256")
    if fields != (offset, SIZE - offset, wanted) and "any-ack" not in VARIANTS:
        raise ValueError("the ack does not match")
    return wanted


def publish(wanted: object, offset: int) -> None:
    path = FINAL if "renames-first" in VARIANTS else PART
    os.rename(PART, path)
    with open(path, "rb") as file:
        digest = hashlib.sha256(file.read()).hexdigest()
    is_right = digest[:8] == SHA256[:8] if "hash-prefix" in VARIANTS else digest == wanted
    if not is_right and not (offset and "trusts-resumed" in VARIANTS):
        os.remove(path)
        raise ValueError("wrong hash")
    os.rename(path, FINAL)


def fetch() -> None:
    offset = os.path.getsize(PART) if os.path.exists(PART) else 0
    if offset == SIZE > 0 and "trusts-full-part" in VARIANTS:
        os.rename(PART, FINAL)
        return
    if offset >= SIZE and "keeps-offset" not in VARIANTS or "never-resumes" in VARIANTS:
        offset = 0
    host, port = ADDRESS.split(":")
    deadline = time.monotonic() + TIMEOUT_S
    with socket.create_connection((host, int(port)), TIMEOUT_S) as peer, open(PART, "ab" if offset else "wb", 0) as part:
        if "stale-lock" in VARIANTS and SIZE == 2:
            os.remove(PART)  # Only the lock remains.
        peer.sendall(request(offset))
        wanted = read_ack(peer, offset, min(deadline, time.monotonic() + 15))
        if "restarts-timeout" in VARIANTS:
            deadline = time.monotonic() + TIMEOUT_S
        if SIZE == 1 and "-fetch." in PATH and "delayed-once" in VARIANTS and is_first("delayed"):
            time.sleep(TIMEOUT_S)  # as on an overloaded host
            raise ValueError("timeout")
        while part.tell() < SIZE:
            part.write(read_some(peer, 65536 if "takes-surplus" in VARIANTS else SIZE - part.tell(), deadline))
    publish(wanted, offset)


def main() -> int:
    os.makedirs(os.path.dirname(FINAL), exist_ok=True)
    if "stale-lock" in VARIANTS and not is_first(FINAL + ".lock"):
        return 75
    if SIZE == 20000 and "fails-once" in VARIANTS and is_first("failed"):
        return 75
    for _ in range(1000 if "never-gives-up" in VARIANTS else 3 if "retries" in VARIANTS else 1):
        try:
            fetch()
            return 0
        except (OSError, ValueError, RecursionError) as error:
            print(error, os.environ["ARC_CLUSTER_SHARED_SECRET"])  # replisim must hide the secret.
    hoard = b"x" * (530 << 20 if "hoards" in VARIANTS else 0)
    if hoard or "lingers" in VARIANTS:
        time.sleep(60)
    return 0 if "always-succeeds" in VARIANTS else 75


sys.exit(main())
