"""The client of CouchDB. A key is a document, and its siblings are the living leaves of its tree of revisions.

CouchDB resolves a conflict in two steps: it updates one leaf, and deletes the others. So a document names the leaves that it
replaces, and reads leave those out even before they are deleted. A deleted document keeps that list.
"""

import contextlib
import json
from typing import Any
from urllib.parse import quote

from siblings import Conflict, Json, NoEffect, Store, Unknown, parser, serve

JSON = {"Content-Type": "application/json", "Accept": "application/json"}
ADMIN = {"Authorization": "Basic dGVzdDp0ZXN0"}  # test:test, as in node.sh
LOCAL = "/_node/_local/"


def siblings_in(leaves: list[Json]) -> tuple[list[Any], Json]:
    replaced = {revision for leaf in leaves for revision in leaf.get("replaces", [])}
    leaves = [leaf for leaf in leaves if "_deleted" not in leaf]
    leaves.sort(key=lambda leaf: (int(leaf["_rev"].partition("-")[0]), leaf["_rev"]), reverse=True)  # the winner first
    context = {"leaves": [leaf["_rev"] for leaf in leaves], "replaced": sorted(replaced)}
    return [leaf["value"] for leaf in leaves if leaf["_rev"] not in replaced], context


class CouchDB(Store):
    def ask(self, method: str, path: str, body: Json | None = None) -> tuple[int, Any]:
        sent = b"" if body is None else json.dumps(body).encode()
        response, text = self.http(method, path, sent, JSON if path.startswith("/store/") else JSON | ADMIN)
        return response.status, json.loads(text)

    def get(self, path: str) -> Any:
        status, answer = self.ask("GET", path)
        if status == 404 and answer["reason"] == "missing":
            return []
        if status != 200:
            raise NoEffect(f"{status} {answer}")
        return answer

    def leaves(self, database: str, key: str) -> list[Json]:
        revisions = self.get(f"{database}/{quote(key)}?open_revs=all&r={flags.read_quorum}")
        return [each["ok"] for each in revisions if "ok" in each]

    def load(self, key: str) -> tuple[list[Any], Any]:
        return siblings_in(self.leaves("/store", key))

    def save(self, key: str, value: Any, context: Any) -> None:
        self.replace(key, {"value": value}, context)

    def delete(self, key: str, context: Any) -> None:
        if context["leaves"]:
            self.replace(key, {"_deleted": True}, context)

    def replace(self, key: str, fields: Json, context: Any) -> None:
        leaves, replaced = (context["leaves"], context["replaced"]) if context else ([], [])
        path = f"/store/{quote(key)}?w={flags.write_quorum}"
        document = fields | {"replaces": sorted({*replaced, *leaves[1:]})} | ({"_rev": leaves[0]} if leaves else {})
        status, answer = self.ask("PUT", path, document)
        if status not in (200, 201):  # 202 says that fewer than W replicas have it
            raise (Conflict if status == 409 else Unknown)(f"{status} {answer}")
        with contextlib.suppress(NoEffect, Unknown):  # else the next write deletes them
            for loser in leaves[1:]:
                self.ask("DELETE", f"{path}&rev={loser}")

    def dump(self) -> dict[str, list[Any]]:
        held = {}
        for shard in (LOCAL + quote(name, safe="") for name in self.get(LOCAL + "_all_dbs") if "/store." in name):
            for row in self.get(shard + "/_all_docs?include_docs=true&conflicts=true")["rows"]:
                has_others = "_conflicts" in row["doc"] or "register" in row["id"]  # deleted leaves are no conflicts
                held[row["id"]] = siblings_in(self.leaves(shard, row["id"]) if has_others else [row["doc"]])[0]
        return held


if __name__ == "__main__":
    parser.add_argument("--read-quorum", default="2")
    parser.add_argument("--write-quorum", default="2")
    flags = parser.parse_args()
    serve(CouchDB, flags)
