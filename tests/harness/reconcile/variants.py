"""Variants of applications.py, each of which tests one rule of the checks."""

import random

from applications import Application, Contact, DeepPreferences, GiftCard, Likes, Refused, larger_of_each, one_side


class CarelessGiftCard(GiftCard):
    """It does not check the balance."""

    def update(self, state, actor, operation):
        return {**state, actor: state.get(actor, 0) + operation[1]}


class OverdrawnFromTheStart(GiftCard):
    empty = {"bank": 60}


class NumbersAsInvariants(GiftCard):
    def invariants(self, shown):
        return {"the balance": shown}


class RefusesAll(GiftCard):
    def update(self, state, actor, operation):
        raise Refused("the till is closed")


class LikesWithResults(Likes):
    """Its results differ between the orders, and its values do not."""
    returns_value = True


class RandomContact(Contact):
    """No order of its updates determines a value."""
    operations = ["new token"]

    def update(self, state, actor, operation):
        return [state[0] + 1, actor, random.random()]


class Checklist(Application):
    """It lists only the open entries, and fails on any other."""
    empty = {"pack": False, "pay": False}

    def listed(self, state):
        return [entry for entry, done in state.items() if not done]

    def update(self, state, actor, operation):
        assert not state[operation]
        return {**state, operation: True}

    def merge(self, a, b):
        return larger_of_each(a, b)


class RecentSearches(Application):
    """Its merge ignores the limit, which only a small one shows."""
    empty = []
    operations = ["hats", "shoes", "socks", "ties"]

    def update(self, state, actor, operation):
        if len(state) == self.setting["size"]:
            raise Refused("the list is full")
        return sorted({*state, operation})

    def merge(self, a, b):
        return sorted({*a, *b})

    def invariants(self, shown):
        return {"the list fits": len(shown) <= self.setting["size"]}


class OursWins(DeepPreferences):
    """It is correct, and not commutative."""

    def merge(self, base, a, b):
        if not isinstance(base, dict):
            return b if a == base else a
        return {key: self.merge(base[key], a[key], b[key]) for key in base}


class KeepsOurs(DeepPreferences):
    def merge(self, base, a, b):
        return a


class TagsWithCount(Application):
    """It is correct. Only one side may have changed the count, and the merge has yet another one."""
    three_way = True
    empty = {"a": True, "b": False, "c": False}
    operations = [[tag, is_set] for tag in empty for is_set in (True, False)]

    def update(self, state, actor, operation):
        return {**state, operation[0]: operation[1]}

    def merge(self, base, a, b):
        return {tag: one_side(base[tag], a[tag], b[tag]) for tag in base}

    def show(self, state):
        return {"tags": [tag for tag in sorted(state) if state[tag]], "count": sum(state.values())}
