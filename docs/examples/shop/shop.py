"""A shop. Its API stores each order with an entry in an outbox, and its worker bills those in a ledger. It has one bug."""

import contextlib
import functools
import secrets
import signal
import socketserver
import sys
import time
from http.server import BaseHTTPRequestHandler
from typing import Any

import psycopg2  # type: ignore[import]  # its types are a package of their own

PATIENCE = 3  # seconds; a program that waits longer for another is ended by SIGALRM, and its supervisor restarts it


@functools.cache
def connection() -> Any:
    opened = psycopg2.connect(host="db", user="postgres")
    opened.autocommit = True
    return opened


def query(sql: str, *values: str) -> list[tuple[Any, ...]]:
    try:
        with connection().cursor() as cursor:
            cursor.execute(sql, values)
            return list(cursor.fetchall()) if cursor.description else []
    except psycopg2.Error:
        connection.cache_clear()
        raise


def migrate() -> None:
    query("""create table if not exists orders (id text primary key);
             create table if not exists outbox (id text primary key);
             create table if not exists stock as select 1000000 as items""")


def place(order: str) -> None:
    """The client chooses the id, so it may send an order again."""
    query("""with placed as (insert into orders values (%s) on conflict do nothing returning id),
                  taken as (update stock set items = items - 1 from placed)
             insert into outbox select id from placed""", order)


class Api(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        status, order = 503, self.path[1:]
        signal.alarm(PATIENCE)
        with contextlib.suppress(psycopg2.Error):
            if self.command == "PUT":
                place(order)
            status = 200 if query("select 1 from orders where id = %s", order) else 404
        signal.alarm(0)
        self.send_response(status)
        self.end_headers()

    do_PUT = do_GET


class Server(socketserver.TCPServer):
    allow_reuse_address = True
    request_queue_size = 100


def api(port: str) -> None:
    Server(("0.0.0.0", int(port)), Api).serve_forever()


def worker() -> None:
    import redis  # type: ignore[import]  # only the worker needs it
    ledger = redis.Redis("ledger")
    while True:
        signal.alarm(PATIENCE)
        orders = query("select id from outbox limit 10")
        for (order,) in orders:
            idempotency_key = secrets.token_hex()
            ledger.hset("charges", idempotency_key, order)
            query("delete from outbox where id = %s", order)
        time.sleep(0 if orders else 0.2)


globals()[sys.argv[1]](*sys.argv[2:])
