# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs applications on a restored copy of their data: release tests, previews and the drill (docs/design/copies.md)."""
