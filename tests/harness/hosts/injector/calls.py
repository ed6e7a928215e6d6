"""System calls as lines for call_player.cc, and their results as text. A step is a Python expression such as `send(2, 10)`.

Sockets and files are named by small numbers, and so are ports. Port 0 is any free port.
"""

import errno
import ipaddress
import os
import select
import socket
import stat
import struct
from collections.abc import Callable
from dataclasses import dataclass

MEMORY, FIRST_DESCRIPTOR, FIRST_EPHEMERAL_PORT = 0x1000_0000, 100, 32768
NAMES = {**vars(os), **vars(socket)}
POLL_EVENTS = "IN", "OUT", "ERR", "HUP", "RDHUP"
TCP_STATES = {1: "ESTABLISHED", 2: "SYN_SENT", 4: "FIN_WAIT", 5: "FIN_WAIT", 7: "CLOSE", 8: "CLOSE_WAIT", 10: "LISTEN"}
Shows = Callable[[int, bytes], object]


@dataclass
class Call:
    line: str
    shows: Shows

    def result(self, output: str) -> str:
        result, signals, memory = output.split()
        shown = errno.errorcode[-int(result)] if int(result) < 0 else self.shows(int(result), bytes.fromhex(memory))
        return f"{shown}" + " SIGPIPE" * int(signals)


def call(number: int, *arguments: int, memory: bytes = b"\0", makes: int | None = None, pauses: bool = False,
         shows: Shows = lambda result, _: result) -> Call:
    words = (0 if makes is None else fd(makes), int(pauses), number, *arguments, *[0] * (6 - len(arguments)))
    return Call(" ".join(str(int(word)) for word in words) + " " + memory.hex(), shows)


def fd(slot: int) -> int:
    return FIRST_DESCRIPTOR + slot


def data(size: int) -> bytes:
    return bytes(97 + (size + i) % 26 for i in range(size + 1))


def bytes_read(result: int, memory: bytes) -> bytes:
    return memory[:result]


class Sockets:
    """Each sequence has ports of its own, since those of the one before may be in TIME_WAIT."""

    def __init__(self, sequence: int) -> None:
        self.ports = 2000 + 3 * sequence

    def address(self, host: str, port: int) -> bytes:
        ip, number = ipaddress.ip_address(host), struct.pack("!H", port and self.ports + port)
        if ip.version == 4:
            return struct.pack("H", socket.AF_INET) + number + ip.packed + bytes(8)
        return struct.pack("H", socket.AF_INET6) + number + bytes(4) + ip.packed + bytes(4)

    def shown_address(self, _: int, memory: bytes) -> str:
        """`memory` holds the size, and then the address."""
        size, port = memory[0], int.from_bytes(memory[6:8], "big")
        if size == 0:
            return "no address"
        host = ipaddress.ip_address(memory[8:12] if size == 16 else memory[12:28])
        return f"{host} {'ephemeral' if port >= FIRST_EPHEMERAL_PORT else port and port - self.ports}"

    def tcp(self, slot: int, family: int = socket.AF_INET) -> Call:
        return call(41, family, socket.SOCK_STREAM | socket.SOCK_NONBLOCK, makes=slot, pauses=True)

    def udp(self, slot: int, family: int = socket.AF_INET) -> Call:
        return call(41, family, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK, makes=slot, pauses=True)

    def with_address(self, number: int, slot: int, host: str, port: int) -> Call:
        address = self.address(host, port)
        return call(number, fd(slot), MEMORY, len(address), memory=address, pauses=True)

    def bind(self, slot: int, host: str, port: int) -> Call:
        return self.with_address(49, slot, host, port)

    def connect(self, slot: int, host: str, port: int) -> Call:
        return self.with_address(42, slot, host, port)

    def listen(self, slot: int) -> Call:
        return call(50, fd(slot), 100)

    def asks_address(self, number: int, slot: int, flags: int = 0, makes: int | None = None) -> Call:
        return call(number, fd(slot), MEMORY + 4, MEMORY, flags, memory=struct.pack("i28x", 28), makes=makes,
                    pauses=makes is not None, shows=self.shown_address)

    def accept(self, slot: int, makes: int) -> Call:
        return self.asks_address(288, slot, socket.SOCK_NONBLOCK, makes)

    def getsockname(self, slot: int) -> Call:
        return self.asks_address(51, slot)

    def getpeername(self, slot: int) -> Call:
        return self.asks_address(52, slot)

    def write(self, slot: int, size: int) -> Call:
        return call(1, fd(slot), MEMORY, size, memory=data(size), pauses=True)

    def send(self, slot: int, size: int, flags: int = 0) -> Call:
        return call(44, fd(slot), MEMORY, size, flags, memory=data(size), pauses=True)

    def sendto(self, slot: int, size: int, host: str, port: int) -> Call:
        address = self.address(host, port)
        return call(44, fd(slot), MEMORY + len(address), size, 0, MEMORY, len(address), memory=address + data(size), pauses=True)

    def read(self, slot: int, size: int) -> Call:
        return call(0, fd(slot), MEMORY, size, memory=bytes(size + 1), shows=bytes_read)

    def recvfrom(self, slot: int, size: int, flags: int = 0) -> Call:
        return call(45, fd(slot), MEMORY + 32, size, flags, MEMORY + 4, MEMORY, memory=struct.pack("i28x", 28) + bytes(size),
                    shows=lambda result, memory: f"{memory[32 : 32 + result]!r} {self.shown_address(result, memory)}")

    def shutdown(self, slot: int, how: int) -> Call:
        return call(48, fd(slot), how, pauses=True)

    def close(self, slot: int) -> Call:
        return call(3, fd(slot), pauses=True)

    def poll(self, slot: int) -> Call:
        def events(_: int, memory: bytes) -> str:
            ready = struct.unpack("ihh", memory)[2]
            return " ".join(name for name in POLL_EVENTS if ready & getattr(select, f"POLL{name}")) or "nothing"

        asked = select.POLLIN | select.POLLOUT | select.POLLRDHUP
        return call(7, MEMORY, 1, 0, memory=struct.pack("ihh", fd(slot), asked, 0), shows=events)

    def set(self, slot: int, level: int, option: int, *values: int) -> Call:
        return call(54, fd(slot), level, option, MEMORY, 4 * len(values), memory=struct.pack(f"{len(values)}i", *values))

    def get(self, slot: int, level: int, option: int, shows: Callable[[int], object] = str) -> Call:
        return call(55, fd(slot), level, option, MEMORY + 4, MEMORY, memory=struct.pack("ii", 4, 0),
                    shows=lambda _, memory: shows(struct.unpack("ii", memory)[1]))

    def error(self, slot: int) -> Call:
        return self.get(slot, socket.SOL_SOCKET, socket.SO_ERROR, lambda error: f"has {errno.errorcode.get(error, 'none')}")

    def state(self, slot: int) -> Call:
        return self.get(slot, socket.IPPROTO_TCP, socket.TCP_INFO, lambda info: TCP_STATES.get(info & 255))


class Files:
    def __init__(self, sequence: int) -> None:
        pass

    def with_paths(self, number: int, first: str, second: str) -> Call:
        return call(number, MEMORY, MEMORY + len(first) + 1, memory=f"{first}\0{second}\0".encode())

    def with_path(self, number: int, path: str, *arguments: int, makes: int | None = None) -> Call:
        return call(number, MEMORY, *arguments, memory=f"{path}\0".encode(), makes=makes)

    def open(self, slot: int, path: str, flags: int) -> Call:
        return self.with_path(2, path, flags, 0o644, makes=slot)

    def mkdir(self, path: str) -> Call:
        return self.with_path(83, path, 0o755)

    def chdir(self, path: str) -> Call:
        return self.with_path(80, path)

    def rmdir(self, path: str) -> Call:
        return self.with_path(84, path)

    def unlink(self, path: str) -> Call:
        return self.with_path(87, path)

    def truncate(self, path: str, size: int) -> Call:
        return self.with_path(76, path, size)

    def rename(self, old: str, new: str) -> Call:
        return self.with_paths(82, old, new)

    def link(self, old: str, new: str) -> Call:
        return self.with_paths(86, old, new)

    def symlink(self, target: str, new: str) -> Call:
        return self.with_paths(88, target, new)

    @staticmethod
    def shown_status(_: int, memory: bytes) -> str:
        links, mode, size = struct.unpack_from("16xQI20xq", memory)
        return "folder" if stat.S_ISDIR(mode) else f"{stat.filemode(mode)[0]} of {size} bytes and {links} links"

    def lstat(self, path: str) -> Call:
        return call(6, MEMORY + 144, MEMORY, memory=bytes(144) + f"{path}\0".encode(), shows=self.shown_status)

    def fstat(self, slot: int) -> Call:
        return call(5, fd(slot), MEMORY, memory=bytes(144), shows=self.shown_status)

    def write(self, slot: int, size: int) -> Call:
        return call(1, fd(slot), MEMORY, size, memory=data(size))

    def pwrite(self, slot: int, size: int, offset: int) -> Call:
        return call(18, fd(slot), MEMORY, size, offset, memory=data(size))

    def pread(self, slot: int, size: int, offset: int) -> Call:
        return call(17, fd(slot), MEMORY, size, offset, memory=bytes(size + 1), shows=bytes_read)

    def ftruncate(self, slot: int, size: int) -> Call:
        return call(77, fd(slot), size)

    def fallocate(self, slot: int, mode: int, offset: int, size: int) -> Call:
        return call(285, fd(slot), mode, offset, size)

    def fsync(self, slot: int) -> Call:
        return call(74, fd(slot))

    def close(self, slot: int) -> Call:
        return call(3, fd(slot))


def calls_of(kind: type[Sockets] | type[Files], sequence: int, steps: list[str]) -> list[Call]:
    maker = kind(sequence)
    names = NAMES | {name: getattr(maker, name) for name in vars(kind) if not name.startswith("_")}
    return [eval(step, names) for step in steps]
