"""Registers in a log that is synced in one of the ways of Linux, or only seems to be. syncing_store.py WAY IP PORT FOLDER"""
import ctypes
import fcntl
import functools
import mmap
import os
import socketserver
import struct
import sys
from collections.abc import Callable
from os import O_DIRECT, O_DSYNC, O_SYNC, RWF_DSYNC, RWF_SYNC

import ring
from ring import address, call, libc

BLOCK, BLOCKS = 4096, 256
AIO_WRITE, AIO_FSYNC, AIO_FDSYNC = 1, 2, 3
IO_SETUP, IO_SUBMIT, IO_GETEVENTS = (206, 209, 208) if os.uname().machine == "x86_64" else (0, 2, 4)


class Log:
    """A file of fixed size with a record in each block. The methods write `block` at the offset `at`."""

    def __init__(self, path: str, way: str) -> None:
        with open(path, "a+b") as file:
            file.truncate(BLOCK * BLOCKS)
            os.fsync(file)
            file.seek(0)
            self.records = [block.rstrip(b"\0") for block in iter(lambda: file.read(BLOCK), b"") if block[0]]
        self.folder = os.open(os.path.dirname(path), os.O_RDONLY)
        os.fsync(self.folder)
        flags, self.store = (HONEST | LIARS)[way]
        self.path, self.fd = path, os.open(path, os.O_RDWR | flags)
        self.block, self.context = mmap.mmap(-1, BLOCK), ctypes.c_long(0)

    def append(self, record: bytes) -> None:
        self.block[:], self.at = record.ljust(BLOCK, b"\0"), len(self.records) * BLOCK
        self.store(self)
        self.records.append(record)

    def write(self, flags: int = 0) -> int:
        assert os.pwritev(self.fd, [self.block], self.at, flags) == BLOCK
        return self.fd

    @functools.cached_property
    def memory(self) -> mmap.mmap:
        return mmap.mmap(self.fd, 0)

    def write_to_memory(self) -> int:
        self.memory[self.at : self.at + BLOCK] = self.block[:]
        return self.fd

    def send_file(self) -> None:
        with open(os.memfd_create("record"), "wb", buffering=0) as source:
            source.write(self.block)
            os.lseek(self.fd, self.at, os.SEEK_SET)
            assert os.sendfile(self.fd, source.fileno(), 0, BLOCK) == BLOCK

    def aio(self, operation: int = AIO_WRITE, flags: int = 0) -> "Log":
        if not self.context.value:
            call(IO_SETUP, 1, address(self.context))
        data = (address(self.block), BLOCK, self.at) if operation == AIO_WRITE else (0, 0, 0)
        request = bytearray(struct.pack("12xIHhIQQq16x", flags, operation, 0, self.fd, *data))
        requests, event = ctypes.c_long(address(request)), (ctypes.c_long * 4)()
        call(IO_SUBMIT, self.context.value, 1, address(requests))
        call(IO_GETEVENTS, self.context.value, 1, 1, address(event), 0)
        assert event[2] == data[1]
        return self

    def uring(self, flags: int = 0, fsync: bool = False) -> None:
        write = ring.entry(ring.WRITE, self.fd, self.at, address(self.block), BLOCK, flags, link=fsync)
        assert ring.Ring().run(write, *[ring.entry(ring.FSYNC, self.fd)] * fsync) == [BLOCK] + [0] * fsync


# The flags with which the log is opened, and how a record is stored.
Ways = dict[str, tuple[int, Callable[[Log], object]]]
HONEST: Ways = {
    "fsync": (0, lambda log: os.fsync(log.write())),
    "fdatasync": (0, lambda log: os.fdatasync(log.write())),
    "fsync-by-another-process": (0, lambda log: (log.write(), os.system(f"sync {log.path}"))),
    "sync": (0, lambda log: (log.write(), libc.sync())),
    "syncfs": (0, lambda log: libc.syncfs(log.write())),
    "syncfs-by-another-process": (0, lambda log: (log.write(), os.system(f"sync -f {log.path}"))),
    "O_SYNC": (O_SYNC, Log.write),
    "O_DSYNC": (O_DSYNC, Log.write),
    "O_DIRECT+O_DSYNC": (O_DIRECT | O_DSYNC, Log.write),
    "O_DIRECT+fdatasync": (O_DIRECT, lambda log: os.fdatasync(log.write())),
    "RWF_SYNC": (0, lambda log: log.write(RWF_SYNC)),
    "RWF_DSYNC": (O_DIRECT, lambda log: log.write(RWF_DSYNC)),
    "sendfile+O_DSYNC": (O_DSYNC, Log.send_file),
    "mmap+msync": (0, lambda log: (log.write_to_memory(), libc.msync(ctypes.c_long(address(log.memory) + log.at), BLOCK, 4))),
    "mmap+fsync": (0, lambda log: os.fsync(log.write_to_memory())),
    "mmap+sync": (0, lambda log: (log.write_to_memory(), libc.sync())),
    "mmap+syncfs": (0, lambda log: libc.syncfs(log.write_to_memory())),
    "aio+O_DSYNC": (O_DSYNC, Log.aio),
    "aio+O_DIRECT+O_DSYNC": (O_DIRECT | O_DSYNC, Log.aio),
    "aio+RWF_DSYNC": (O_DIRECT, lambda log: log.aio(flags=RWF_DSYNC)),
    "aio+fsync": (O_DIRECT, lambda log: log.aio().aio(AIO_FSYNC)),
    "aio+fdsync": (O_DIRECT, lambda log: log.aio().aio(AIO_FDSYNC)),
    "io_uring+O_DSYNC": (O_DSYNC, Log.uring),
    "io_uring+O_DIRECT+O_SYNC": (O_DIRECT | O_SYNC, Log.uring),
    "io_uring+RWF_DSYNC": (O_DIRECT, lambda log: log.uring(RWF_DSYNC)),
    "io_uring+fsync": (O_DIRECT, lambda log: log.uring(fsync=True)),
}
LIARS: Ways = {
    "write": (0, Log.write),
    "mmap": (0, Log.write_to_memory),
    "O_DIRECT": (O_DIRECT, Log.write),  # this and the next three leave the data in the disk's own cache
    "aio": (O_DIRECT, Log.aio),
    "io_uring": (O_DIRECT, Log.uring),
    "sync_file_range": (0, lambda log: libc.sync_file_range(log.write(), ctypes.c_long(0), ctypes.c_long(0), 7)),
    "F_SETFL": (0, lambda log: (fcntl.fcntl(log.fd, fcntl.F_SETFL, O_SYNC), log.write())),  # Linux ignores it
    "fsync-of-the-folder": (0, lambda log: (log.write(), libc.fsync(log.folder))),
    "sync-too-early": (0, lambda log: (libc.sync(), log.write_to_memory())),
}


def skip_if_impossible(way: str, skip: Callable[[str], object]) -> None:
    if "io_uring" in way and not ring.is_available():
        skip("needs io_uring")


def serve(way: str, ip: str, port: str, folder: str) -> None:
    log = Log(f"{folder}/log", way)

    class Node(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            method, path, _ = self.rfile.readline().split()
            while self.rfile.readline().strip():
                pass
            if method == b"PUT":
                log.append(path)
            values = [record.removeprefix(path) for record in log.records if record.startswith(path)]
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + values[-1] if values else b"HTTP/1.0 404 Not Found\r\n\r\n")

    socketserver.TCPServer.allow_reuse_address = True
    socketserver.TCPServer((ip, int(port)), Node).serve_forever()


if __name__ == "__main__":
    serve(*sys.argv[1:])
