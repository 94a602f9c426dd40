# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-run: the verbs of `corrente` that only admins may run."""

from ..ops import entry

if __name__ == "__main__":
    raise SystemExit(entry.main(entry.RUN))
