"""A shopping cart with quantities, a wish list and limited stock. Its merge is wrong; docs/guides/reconcile.md fixes it."""
import json
import sys
from typing import Any

STOCK = {"milk": 3, "tea": 1}
OPERATIONS = [[what, item] for what in ("add", "remove", "wish") for item in STOCK]


class Refused(Exception):
    pass


class Cart:
    empty: Any = {"cart": {}, "wishes": []}

    def update(self, state: Any, actor: str, what: str, item: str) -> Any:
        """Adds one of the item, removes all of it, or moves it to the wish list."""
        cart, wishes = dict(state["cart"]), set(state["wishes"]) - {item}
        quantity = cart.pop(item, 0)
        if what == "add" and quantity == STOCK[item]:
            raise Refused(f"there is no more {item}")
        if what == "add":
            cart[item] = quantity + 1
        if what == "wish":
            wishes.add(item)
        return {"cart": cart, "wishes": sorted(wishes)}

    def merge(self, a: Any, b: Any) -> Any:
        """Keeps all that either side has."""
        cart = {item: max(a["cart"].get(item, 0), b["cart"].get(item, 0)) for item in a["cart"] | b["cart"]}
        return {"cart": cart, "wishes": sorted({*a["wishes"], *b["wishes"]})}

    def show(self, state: Any) -> Any:
        return state


def invariants(shown: Any) -> dict[str, bool]:
    return {"nothing is oversold": all(quantity <= STOCK[item] for item, quantity in shown["cart"].items()),
            "no wish is in the cart": not any(item in shown["cart"] for item in shown["wishes"])}


def answer(cart: Cart, request: dict[str, Any]) -> dict[str, Any]:
    state = request.get("state") or request.get("a") or cart.empty
    if request["op"] == "describe":
        return {"kinds": ["laws"], "sequential": True}
    if request["op"] == "operations":
        return {"operations": OPERATIONS}
    if request["op"] == "read":
        shown = cart.show(state)
        return {"value": shown, "invariants": invariants(shown)}
    if request["op"] == "merge":
        return {"state": cart.merge(state, request["b"] or cart.empty)}
    try:
        return {"state": cart.update(state, request["actor"], *request["operation"])}
    except Refused as reason:
        return {"refused": str(reason)}


def serve(cart: Cart) -> None:
    for line in sys.stdin:
        print(json.dumps(answer(cart, json.loads(line))), flush=True)


if __name__ == "__main__":
    serve(Cart())
