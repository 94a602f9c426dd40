# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a run may begin: the lock, the checkout, and a host that is off."""
