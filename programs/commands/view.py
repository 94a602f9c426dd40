# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-view: the verbs of `corrente` that every person may run."""

from ..ops import entry

if __name__ == "__main__":
    raise SystemExit(entry.main(entry.VIEW))
