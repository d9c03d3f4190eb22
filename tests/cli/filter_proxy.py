"""Makes a node on loopback look like another implementation, for test_conform_optional.sh.

usage: filter_proxy.py PORT TYPE,... [OLD NEW]

The proxy closes on requests of the listed types. In answers it replaces OLD with NEW, which has the same length. It
listens on $PROXY_PORT or a free port, and prints "port NUMBER". It exits on a request of the type $FATAL_TYPE.
"""
import os
import select
import socket
import socketserver
import sys

NODE = ("127.0.0.1", int(sys.argv[1]))
DROPPED = bytes(int(word, 16) for word in sys.argv[2].split(",") if word)
OLD, NEW = (word.encode() for word in sys.argv[3:] or ["", ""])


class Relay(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        head = b""
        with socket.create_connection(NODE) as node:
            while True:
                source = select.select([self.request, node], [], [])[0][0]
                piece = source.recv(65536)
                if source is node:
                    self.request.sendall(piece.replace(OLD, NEW))
                else:
                    head = (head + piece)[:5]
                    if head[4:].hex() == os.environ.get("FATAL_TYPE"):
                        print("fatal type", flush=True)
                        os._exit(7)
                    if len(head) == 5 and head[4] in DROPPED:
                        return
                    node.sendall(piece)
                if not piece:
                    return


class Server(socketserver.ThreadingTCPServer):
    request_queue_size = 128
    allow_reuse_address = True

    def handle_error(self, request: object, client_address: object) -> None:
        """Either side may reset its connection."""


with Server(("127.0.0.1", int(os.environ.get("PROXY_PORT", 0))), Relay) as server:
    print("port", server.server_address[1], flush=True)
    server.serve_forever()
