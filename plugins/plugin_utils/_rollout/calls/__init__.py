# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of what the engine asks of a driver, and of the answers."""
