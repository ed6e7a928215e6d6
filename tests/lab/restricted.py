#!/usr/bin/env python3
"""Runs a command as if the machine lacked some features: restricted.py namespaces,landlock COMMAND...

The system calls behind the named features fail for the command and its descendants, as they do in many containers.
"""

import ctypes
import errno
import os
import platform
import struct
import sys

UNSHARE = {"x86_64": 272, "aarch64": 97}[platform.machine()]
PTRACE = {"x86_64": 101, "aarch64": 117}[platform.machine()]
FAILURES = {
    "namespaces": (UNSHARE, errno.EPERM),
    "landlock": (444, errno.ENOSYS),
    "ptrace": (PTRACE, errno.EPERM),
    "pidfd_getfd": (438, errno.EPERM),  # Docker's default profile also fails this call with EPERM
}
LOAD_NUMBER, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
FAIL, ALLOW = 0x0005_0000, 0x7FFF_0000
PR_SET_SECCOMP, FILTER, PR_SET_NO_NEW_PRIVS = 22, 2, 38

code = [(LOAD_NUMBER, 0, 0, 0)]
for feature in sys.argv[1].split(","):
    call, error = FAILURES[feature]
    code += [(JUMP_IF_EQUAL, 0, 1, call), (RETURN, 0, 0, FAIL | error)]
code.append((RETURN, 0, 0, ALLOW))
instructions = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *each) for each in code))
program = struct.pack("HP", len(code), ctypes.addressof(instructions))
libc = ctypes.CDLL(None)
if libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 or libc.prctl(PR_SET_SECCOMP, FILTER, program, 0, 0) != 0:
    sys.exit("this machine has no seccomp")
os.execvp(sys.argv[2], sys.argv[2:])
