"""A client for transactions and transfers in PostgreSQL.

Reads one operation per line, and prints one outcome per line (docs/guides/targets.md).
"""

import argparse
import json
import sys
import time
from typing import Any

import psycopg2  # type: ignore[import]  # its types are a package of their own

Json = dict[str, Any]

parser = argparse.ArgumentParser()
parser.add_argument("--isolation", default="repeatable read", help="or serializable, read committed")
parser.add_argument("--think", type=float, default=0, help="seconds to wait before a read that is not the first step")
parser.add_argument("--timeout", type=float, default=3, help="seconds for an operation; less than 3 cannot be kept")
flags = parser.parse_args()
connections: dict[str, Any] = {}

APPEND = "insert into lists values (%s, array[%s]) on conflict (key) do update set value = lists.value || excluded.value"
WRITE = "insert into registers values (%s, %s) on conflict (key) do update set value = excluded.value"
READ_ONLY = "25006"  # the error with which a replica refuses a write
ROLLED_BACK = ("40001", "40P01")  # conflicts with another transaction. Not their whole class: 40003 means "outcome unknown"


def connect(address: str) -> Any:
    """Opens a persistent connection, with a short timeout for locks."""
    host, port = address.split(":")
    lock_ms = int(1000 * flags.timeout / 6)  # the longest wait for each step of a transaction
    connect_s = max(2, int(flags.timeout) - 1)
    options = f"-c lock_timeout={lock_ms}"
    connection = psycopg2.connect(host=host, port=port, user="postgres", connect_timeout=connect_s, options=options)
    connection.set_session(isolation_level=flags.isolation)
    return connection


def transact(cursor: Any, table: str, steps: list[list[Any]]) -> list[list[Any]]:
    """Carries out the steps, and returns them with the values that the reads saw."""
    done: list[list[Any]] = []
    for f, key, value in steps:
        if f == "r":
            time.sleep(flags.think if done else 0)
            cursor.execute(f"select value from {table} where key = %s", (key,))
            row = cursor.fetchone()
            value = row[0] if row else None
        else:
            cursor.execute(APPEND if f == "append" else WRITE, (key, value))
        done.append([f, key, value])
    return done


def transfer(cursor: Any, source: int, target: int, amount: int) -> None:
    """Reads both balances and writes the new ones, as many programs do."""
    cursor.execute("select number, balance from accounts where number in (%s, %s)", (source, target))
    balances = dict(cursor.fetchall())
    if balances[source] < amount:
        raise ValueError(f"account {source} has only {balances[source]}")
    for number, balance in ((source, balances[source] - amount), (target, balances[target] + amount)):
        cursor.execute("update accounts set balance = %s where number = %s", (balance, number))


def carry_out(cursor: Any, operation: Json) -> Any:
    """Carries out everything but the commit, and returns what was read."""
    value: Any = operation.get("value")
    match operation["f"]:
        case "txn":
            return transact(cursor, operation["on"], value)
        case "transfer":
            return transfer(cursor, value["from"], value["to"], value["amount"])
        case _:
            cursor.execute("select number, balance from accounts")
            return dict(cursor.fetchall())


def roll_back(connection: Any) -> None:
    """Rolls back, and closes the connection if that fails."""
    try:
        connection.rollback()
    except psycopg2.Error:
        connection.close()


def answer_to(operation: Json) -> Json:
    """An error before the commit means that nothing happened. If the commit gets no answer, the outcome is unknown."""
    address = operation["address"]
    try:
        if address not in connections or connections[address].closed:
            connections[address] = connect(address)
    except psycopg2.Error as error:
        return {"type": "fail", "error": str(error).strip()}
    connection = connections[address]
    try:
        with connection.cursor() as cursor:
            value = carry_out(cursor, operation)
    except (psycopg2.Error, ValueError) as error:
        roll_back(connection)
        refused = isinstance(error, ValueError) or error.pgcode == READ_ONLY
        return {"type": "fail", "error": str(error).strip(), "refused": refused}
    try:
        connection.commit()
        return {"type": "ok", "value": value}
    except psycopg2.Error as error:
        roll_back(connection)
        return {"type": "fail" if error.pgcode in ROLLED_BACK else "info", "error": str(error).strip()}


for line in sys.stdin:
    print(json.dumps(answer_to(json.loads(line))), flush=True)
