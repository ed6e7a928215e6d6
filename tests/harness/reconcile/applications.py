"""Merges as the developers of applications write them: ten wrong ones, and five correct ones of different designs.

They were written before the checks that test them. Do not change one so that the search finds it.
"""

from typing import Any

State = Any


class Refused(Exception):
    pass


class Application:
    empty: State = {}
    operations: list[Any] = []
    three_way = False  # merge() gets the common ancestor as its first argument

    def show(self, state: State) -> Any:
        return state

    def invariants(self, shown: Any) -> dict[str, bool]:
        return {}


def larger_of_each(a: State, b: State) -> State:
    return {**a, **{key: max(value, a.get(key, value)) for key, value in b.items()}}


def one_side(base: Any, a: Any, b: Any) -> Any:
    """The side that has changed, or else the greater one."""
    return b if a == base else a if b == base else max(a, b, key=repr)


# ---- Wrong merges


class GiftCard(Application):
    """Each till checks the balance that it knows."""
    operations = [["pay", 20], ["pay", 30]]

    def update(self, state, actor, operation):
        if operation[1] > self.show(state):
            raise Refused("the balance is too low")
        return {**state, actor: state.get(actor, 0) + operation[1]}

    def merge(self, a, b):
        return larger_of_each(a, b)

    def show(self, state):
        return 50 - sum(state.values())

    def invariants(self, shown):
        return {"the balance is never negative": shown >= 0}


class Roster(Application):
    """A doctor may leave if another one is on call."""
    empty = {"ann": [0, True], "bob": [0, True]}
    operations = [[what, doctor] for what in ("leave", "return") for doctor in ("ann", "bob")]

    def update(self, state, actor, operation):
        what, doctor = operation
        if what == "leave" and self.show(state) == [doctor]:
            raise Refused("nobody else is on call")
        return {**state, doctor: [state[doctor][0] + 1, what == "return"]}

    def merge(self, a, b):
        return larger_of_each(a, b)

    def show(self, state):
        return sorted(doctor for doctor, (_, on_call) in state.items() if on_call)

    def invariants(self, shown):
        return {"somebody is on call": bool(shown)}


class Likes(Application):
    """The higher count is taken for the newer one."""
    operations = [["like", "photo"], ["like", "video"]]

    def update(self, state, actor, operation):
        return {**state, operation[1]: state.get(operation[1], 0) + 1}

    def merge(self, a, b):
        return larger_of_each(a, b)


class Contact(Application):
    """The record with the higher revision wins as a whole."""
    empty = [0, "", {"mail": "", "phone": ""}]
    operations = [["mail", "a@example.org"], ["mail", "b@example.org"], ["phone", "110"], ["phone", "112"]]

    def update(self, state, actor, operation):
        return [state[0] + 1, actor, {**state[2], operation[0]: operation[1]}]

    def merge(self, a, b):
        return max(a, b, key=lambda record: record[:2])

    def show(self, state):
        return state[2]


class Projects(Application):
    """Only an empty project may be deleted, and a task needs a project."""
    empty = {"deleted": [], "tasks": []}
    operations = [[what, project] for what in ("add task", "delete") for project in ("home", "work")]

    def update(self, state, actor, operation):
        what, project = operation
        if project in state["deleted"] or (what == "delete" and project in state["tasks"]):
            raise Refused("the project is deleted, or has a task")
        field = "deleted" if what == "delete" else "tasks"
        return {**state, field: sorted({*state[field], project})}

    def merge(self, a, b):
        return {field: sorted({*a[field], *b[field]}) for field in a}

    def show(self, state):
        return {"projects": [each for each in ("home", "work") if each not in state["deleted"]], "tasks": state["tasks"]}

    def invariants(self, shown):
        return {"each task has a project": set(shown["tasks"]) <= set(shown["projects"])}


class Invoices(Application):
    """A new invoice gets the next number."""
    operations = [["bill", "ann"], ["bill", "bob"]]

    def update(self, state, actor, operation):
        number = 1 + max((number for number, _ in state.values()), default=0)
        return {**state, f"{actor}:{number}": [number, operation[1]]}

    def merge(self, a, b):
        return {**a, **b}

    def show(self, state):
        return sorted(state.values())

    def invariants(self, shown):
        return {"numbers are unique": len({number for number, _ in shown}) == len(shown)}


class Tickets(Application):
    """The booking fee is charged before the check for a free seat."""
    empty = {"fees": {}, "seats": []}
    operations = [["book", "1A"], ["book", "1B"]]

    def update(self, state, actor, operation):
        state["fees"][actor] = state["fees"].get(actor, 0) + 2
        if operation[1] in state["seats"]:
            raise Refused("the seat is taken")
        return {**state, "seats": sorted([*state["seats"], operation[1]])}

    def merge(self, a, b):
        return {"fees": larger_of_each(a["fees"], b["fees"]), "seats": sorted({*a["seats"], *b["seats"]})}

    def show(self, state):
        return {"fees": sum(state["fees"].values()), "seats": state["seats"]}


class ShallowPreferences(Application):
    """Only the sections are compared with the ancestor, not the entries in them."""
    three_way = True
    empty = {"editor": {"font": "mono", "tabs": 4}, "window": {"theme": "light"}}
    operations = [["editor", "font", "serif"], ["editor", "tabs", 2], ["window", "theme", "dark"],
                  ["editor", "font", "mono"], ["editor", "tabs", 8], ["window", "theme", "light"]]

    def update(self, state, actor, operation):
        section, key, value = operation
        return {**state, section: {**state[section], key: value}}

    def merge(self, base, a, b):
        return {section: one_side(base[section], a[section], b[section]) for section in base}


class Bookmarks(Application):
    """If both sides have changed, all their bookmarks are kept."""
    three_way = True
    empty: State = []
    operations = [[what, site] for what in ("add", "remove") for site in ("news", "mail", "maps")]

    def update(self, state, actor, operation):
        what, site = operation
        return sorted({*state, site} if what == "add" else set(state) - {site})

    def merge(self, base, a, b):
        return b if a == base else a if b == base else sorted({*a, *b})


class Pantry(Application):
    """Equal sides are taken to need no merge."""
    three_way = True
    empty = {"eggs": 0, "milk": 0}
    operations = [["eggs", 1], ["milk", 1], ["eggs", 6], ["milk", -1]]

    def update(self, state, actor, operation):
        return {**state, operation[0]: state[operation[0]] + operation[1]}

    def merge(self, base, a, b):
        return {food: a[food] if a[food] == b[food] else a[food] + b[food] - base[food] for food in base}


# ---- Correct merges


class Escrow(Application):
    """Each shop sells only its own share of the stock, and what was delivered to it."""
    SHARES = {"r1": 2, "r2": 1}
    operations = ["sell", "deliver"]

    def update(self, state, actor, operation):
        delivered, sold = state.get(actor, [0, 0])
        if operation == "sell" and sold == delivered + self.SHARES.get(actor, 0):
            raise Refused("this shop has none left")
        return {**state, actor: [delivered, sold + 1] if operation == "sell" else [delivered + 1, sold]}

    def merge(self, a, b):
        return larger_of_each(a, b)

    def show(self, state):
        return sum(self.SHARES.values()) + sum(delivered - sold for delivered, sold in state.values())

    def invariants(self, shown):
        return {"stock is never negative": shown >= 0}


class ContactByField(Application):
    """Each field has its own revision."""
    empty = {"mail": [0, ""], "phone": [0, ""]}
    operations = Contact.operations

    def update(self, state, actor, operation):
        field, value = operation
        return {**state, field: [state[field][0] + 1, value]}

    def merge(self, a, b):
        return larger_of_each(a, b)

    def show(self, state):
        return {field: value for field, (_, value) in state.items()}


class BookingLog(Application):
    """All replicas replay one log in the order of its logical clocks. A booking that finds no room has no effect."""
    empty: State = []
    operations = [[what, guest] for what in ("book", "cancel") for guest in ("ann", "bob", "eve")]

    def update(self, state, actor, operation):
        after = [*state, [1 + max((clock for clock, *_ in state), default=0), actor, *operation]]
        if self.show(after) == self.show(state):
            raise Refused("there is no room, or nothing to do")
        return after

    def merge(self, a, b):
        return [list(entry) for entry in sorted({tuple(entry) for entry in a + b})]

    def show(self, state):
        guests = set()
        for _, _, what, guest in state:
            if what == "cancel":
                guests.discard(guest)
            elif len(guests) < 2:
                guests.add(guest)
        return sorted(guests)

    def invariants(self, shown):
        return {"there are two rooms": len(shown) <= 2}


class DeepPreferences(ShallowPreferences):
    """Each entry is compared with the ancestor."""

    def merge(self, base, a, b):
        if not isinstance(base, dict):
            return one_side(base, a, b)
        return {key: self.merge(base[key], a[key], b[key]) for key in base}


class PantryByDifference(Pantry):
    """The differences of both sides from the ancestor are added."""

    def merge(self, base, a, b):
        return {food: a[food] + b[food] - base[food] for food in base}


WRONG = [GiftCard, Roster, Likes, Contact, Projects, Invoices, Tickets, ShallowPreferences, Bookmarks, Pantry]
CORRECT = [Escrow, ContactByField, BookingLog, DeepPreferences, PantryByDifference]
