"""initialise.py IP:PORT,IP:PORT,…: makes a replica set of the nodes. Fails until there is a primary, and is safe to
repeat."""

import sys

import pymongo  # type: ignore[import]  # Debian's version has no types

nodes = sys.argv[1].split(",")
first = pymongo.MongoClient(nodes[0], directConnection=True, serverSelectionTimeoutMS=2000)
if "setName" not in first.admin.command("isMaster"):
    members = [{"_id": number, "host": node} for number, node in enumerate(nodes)]
    settings = {"electionTimeoutMillis": 1000, "heartbeatIntervalMillis": 250}  # elects within the duration of a fault
    first.admin.command("replSetInitiate", {"_id": "store", "members": members, "settings": settings})

# A transaction cannot create a collection.
store = pymongo.MongoClient(nodes, replicaSet="store", w=len(nodes), serverSelectionTimeoutMS=2000).store
for collection in ("lists", "registers"):
    store[collection].replace_one({"_id": "created"}, {}, upsert=True)
