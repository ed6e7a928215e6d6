"""SQLite behind HTTP, with one transaction for each request. server.py IP PORT FILE PRAGMA..."""

import json
import socketserver
import sqlite3
import sys
from http.server import BaseHTTPRequestHandler

ip, port, file, *pragmas = sys.argv[1:]
database = sqlite3.connect(file, isolation_level=None)
for pragma in pragmas:
    database.execute(f"PRAGMA {pragma}")
database.execute("CREATE TABLE IF NOT EXISTS cells (key PRIMARY KEY, value)")
database.execute("CREATE TABLE IF NOT EXISTS members (key, value, PRIMARY KEY (key, value))")

STATEMENTS = {
    "/read": "SELECT json_quote(value) FROM cells WHERE key = :key",
    "/write": "REPLACE INTO cells VALUES (:key, :value)",
    "/delete": "DELETE FROM cells WHERE key = :key",
    "/increase": "INSERT INTO cells VALUES (:key, :value) ON CONFLICT (key) DO UPDATE SET value = value + :value",
    "/members": "SELECT json_group_array(value) FROM members WHERE key = :key",
    "/add": "REPLACE INTO members VALUES (:key, :value)",
    "/remove": "DELETE FROM members WHERE key = :key AND value = :value",
}


class Node(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        parameters = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            rows = database.execute(STATEMENTS[self.path], parameters).fetchall()
            status, body = 200, rows[0][0] if rows else "null"
        except sqlite3.Error as error:  # after an error of the disk, the write may have been committed or not
            status, body = 500, str(error)
        self.wfile.write(f"HTTP/1.0 {status} \r\nContent-Length: {len(body.encode())}\r\n\r\n{body}".encode())


class Server(socketserver.TCPServer):
    allow_reuse_address = True
    request_queue_size = 1024


Server((ip, int(port)), Node).serve_forever()
