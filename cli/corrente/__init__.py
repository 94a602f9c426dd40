# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `corrente`. It edits the inventory, calls playbooks, and asks hosts over SSH."""
