"""supervise.py DATA IP PORT ALL [OPTION]…: runs mariadbd, and does what Galera leaves to an operator.

A cluster that has lost its majority may stay down until somebody stops all nodes, compares their positions, and founds it
anew from the most advanced one. For that the supervisors of all nodes tell each other their states.
"""

import contextlib
import json
import re
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any

import pymysql  # type: ignore[import]  # its types are a package of their own

data, ip, port, all_ips, *options = sys.argv[1:]
PEERS = all_ips.split(",")
SETTINGS = f"--defaults-file={data}/my.cnf"
SAVED_STATE = Path(data, "database/grastate.dat")
NO_CLUSTER = "00000000-0000-0000-0000-000000000000"
STATE_PORT = 4570
POLL_SECONDS = 0.3
REUNION_POLLS = 50  # for running nodes to form a majority by themselves. Not a deadline, which a pause would use up

# "founding", "primary" (in the majority) or "outside"; while the server is stopped, the number of its last transaction.
state: str | int = "outside"


def tell_state(listener: socket.socket) -> None:
    while True:
        with contextlib.suppress(OSError), listener.accept()[0] as connection:
            connection.sendall(json.dumps(state).encode())


def state_of(peer: str) -> Any:
    try:
        with socket.create_connection((peer, STATE_PORT), timeout=1) as connection:
            return json.loads(connection.makefile().read())
    except (OSError, ValueError):
        return "unreachable"


def is_primary() -> bool:
    try:
        with pymysql.connect(host=ip, port=int(port), user="client", read_timeout=5) as connection:
            cursor = connection.cursor()
            cursor.execute("show status like 'wsrep_cluster_status'")
            return "Primary" in cursor.fetchone()
    except pymysql.Error:
        return False


def recover_position() -> str:
    """After a crash only InnoDB knows the last transaction. A database that was being copied has none."""
    if SAVED_STATE.exists() and NO_CLUSTER not in SAVED_STATE.read_text():
        log = subprocess.run(["mariadbd", SETTINGS, "--wsrep-on", "--wsrep-recover"], capture_output=True, text=True).stderr
        if position := re.search(r"Recovered position: ([\w-]+:-?\d+)", log):
            return position[1]
        print(log, file=sys.stderr)
    return f"{NO_CLUSTER}:-1"


def must_found() -> bool:
    """Waits until there is a cluster to join, or until all nodes are stopped and this one is the most advanced."""
    while "primary" not in (states := [state_of(peer) for peer in PEERS]):
        if all(isinstance(one, int) for one in states) and PEERS[states.index(max(states))] == ip:
            return True
        time.sleep(POLL_SECONDS)
    return False


def watch(server: subprocess.Popen[bytes]) -> None:
    """Returns when the server has to start again. Only outside the majority may it end: it does so when it loses its donor."""
    global state
    polls = 0
    while server.poll() is None:
        if is_primary():
            state = "primary"
        elif state == "primary" and server.poll() is None:
            state = "outside"
        if state != "outside" or {"primary", "founding", "unreachable"} & set(map(state_of, PEERS)):
            polls = 0
        elif (polls := polls + 1) > REUNION_POLLS:
            return
        time.sleep(POLL_SECONDS)
    if state != "outside":
        sys.exit(f"mariadbd ended with {server.returncode}")


threading.Thread(target=tell_state, args=[socket.create_server((ip, STATE_PORT))], daemon=True).start()
while True:
    position = recover_position()
    command = ["mariadbd", SETTINGS, "--wsrep-on", f"--wsrep-start-position={position}", *options]
    state = int(position.split(":")[1])
    state = "founding" if must_found() else "outside"
    print(f"supervise.py: {state}, from position {position}", file=sys.stderr)
    if state == "founding":
        command.append("--wsrep-new-cluster")
        if SAVED_STATE.exists():
            with SAVED_STATE.open("r+b") as file:  # in place, so that a crash cannot leave it empty
                file.write(SAVED_STATE.read_bytes().replace(b"safe_to_bootstrap: 0", b"safe_to_bootstrap: 1"))
        else:
            subprocess.run(["mariadb-install-db", SETTINGS, "--skip-test-db", f"--extra-file={data}/tables.sql"], check=True)
    with subprocess.Popen(command) as mariadbd:
        watch(mariadbd)
        mariadbd.kill()
