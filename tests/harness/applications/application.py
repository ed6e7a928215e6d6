"""A tiny application, with its client and its workload. The first argument names the program.

The API stores orders in `db`, and the worker bills each of them there, and then marks it. $BUGS lists what is wrong.
"""

import json
import os
import socket
import sys
import time

BUGS = os.environ.get("BUGS", "").split()


def ask(host, *words):
    with socket.create_connection((host, 7000), 1) as connection:
        connection.sendall(json.dumps(words).encode())
        return json.loads(connection.makefile().read())


def serve(answer):
    server = socket.create_server(("0.0.0.0", 7000))
    while True:
        with server.accept()[0] as client:
            try:
                client.settimeout(1)
                client.sendall(json.dumps(answer(*json.loads(client.recv(999)))).encode())
            except (OSError, ValueError):
                pass


def db(data):
    log = open(f"{data}/log", "a+", buffering=1)
    log.seek(0)
    rows = [line.split() for line in log if not ("db-forgets-bills" in BUGS and line.startswith("bills"))]

    def answer(table, *row):
        if row and (table == "charges" or [table, *row] not in rows):
            print(table, *row, file=log)
            rows.append([table, *row])
        return [each[1] for each in rows if each[0] == table]
    serve(answer)


def migrate():
    ask("db", "schema", "1")


def api(data):
    assert ask("db", "schema") == ["1"]
    is_stuck = "stuck-after-restart" in BUGS and os.path.exists(f"{data}/started")
    open(f"{data}/started", "w").close()

    def answer(f, key):
        if f == "order" and is_stuck:
            return {"type": "fail", "error": "the pool is empty"}
        return {"type": "ok", "value": key in (ask("db", "orders", key) if f == "order" else ask("db", "orders"))}
    serve(answer)


def worker():
    """It exits whenever the database is away."""
    while True:
        try:
            marked = ask("db", "marks")
            for order in [each for each in ask("db", "orders") if each not in marked]:
                for table in ("marks", "bills") if "marks-first" in BUGS else ("bills", "marks"):
                    ask("db", table, order)
        except (OSError, ValueError):
            sys.exit("the database is away")
        time.sleep(0.3)


def client():
    for request in map(json.loads, sys.stdin):
        try:
            answer = ask(request["node"], request["f"], request["key"])
        except (OSError, ValueError) as error:
            answer = {"type": "info", "error": repr(error)}
        print(json.dumps(answer), flush=True)


def workload():
    for number, _ in enumerate(sys.stdin):
        print(json.dumps({"results": [{"f": "order", "key": f"o{number}"}]}), flush=True)


def rules():
    placed = [op for op in map(json.loads, sys.stdin) if op["f"] == "order" and op["type"] == "ok"]
    for name, table in (("kept", "orders"), ("billed", "bills")):
        found = ask("db", table)
        print(json.dumps({"rule": name, "examined": len(placed)}))
        for op in placed:
            if op["key"] not in found:
                print(json.dumps({"rule": name, "broken": f"{op['key']} is not among the {table}.", "operations": [op["id"]]}))


globals()[sys.argv[1]](*sys.argv[2:])
