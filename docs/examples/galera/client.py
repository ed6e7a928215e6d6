"""A client for transactions in MariaDB. Reads one operation per line, and prints one outcome per line (docs/guides/targets.md)."""

import argparse
import json
import sys
from typing import Any

import pymysql  # type: ignore[import]  # its types are a package of their own

Json = dict[str, Any]

parser = argparse.ArgumentParser()
parser.add_argument("--timeout", type=float, default=2, help="seconds for an operation")
flags = parser.parse_args()
connections: dict[str, Any] = {}

APPEND = "insert into lists values (%s, %s) on duplicate key update value = concat(value, ',', values(value))"
WRITE = "insert into registers values (%s, %s) on duplicate key update value = values(value)"
CONFLICT = 1213  # the error of a transaction that was rolled back in favour of another


def connect(address: str) -> Any:
    """Opens a persistent connection. Its transactions have MariaDB's default isolation, repeatable read."""
    host, port = address.split(":")
    timeouts = {name: flags.timeout / 2 for name in ("connect_timeout", "read_timeout", "write_timeout")}
    return pymysql.connect(host=host, port=int(port), user="client", database="store", autocommit=False, **timeouts)


def read(cursor: Any, table: str, key: int) -> Any:
    """Returns the list or the register's value, or None before the first write."""
    cursor.execute(f"select value from {table} where id = %s", (key,))
    row = cursor.fetchone()
    return row and json.loads(f"[{row[0]}]" if table == "lists" else row[0])


def transact(cursor: Any, table: str, steps: list[list[Any]]) -> list[list[Any]]:
    """Carries out the steps, and returns them with the values that the reads saw."""
    done = []
    for f, key, value in steps:
        if f == "r":
            value = read(cursor, table, key)
        else:
            cursor.execute(APPEND if f == "append" else WRITE, (key, str(value)))
        done.append([f, key, value])
    return done


def roll_back(address: str) -> None:
    """Rolls back, and drops the connection if that fails."""
    try:
        connections[address].rollback()
    except (KeyError, pymysql.Error):
        connections.pop(address, None)


def answer_to(operation: Json) -> Json:
    """An error before the commit means that nothing happened. Of the commit's errors only a conflict is as certain."""
    address, committing = operation["address"], False
    try:
        if address not in connections:
            connections[address] = connect(address)
        value = transact(connections[address].cursor(), operation["on"], operation["value"])
        committing = True
        connections[address].commit()
        return {"type": "ok", "value": value}
    except pymysql.Error as error:
        roll_back(address)
        return {"type": "info" if committing and error.args[0] != CONFLICT else "fail", "error": str(error)}


for line in sys.stdin:
    print(json.dumps(answer_to(json.loads(line))), flush=True)
