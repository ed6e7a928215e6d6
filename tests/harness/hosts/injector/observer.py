"""A node that writes into its log what faults do to it. observer.py IP PORT FOLDER PEER,PEER,...

It serves clients as store.py does. Every 5 ms it sends each peer a numbered UDP packet, and looks at its wall clock.
"""

import runpy
import socket
import sys
import threading
import time
from pathlib import Path

PORT = 7001
own, peers = sys.argv[1], sys.argv[4].split(",")
packets = socket.socket(type=socket.SOCK_DGRAM)
packets.bind((own, PORT))


def log(text: str) -> None:
    sys.stdout.write(text + "\n")
    sys.stdout.flush()


def tick() -> None:
    number, last = 0, time.time()
    while True:
        number += 1
        for peer in peers:
            packets.sendto(str(number).encode(), (peer, PORT))
        time.sleep(0.005)
        now = time.time()
        if abs(now - last) > 1800:
            log(f"clock jumped by {round((now - last) / 3600)} h")
        last = now


def listen() -> None:
    latest: dict[str, int] = {}
    while True:
        data, (peer, _) = packets.recvfrom(99)
        missed = int(data) - latest.get(peer, int(data)) - 1
        if missed > 0:
            log(f"missed {missed} packets of {peer}")
        latest[peer] = int(data)


for work in tick, listen:
    threading.Thread(target=work, daemon=True).start()
runpy.run_path(str(Path(__file__).with_name("store.py")))
