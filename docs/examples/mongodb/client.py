"""A client for transactions in MongoDB. Reads one operation per line, and prints one outcome per line
(docs/guides/targets.md)."""

import argparse
import json
import sys
from typing import Any

import pymongo  # type: ignore[import]  # Debian's version has no types

Json = dict[str, Any]

parser = argparse.ArgumentParser()
parser.add_argument("--majority", action="store_true", help="read a snapshot, and commit to a majority")
parser.add_argument("--timeout", type=float, default=1, help="seconds for an operation")
flags = parser.parse_args()
clients: dict[str, Any] = {}

TIMEOUT_MS = int(flags.timeout * 450)  # the driver tries a commit twice
NOT_PRIMARY = getattr(pymongo.errors, "NotPrimaryError", None) or getattr(pymongo.errors, "NotMasterError")  # before PyMongo 3.12
CONCERNS = {"read_concern": pymongo.read_concern.ReadConcern("snapshot"), "write_concern": pymongo.WriteConcern("majority")}


def transact(collection: Any, session: Any, steps: list[list[Any]]) -> list[list[Any]]:
    """Carries out the steps, and returns them with the values that the reads saw."""
    done = []
    for f, key, value in steps:
        if f == "r":
            value = (collection.find_one({"_id": key}, session=session) or {}).get("value")
        else:
            change = {"$push" if f == "append" else "$set": {"value": value}}
            collection.update_one({"_id": key}, change, upsert=True, session=session)
        done.append([f, key, value])
    return done


def answer_to(operation: Json) -> Json:
    """An error before the commit means that nothing happened. After an error in the commit, the outcome is unknown."""
    address = operation["address"]
    if address not in clients:
        timeouts = {name: TIMEOUT_MS for name in ("serverSelectionTimeoutMS", "connectTimeoutMS", "socketTimeoutMS")}
        clients[address] = pymongo.MongoClient(address, directConnection=True, **timeouts)
    client, outcome = clients[address], "fail"
    try:
        if operation["f"] == "is-leader":
            return {"type": "ok", "value": client.admin.command("isMaster")["ismaster"]}
        with client.start_session() as session:
            session.start_transaction(**(CONCERNS if flags.majority else {}))
            value = transact(client.store[operation["on"]], session, operation["value"])
            outcome = "info"
            session.commit_transaction()
            return {"type": "ok", "value": value}
    except pymongo.errors.PyMongoError as error:
        refused = outcome == "fail" and isinstance(error, (NOT_PRIMARY, pymongo.errors.OperationFailure))
        return {"type": outcome, "error": str(error)[:200], "refused": refused}


for line in sys.stdin:
    print(json.dumps(answer_to(json.loads(line))), flush=True)
