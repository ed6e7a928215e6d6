"""is_primary.py IP PORT: exits with 0 if that node is the primary, for target files whose [leader] has a command.
It does without pymongo, which is slow to import."""

import socket
import struct
import sys

import bson  # type: ignore[import]  # Debian's version has no types

OP_MSG = 2013
HEADER = struct.Struct("<iiiiIB")  # length, request, reply to, kind of message, flags, kind of section

question = bson.encode({"isMaster": 1, "$db": "admin"})
with socket.create_connection((sys.argv[1], int(sys.argv[2])), timeout=2) as connection:
    connection.sendall(HEADER.pack(HEADER.size + len(question), 1, 0, OP_MSG, 0, 0) + question)
    answer = connection.makefile("rb")
    length = HEADER.unpack(answer.read(HEADER.size))[0]
    sys.exit(not bson.decode(answer.read(length - HEADER.size))["ismaster"])
