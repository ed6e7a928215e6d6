"""The client program for node.py: client.py HABIT. It sends each request line to the node whose address the request names.
As client.py join|leave IP:PORT it tells one node to do that.

The tests start this program many thousands of times, and importing `json` and `socket` would triple the time of a start."""

import _socket as socket
import select
import sys
import time

connections: dict[str, socket.socket] = {}  # a new connection for each request would cost more than all the rest


def connection_to(address: str) -> socket.socket:
    kept = connections.pop(address, None)
    if kept and not select.select([kept], [], [], 0)[0]:  # an idle connection is readable only if its node has ended
        return kept
    ip, port = address.split(":")
    connection = socket.socket()
    # The kernel must not go on sending a request after its connection was given up.
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, (1).to_bytes(4, sys.byteorder) + bytes(4))
    connection.settimeout(0.9)
    connection.connect((ip, int(port)))
    return connection


def ask(line: bytes) -> bytes:
    address = line.partition(b'"address":"')[2].partition(b'"')[0].decode()
    outcome, answer = "fail", b""
    try:
        connection = connection_to(address)
        outcome = "info"
        connection.sendall(line)
        while not answer.endswith(b"\n"):
            more = connection.recv(1 << 16)
            if not more:
                raise ConnectionError("closed")
            answer += more
    except OSError as error:
        return f'{{"type":"{outcome}","error":"{error}"}}\n'.encode()
    connections[address] = connection
    return answer


def say(line: bytes) -> None:
    sys.stdout.buffer.write(line)
    sys.stdout.buffer.flush()


CHATTER = (b"WARN trying again\n", b"\n", b'{"level":"warn"}\n', b'{"type":"info","message":"connected"}\n', b"\xff\n")
habit = sys.argv[1]
if habit in ("join", "leave", "compact"):
    reply = ask(f'{{"f":"{habit}","address":"{sys.argv[2]}"}}\n'.encode())
    sys.exit(b'"ok"' not in reply and b'"closed"' not in reply)
if habit == "talks":
    say(b"".join(CHATTER))
for number, request in enumerate(sys.stdin.buffer):
    if habit == "talks":
        say(CHATTER[number % 5])
        print("panic: only in the client", file=sys.stderr)
    say(reply := ask(request))
    if habit in ("talks", "repeats") and number % 3 == 0:
        time.sleep(number % 2 * 0.02)
        say(reply if habit == "repeats" else CHATTER[number % 5])
