"""A store in which n1 keeps all data, and other nodes forward each request to it as a line. Its arguments: a bug, and its name.

Clients speak Redis' protocol. A node logs each piece of data that it gets from another, and each broken connection.
"""

import select
import socket
import sys

BUG, NAME = sys.argv[1:]
values, buffers, upstream = {}, {}, []


def execute(verb, key="", *rest):
    if verb == "GET":
        return f"${len(values[key])}\r\n{values[key]}\r\n" if key in values else "$-1\r\n"
    if verb == "SET" and rest:
        values[key] = rest[0]
        return "+OK\r\n"
    if verb == "INCRBY" and rest and rest[0] != "-":
        values[key] = str(int(values.get(key, 0)) + int(rest[0]))
        return f":{values[key]}\r\n"
    raise OSError("no such command")


def forward(*words, may_resend=BUG == "resends"):
    try:
        if not upstream:
            upstream.append(socket.create_connection(("n1", 7001), 0.3))
        upstream[0].sendall(" ".join(words).encode() + b"\n")
        answer = b""
        while not answer.endswith(b";"):
            answer += upstream[0].recv(1) or upstream[0].recv(-1)
        return answer[:-1].decode()
    except (OSError, ValueError) as error:
        print("upstream:", type(error).__name__, flush=True)
        if not (BUG == "takes-late-answers" and isinstance(error, TimeoutError)):
            upstream.clear()
        if may_resend and isinstance(error, ConnectionError):
            return forward(*words, may_resend=False)
        raise OSError("the outcome is unknown") from error


def serve_client(connection, data):
    buffers[connection] += data
    lines = buffers[connection].split("\r\n")
    is_whole = len(lines) > 1 and len(lines) > 2 * int(lines[0][1:]) + 1
    if is_whole or (data and BUG == "reads-requests-once"):
        buffers[connection] = ""
        connection.sendall((execute if NAME == "n1" else forward)(*lines[2::2]).encode())


def serve_node(connection, data):
    print("got", repr(data), flush=True)
    ends_a_line = BUG == "reads-once" or (BUG == "trusts-the-last-line" and not data)
    *lines, buffers[connection] = (buffers[connection] + data + "\n" * ends_a_line).split("\n")
    for words in filter(None, map(str.split, lines)):
        connection.sendall(execute(*words).encode() + b";")


def receive(connection):
    try:
        return connection.recv(9999).decode()
    except OSError:
        return ""


listeners = [socket.create_server(("0.0.0.0", port)) for port in (7000, 7001)]
while True:
    for ready in select.select([*listeners, *buffers], [], [])[0]:
        if ready in listeners:
            buffers[ready.accept()[0]] = ""
            continue
        received = receive(ready)
        try:
            (serve_client if ready.getsockname()[1] == 7000 else serve_node)(ready, received)
        except OSError:
            received = ""
        if not received:
            del buffers[ready]
            ready.close()
