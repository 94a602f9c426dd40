# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds the hooks of the collection's own tiers, as calls. Each file has one tier's, and table.py lists them."""
