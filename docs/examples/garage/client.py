"""The client of Garage. Its K2V interface has siblings and contexts. With --s3, a register is an object with one value."""

import base64
import hashlib
import hmac
import json
import time
from typing import Any
from urllib.parse import quote

from admin import DUMP_PORT, KEY, SECRET
from siblings import Json, NoEffect, Store, Unknown, carry_out, parser, serve

TOKEN = "x-garage-causality-token"


def signed(method: str, url: str, body: bytes, own: dict[str, str]) -> dict[str, str]:
    """Returns the headers with AWS' signature, version 4."""
    now, digest = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), hashlib.sha256(body).hexdigest()
    headers = own | {"x-amz-date": now, "x-amz-content-sha256": digest}
    names, scope = sorted(headers), f"{now[:8]}/garage/{'s3' if flags.s3 else 'k2v'}/aws4_request"
    path, _, query = url.partition("?")
    canonical = [method, path, query, *(f"{name}:{headers[name]}" for name in names), "", ";".join(names), digest]
    to_sign = ["AWS4-HMAC-SHA256", now, scope, hashlib.sha256("\n".join(canonical).encode()).hexdigest()]
    key = f"AWS4{SECRET}".encode()
    for text in (*scope.split("/"), "\n".join(to_sign)):
        key = hmac.digest(key, text.encode(), "sha256")
    credentials = f"Credential={KEY}/{scope},SignedHeaders={';'.join(names)},Signature={key.hex()}"
    return headers | {"authorization": "AWS4-HMAC-SHA256 " + credentials}


class Garage(Store):
    def ask(self, method: str, key: str, body: bytes, headers: dict[str, str]) -> tuple[Any, str | None]:
        """Returns the value, which is None for a key that was never written, and its context."""
        url = f"/store/{key.encode().hex()}" + ("" if flags.s3 else f"?sort_key={quote(key)}")
        response, text = self.http(method, url, body, signed(method, url, body, headers | {"host": self.address}))
        if method == "GET" and response.status == 404 and b"NoSuchKey" in text:
            return None, None
        if response.status >= 300:
            raise (NoEffect if method == "GET" else Unknown)(f"{response.status} {text[:200]!r}")
        return json.loads(text or b"null"), response.getheader(TOKEN)

    def load(self, key: str) -> tuple[list[Any], Any]:
        values, context = self.ask("GET", key, b"", {"accept": "application/json"})
        return [json.loads(base64.b64decode(each)) for each in values or [] if each is not None], context

    def save(self, key: str, value: Any, context: Any) -> None:
        self.ask("PUT", key, json.dumps(value).encode(), {TOKEN: context} if context else {})

    def delete(self, key: str, context: Any) -> None:
        if context or flags.s3:  # K2V has no context for a key that was never written
            self.ask("DELETE", key, b"", {TOKEN: context} if context else {})

    def dump(self) -> dict[str, list[Any]]:
        beside = Store(f"{self.address.partition(':')[0]}:{DUMP_PORT}", 4)
        return dict(json.loads(beside.http("GET", "/", b"", {})[1]))


def on_objects(store: Garage, operation: Json, merge: str) -> Json:
    if operation["f"] == "read":
        return {"value": store.ask("GET", operation["key"], b"", {})[0]}
    return carry_out(store, operation, merge)


parser.add_argument("--s3", action="store_true")
flags = parser.parse_args()
serve(Garage, flags, on_objects if flags.s3 else carry_out)
