"""A helper that clock_test.py runs with skewed clocks. It evaluates each line of its input, and prints the value."""
import contextlib
import ctypes
import os
import select
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable

import ring

REALTIME, MONOTONIC, REALTIME_COARSE = 0, 1, 5
ABSOLUTE = 1
libc = ctypes.CDLL(None)
libc.time.restype = ctypes.c_long


def time_of_day() -> float:
    value = (ctypes.c_long * 2)()
    libc.gettimeofday(value, None)
    return float(value[0] + value[1] / 1e6)


def in_thread(function: Callable[[], float]) -> float:
    results: list[float] = []
    thread = threading.Thread(target=lambda: results.append(function()))
    thread.start()
    thread.join()
    return results[0]


def steps_back_until_next_line() -> int:
    steps, last = 0, 0
    while not select.select([sys.stdin], [], [], 0)[0]:
        now = time.monotonic_ns()
        steps, last = steps + (now < last), now
    sys.stdin.readline()
    return steps


def jumps(count: int) -> list[tuple[float, float]]:
    """Waits for `count` jumps of the wall clock. Returns the monotonic time and the size of each jump."""
    found: list[tuple[float, float]] = []
    last = time.time()
    while len(found) < count:
        now = time.time()
        if abs(now - last) > 30:
            found.append((time.monotonic(), now - last))
        last = now
    return found


# ---- One function for each call that waits until an absolute deadline. The default deadline is 20 ms from now.


def deadline(clock: int, seconds: float = 0.02) -> "ctypes.Array[ctypes.c_long]":
    return (ctypes.c_long * 2)(*divmod(time.clock_gettime_ns(clock) + int(seconds * 1e9), 10**9))


def sleep(clock: int, seconds: float = 0.02) -> None:
    assert libc.clock_nanosleep(clock, ABSOLUTE, deadline(clock, seconds), None) == 0


def timerfd(clock: int) -> None:
    descriptor = libc.timerfd_create(clock, 0)
    assert libc.timerfd_settime(descriptor, ABSOLUTE, (ctypes.c_long * 4)(0, 0, *deadline(clock)), None) == 0
    os.read(descriptor, 8)


def timer(clock: int) -> None:
    made = ctypes.c_void_p()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    assert libc.timer_create(clock, None, ctypes.byref(made)) == 0
    assert libc.timer_settime(made, ABSOLUTE, (ctypes.c_long * 4)(0, 0, *deadline(clock)), None) == 0
    signal.sigwait([signal.SIGALRM])


def semaphore(clock: int) -> None:
    never_posted = (ctypes.c_long * 4)()
    libc.sem_init(never_posted, 0, 0)
    libc.sem_clockwait(never_posted, clock, deadline(clock))


def message_queue() -> None:
    name = f"/clock-test-{os.getpid()}".encode()
    queue = libc.mq_open(name, os.O_CREAT | os.O_RDWR, 0o600, (ctypes.c_long * 8)(0, 1, 8))
    libc.mq_unlink(name)
    if queue < 0:  # the kernel has no message queues
        return sleep(REALTIME)
    libc.mq_timedreceive(queue, ctypes.create_string_buffer(8), 8, None, deadline(REALTIME))


def ring_flags(clock: int) -> int:
    return ABSOLUTE | (8 if clock == REALTIME else 0)


def ring_timeout(clock: int, setup: int = 0, registered: bool = False) -> None:
    queue = ring.Ring(setup, registered)
    for seconds in 0, 0, 0, 0, 0, 0.02:  # goes round the ring
        end = deadline(clock, seconds)
        queue.run(ring.entry(ring.TIMEOUT, at=ring.address(end), size=1, flags=ring_flags(clock)))


def ring_linked_timeout(clock: int) -> None:
    queue, end, byte = ring.Ring(), deadline(clock), bytearray(1)
    queue.run(ring.entry(ring.READ, os.pipe()[0], at=ring.address(byte), size=1, link=True),
              ring.entry(ring.LINK_TIMEOUT, at=ring.address(end), size=1, flags=ring_flags(clock)))


def ring_updated_timeout(clock: int) -> None:
    queue, first, end = ring.Ring(), deadline(clock, 100), deadline(clock)
    queue.run(ring.entry(ring.TIMEOUT, at=ring.address(first), size=1, flags=ring_flags(clock)),
              ring.entry(ring.TIMEOUT_UPDATE, offset=ring.address(end), flags=ABSOLUTE | 2))


def ring_wait() -> None:
    queue, end = ring.Ring(), deadline(MONOTONIC)
    argument = (ctypes.c_long * 3)(0, 0, ring.address(end))
    with contextlib.suppress(OSError):  # ETIME
        ring.call(ring.ENTER, queue.fd, 0, 1, 1 | 8 | 32, ring.address(argument), 24)


for line in iter(sys.stdin.readline, ""):
    print(repr(eval(line, {**globals(), "subprocess": subprocess})), flush=True)
