# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps one sealed copy of runc in memory, as its own tool memfd-bind does.

runc otherwise makes such a copy for each container and each health check. That is two thirds of its time, and an
emulator has to translate every copy again.
"""

import fcntl
import os
import pathlib
import signal

copy = os.memfd_create("runc", os.MFD_ALLOW_SEALING)
os.write(copy, pathlib.Path("/usr/sbin/runc").read_bytes())
fcntl.fcntl(copy, fcntl.F_ADD_SEALS, fcntl.F_SEAL_SEAL | fcntl.F_SEAL_SHRINK | fcntl.F_SEAL_GROW | fcntl.F_SEAL_WRITE)
# A program that is open for writing cannot be run.
readable = os.open(f"/proc/self/fd/{copy}", os.O_RDONLY)
os.close(copy)
link = pathlib.Path("/usr/local/sbin/runc")
link.unlink(missing_ok=True)
link.symlink_to(f"/proc/{os.getpid()}/fd/{readable}")
signal.pause()
