"""Changes the layout of a Garage cluster through its admin API. Each command may be repeated.

    admin.py initialise IP,...     gives each node a role, and creates the bucket and its key
    admin.py join IP IP,...        succeeds once the first node has a role, and the others have handed data to it
    admin.py leave IP IP,...       succeeds once it has none, and has handed its data over
"""

import json
import sys
from typing import Any

from siblings import Json, NoEffect, Store, Unknown

RPC_PORT, DUMP_PORT, ADMIN_PORT = 3901, 3902, 3903
KEY, SECRET = "GK" + "0" * 24, "0" * 64


def call(ip: str, name: str, body: Any = None) -> Any:
    method, sent = ("GET", b"") if body is None else ("POST", json.dumps(body).encode())
    response, text = Store(f"{ip}:{ADMIN_PORT}", 2).http(method, "/v2/" + name, sent, {"Authorization": "Bearer test"})
    if response.status not in (200, 409):  # 409: it exists already
        raise Unknown(f"{name} at {ip}: {text.decode()}")
    return json.loads(text)


def id_of(ip: str) -> str:
    return str(*call(ip, "GetNodeInfo?node=self")["success"])


def lay_out(members: list[str]) -> None:
    wanted = {id_of(ip): ip for ip in members}
    layout = call(members[0], "GetClusterLayout")
    present = {role["id"] for role in layout["roles"]}
    changes: list[Json] = [{"id": node, "remove": True} for node in present - set(wanted)]
    changes += [{"id": node, "zone": wanted[node], "capacity": 10**9, "tags": []} for node in set(wanted) - present]
    if changes:
        call(members[0], "UpdateClusterLayout", {"roles": changes})
        layout = call(members[0], "ApplyClusterLayout", {"version": layout["version"] + 1})["layout"]
    for ip in members:
        history = call(ip, "GetClusterLayoutHistory")
        if history["currentVersion"] != layout["version"] or any(each["status"] == "Draining" for each in history["versions"]):
            sys.exit(f"{ip} still uses an earlier layout")


def create_bucket(ip: str) -> None:
    call(ip, "ImportKey", {"name": "test", "accessKeyId": KEY, "secretAccessKey": SECRET})
    call(ip, "CreateBucket", {"globalAlias": "store"})
    bucket = call(ip, "GetBucketInfo?globalAlias=store")["id"]
    call(ip, "AllowBucketKey", {"bucketId": bucket, "accessKeyId": KEY, "permissions": {"read": True, "write": True}})


if __name__ == "__main__":
    action, peers = sys.argv[1], sys.argv[-1].split(",")
    try:
        lay_out(peers + [sys.argv[2]] * (action == "join"))
        if action == "initialise":
            create_bucket(peers[0])
    except (NoEffect, Unknown) as error:
        sys.exit(str(error))
