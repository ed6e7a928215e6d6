"""Joins the nodes of CouchDB, and creates the database: initialise.py IP:PORT,... REPLICAS. It may be repeated."""

import sys

from client import LOCAL, CouchDB

nodes = {"couchdb@" + address.partition(":")[0]: CouchDB(address, 20) for address in sys.argv[1].split(",")}
first = next(iter(nodes.values()))
for name in nodes:
    first.ask("PUT", f"{LOCAL}_nodes/{name}", {})
for name, node in nodes.items():
    if any(set(known) != set(nodes) for known in node.get("/_membership").values()):
        sys.exit(f"{name} does not know all nodes yet")
for database in ("_users", "store"):  # CouchDB complains in its log as long as the first is missing
    status, answer = first.ask("PUT", f"/{database}?q=1&n={sys.argv[2]}")
    if status not in (201, 412):
        sys.exit(f"{database}: {status} {answer}")
