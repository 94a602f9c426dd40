# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs. main.py lists them, and imports only the one that is called."""
