# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and changes the record of what should run (docs/reference/state.md#the-record-of-what-should-run)."""
