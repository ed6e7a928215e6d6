"""What the scenarios of exercises 21 to 24 share."""

from scenario import HOUR, YEAR, Json, Run

MINUTE = 60
CHEAP = 1000  # messages in half a minute; a node that sends more would take long to grade


class Classic(Run):
    """Adds faults of single links, and long waits."""

    def __init__(self) -> None:
        self.last_id = 0  # of any message
        self.to_clients: list[Json] = []  # the bodies of the answers to operations of the history
        super().__init__()

    def on_step(self, step: Json) -> None:
        super().on_step(step)
        for message in step["sent"]:
            self.last_id = message["id"]
            is_client = message["dest"][1:].isdigit() and message["dest"][0] == "c" and message["dest"] != "c0"
            if is_client and isinstance(message.get("body"), dict):
                self.to_clients.append(message["body"])

    def links(self) -> list[str]:
        return [f"{a}>{b}" for a in self.nodes for b in self.nodes if a != b]

    def cut(self, *links: str) -> None:
        """Exactly these links, such as "n1>n2", carry nothing from now on."""
        self.connect(one_way=[(a, b) for a in self.nodes for b in self.nodes if f"{a}>{b}" not in links])

    def isolate(self, node: str) -> None:
        self.connect(set(self.nodes) - {node})

    def heal(self) -> None:
        self.connect(self.nodes)

    def cut_at_random(self) -> None:
        share = self.random.choice([0, 0.2, 0.4, 0.6])
        self.cut(*(link for link in self.links() if self.random.random() < share))

    def outlast_timeouts(self, question: Json, *nodes: str, ticks: float = 2 * MINUTE) -> None:
        """Lets any timeout of these nodes expire: up to `ticks` seconds of ticks, and a year on their clocks.

        Paused nodes cost nothing. But a correct timer may make up for every tick that it has missed, and after hours that
        would exceed the budget of the run. It shows after a shorter pause, as more messages than in half a minute before.
        The id of an answer to `question` counts them, also those of the service `clock`, which scenarios do not see.
        """
        def count_messages() -> int:
            self.ask(nodes[-1], question)
            return self.last_id

        start = count_messages()
        self.sleep(MINUTE / 2)
        usual = count_messages() - start
        if usual < CHEAP:
            self.sleep(ticks - MINUTE / 2)
        for pause in MINUTE, 2 * HOUR, YEAR:
            start = count_messages()
            self.pause_for(pause, *nodes)
            self.sleep(1)
            if count_messages() - start > usual + MINUTE:  # one message for each second of a pause is cheap
                return
