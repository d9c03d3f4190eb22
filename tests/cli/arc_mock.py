"""A mock of an Arc cluster on loopback, for test_arc_mock.sh. It follows docs/internals/wire.md.

It keeps a list of voters as Arc does: every accepted join votes (26.09: writers only), and the leader removes a member
on its leave notice. Members that joined never cast their vote. The first node leads. The mock prints a line for each
event:

    nodes ADDRESS,...        at the start
    join ID, left ID         a member was added, or removed
    majority lost            the healthy voters are too few; nobody leads from then on
    command                  a forwarded command was accepted
"""
import argparse
import hashlib
import hmac
import json
import os
import socket
import ssl
import struct
import threading
import time
from datetime import datetime
from typing import Any, Optional

Message = dict[str, Any]
Answer = Optional[tuple[int, Message]]
CLUSTER = "arc-cluster"
JOIN, JOIN_RESPONSE, LEADER_INFO, HEARTBEAT, HEARTBEAT_ACK, LEAVE = range(1, 7)
FETCH, FETCH_ACK, FORWARD, FORWARD_ACK = 0x20, 0x21, 0x30, 0x31


def log(line: str) -> None:
    os.write(1, f"{line}\n".encode())


def receive(connection: socket.socket, size: int) -> bytes:
    data = b""
    while len(data) < size:
        piece = connection.recv(size - len(data))
        if not piece:
            raise EOFError
        data += piece
    return data


class Cluster:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.secret = b"" if options.no_secret else os.environ["ARC_CLUSTER_SHARED_SECRET"].encode()
        self.is_26_09 = options.release == "arc-26.09"
        self.sockets = [socket.socket() for _ in range(options.voters)]
        for server in self.sockets:
            server.bind(("127.0.0.1", 0))
        self.addresses = [f"127.0.0.1:{server.getsockname()[1]}" for server in self.sockets]
        self.up_count: int = options.voters - options.down
        self.joined_voters: set[str] = set()
        self.members: set[str] = set()
        self.leader: Optional[int] = 0
        self.connection_count = 0

    def mac(self, fields: list[Any], has_lengths: bool) -> str:
        texts = [(json.dumps(field) if isinstance(field, bool) else str(field)).encode() for field in fields]
        signed = b"".join(b"%d:%s" % (len(text), text) for text in texts) if has_lengths else b"\0".join(texts)
        return hmac.new(self.secret, signed, hashlib.sha256).hexdigest()

    def is_authentic(self, label: str, request: Message, fields_26_09: list[Any]) -> bool:
        fields = [label, request.get("auth_nonce"), request["node_id"], *(fields_26_09 if self.is_26_09 else [CLUSTER]),
                  request.get("auth_timestamp")]
        return not self.secret or request.get("auth_hmac") == self.mac(fields, self.is_26_09)

    def sign(self, answer: Message, fields: list[Any]) -> Message:
        if self.is_26_09:
            answer["auth_timestamp"] = int(time.time())
            answer["auth_hmac"] = self.mac([*fields, answer["auth_timestamp"]], True)
        return answer

    def join_response(self, request: Message, error: str) -> Answer:
        leader = "" if error else "arc-0"
        answer = {"success": not error, "leader_id": leader, "nodes": None, "error": error}
        fields = ["join-resp", request.get("auth_nonce", ""), not error, leader, "", "", error, 0]
        return JOIN_RESPONSE, self.sign(answer, fields)

    def join(self, node: int, request: Message) -> Answer:
        if request["cluster_name"] != CLUSTER:
            mismatch = f"cluster name mismatch: expected {CLUSTER}, got {request['cluster_name']}"
            return self.join_response(request, "authentication failed" if self.is_26_09 else mismatch)
        keys = ("node_name", "role", "cluster_name", "raft_addr", "api_addr", "coord_addr", "version", "core_count")
        if not self.is_authentic("join", request, [request[key] for key in keys]):
            return self.join_response(request, "authentication failed")
        if node != self.leader:
            name, address = ("", "") if self.leader is None else (f"arc-{self.leader}", self.addresses[self.leader])
            answer = {"leader_id": name, "leader_coord_addr": address}
            return LEADER_INFO, self.sign(answer, ["leader-info", request["auth_nonce"], name, address, ""])
        if self.options.slow_join:
            log("joining")
            time.sleep(1)
        self.add(request["node_id"], not self.is_26_09 or request["role"] in ("writer", "standalone"))
        return self.join_response(request, "")

    def add(self, name: str, has_vote: bool) -> None:
        self.members.add(name)
        log(f"join {name}")
        if has_vote:
            self.joined_voters.add(name)
        if 2 * self.up_count <= self.options.voters + len(self.joined_voters):
            self.leader = None
            log("majority lost")
        elif self.options.move_leader:
            self.leader = 1

    def leave(self, node: int, request: Message) -> Answer:
        name = request["node_id"]
        is_authentic = self.is_authentic("leave", request, [CLUSTER, request.get("reason", "")])
        if is_authentic and node == self.leader and name in self.members:
            self.members.remove(name)
            self.joined_voters.discard(name)
            log(f"left {name}")
        return None

    def heartbeat(self, node: int, request: Message) -> Answer:
        sent_ns = int(datetime.fromisoformat(request["timestamp"][:19] + "+00:00").timestamp()) * 10**9
        if not self.is_authentic("heartbeat", request, [CLUSTER, request["state"], request["is_leader"], sent_ns]):
            return None
        return HEARTBEAT_ACK, {"node_id": f"arc-{node}", "timestamp": request["timestamp"]}

    def fetch(self, _node: int, request: Message) -> Answer:
        fields = [request["nonce"], request["node_id"], CLUSTER, request["path"], request["timestamp"]]
        is_authentic = self.secret and request["hmac"] == self.mac(fields, False)
        return FETCH_ACK, {"status": "error", "code": "manifest" if is_authentic else "auth"}

    def forward(self, _node: int, request: Message) -> Answer:
        """The mock never fetches. By default it refuses the files, which ends the suite at once."""
        status, code = ("ok", "") if self.options.take_commands else ("error", "apply_failed")
        if self.options.take_commands:
            log("command")
        answer = {"status": status, "code": code}
        return FORWARD_ACK, self.sign(answer, ["forward-ack", request["nonce"], status, code, ""])

    def serve(self, node: int, connection: socket.socket) -> None:
        handlers = {JOIN: self.join, HEARTBEAT: self.heartbeat, LEAVE: self.leave, FETCH: self.fetch,
                    FORWARD: self.forward}
        try:
            if self.options.tls:
                # Go's server closes without an alert if the first byte does not begin a handshake.
                if connection.recv(1, socket.MSG_PEEK) != b"\x16":
                    return
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
                context.load_cert_chain(*self.options.tls)
                connection = context.wrap_socket(connection, server_side=True)
            (length,) = struct.unpack(">I", receive(connection, 4))
            if not 0 < length <= 1 << 20:
                return
            frame = receive(connection, length)
            self.connection_count += 1
            if self.connection_count in self.options.drop:
                return
            answer = handlers[frame[0]](node, json.loads(frame[1:]))
            if answer is not None:
                payload = json.dumps(answer[1]).encode()
                connection.sendall(struct.pack(">IB", 1 + len(payload), answer[0]) + payload)
        except (OSError, EOFError, KeyError, ValueError, RecursionError):
            pass  # Arc closes the connection on anything that it cannot read.
        finally:
            connection.close()

    def accept(self, node: int) -> None:
        if self.options.late:
            time.sleep(self.options.late)
            self.sockets[node].listen(128)
        while True:
            connection, _ = self.sockets[node].accept()
            threading.Thread(target=self.serve, args=(node, connection), daemon=True).start()


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--release", choices=["arc", "arc-26.09"], default="arc")
    parser.add_argument("--voters", type=int, default=1)
    parser.add_argument("--down", type=int, default=0, help="this many of the last voters refuse connections")
    parser.add_argument("--late", type=float, default=0, help="seconds until the nodes listen")
    parser.add_argument("--drop", type=int, nargs="*", default=[], help="requests, counted from 1, that get no answer")
    parser.add_argument("--tls", nargs=2, metavar=("CERTIFICATE", "KEY"))
    parser.add_argument("--no-secret", action="store_true")
    parser.add_argument("--slow-join", action="store_true", help="a join takes a second")
    parser.add_argument("--move-leader", action="store_true", help="the second node leads after a join")
    parser.add_argument("--take-commands", action="store_true")
    cluster = Cluster(parser.parse_args())
    for node in range(cluster.up_count):
        if not cluster.options.late:
            cluster.sockets[node].listen(128)
        threading.Thread(target=cluster.accept, args=(node,)).start()
    log("nodes " + ",".join(cluster.addresses))


if __name__ == "__main__":
    main()
