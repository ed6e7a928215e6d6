"""As much of io_uring as the tests need."""
import ctypes
import mmap
import struct
from typing import Any

SETUP, ENTER, REGISTER = 425, 426, 427
FSYNC, TIMEOUT, TIMEOUT_UPDATE, LINK_TIMEOUT, READ, WRITE = 3, 11, 12, 15, 22, 23
WIDE_ENTRIES, OWN_MEMORY, NO_ARRAY = 1 << 10, 1 << 14, 1 << 16
ENTRIES = 4
libc = ctypes.CDLL(None, use_errno=True)


def call(*numbers: int) -> int:
    result: int = libc.syscall(*map(ctypes.c_long, numbers))
    if result < 0:
        raise OSError(ctypes.get_errno(), f"system call {numbers[0]}")
    return result


def address(buffer: Any) -> int:
    return ctypes.addressof(ctypes.c_char.from_buffer(buffer))


def entry(operation: int, fd: int = 0, offset: int = 0, at: int = 0, size: int = 0, flags: int = 0, link: bool = False) -> bytes:
    return struct.pack("BBHiQQII32x", operation, 4 * link, 0, fd, offset, at, size, flags)


class Ring:
    def __init__(self, flags: int = 0, registered: bool = False) -> None:
        self.layout = (ctypes.c_uint32 * 30)(0, 0, flags)
        if flags & OWN_MEMORY:
            self.entries, self.queues = mmap.mmap(-1, 4096), mmap.mmap(-1, 4096)
            struct.pack_into("Q32xQ", self.layout, 72, address(self.entries), address(self.queues))
        self.fd = call(SETUP, ENTRIES, address(self.layout))
        if not flags & OWN_MEMORY:
            self.entries, self.queues = mmap.mmap(self.fd, 4096, offset=0x10000000), mmap.mmap(self.fd, 4096)
        self.words = memoryview(self.queues).cast("i")
        self.flags, self.enter_flags = flags, 1
        if registered:
            update = (ctypes.c_int32 * 4)(-1, 0, self.fd)
            call(REGISTER, self.fd, 20, address(update), 1)
            self.fd, self.enter_flags = update[0], 1 | 16

    def run(self, *entries: bytes) -> list[int]:
        """Submits the entries, and returns their results in the order of completion."""
        tail, array, head, results = (self.layout[field] // 4 for field in (11, 16, 20, 25))
        for each in entries:
            index = slot = self.words[tail] % ENTRIES
            if not self.flags & NO_ARRAY:
                index = self.words[array + slot] = ENTRIES - 1 - slot
            self.entries.seek(index * (128 if self.flags & WIDE_ENTRIES else 64))
            self.entries.write(each)
            self.words[tail] += 1
        before = self.entries[:]
        call(ENTER, self.fd, len(entries), len(entries), self.enter_flags, 0, 0)
        assert self.entries[:] == before
        while self.words[head + 1] - self.words[head] < len(entries):  # a timeout ends a wait early
            call(ENTER, self.fd, 0, len(entries), self.enter_flags, 0, 0)
        first = self.words[head]
        self.words[head] += len(entries)
        return [self.words[results + i % (2 * ENTRIES) * 4 + 2] for i in range(first, self.words[head])]


def is_available() -> bool:
    try:
        Ring()
    except OSError:
        return False
    return True
