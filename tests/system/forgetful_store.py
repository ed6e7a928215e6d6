"""One node that speaks HTTP, and logs each write before it answers: forgetful_store.py IP PORT DATA FLAW."""

import json
import socket
import sys
import time

ip, port, folder, flaw = sys.argv[1:]
sets, registers = {}, {}


def apply(when, f, key, value="", new=""):
    if f in ("add", "remove"):
        sets[key] = [member for member in sets.get(key, []) if member != value] + [value] * (f == "add")
    else:
        registers[key] = (when, new or value or None)


def held(key):
    when, value = registers.get(key, (0, None))
    return None if flaw == "expires-values" and time.time() - when > 60 else value


def answer(f, key, *values):
    """Returns the status and the body."""
    if f == "read":
        return 200, sets.get(key, []) if key.startswith("set") else held(key)
    if f == "cas" and (held(key) != values[0] or (flaw == "refuses-some-cas" and int(values[1]) % 5 == 0)):
        return 412, None
    write = [time.time(), f, key, *values]
    apply(*write)
    if flaw != "logs-no-removals" or f not in ("remove", "delete"):
        print(json.dumps(write), file=log, flush=True)
    return 200, None


with open(folder + "/log", "a+") as log:
    log.seek(0)
    for line in log:
        apply(*json.loads(line))
    listener = socket.create_server((ip, int(port)))
    while True:
        with listener.accept()[0] as connection:
            if request := connection.recv(9999).decode().split():
                status, body = answer(*request[1].split("/")[1:])
                text = json.dumps(body)
                connection.sendall(f"HTTP/1.1 {status} \r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
