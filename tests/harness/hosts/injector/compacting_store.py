"""A store with one log, which GET /compact/ rewrites: compacting_store.py BUG IP PORT FOLDER.

No time passes while `removes-first` has no log, so only a crash at a system call can show that bug.
"""

import os
import socket
import sys

bug, ip, port, folder = sys.argv[1:]
os.chdir(folder)


def append(name: str, pairs: dict[str, str], mode: int = os.O_APPEND) -> None:
    file = os.open(name, os.O_WRONLY | os.O_CREAT | mode)
    rest = "".join(f"\n{key} {value} ." for key, value in pairs.items()).encode()
    while rest:
        rest = rest[os.write(file, rest):]
    os.fsync(file)
    os.close(file)


def compact() -> None:
    append(new := f"log-{os.getpid()}.new", values, os.O_TRUNC)
    if bug == "removes-first":
        os.remove("log")
    os.rename(new, "log")
    os.fsync(os.open(".", os.O_RDONLY))


append("log", {})
values = {line.split()[0]: line.split()[1] for line in open("log") if line.rstrip().endswith(" .")}
listener = socket.create_server((ip, int(port)))
while True:
    with listener.accept()[0] as connection:
        try:
            _, key, value = connection.recv(1000).decode().split()[1].split("/")
            if key == "compact":
                compact()
            elif value:
                values[key] = value
                if bug == "answers-first":
                    connection.send(b"HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n")
                append("log", {key: value})
            body = values.get(key, "")
            connection.send(f"HTTP/1.0 {200 if body else 404} -\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        except (IndexError, ConnectionError):
            pass
