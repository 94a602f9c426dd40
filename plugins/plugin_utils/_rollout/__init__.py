# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what a rollout does, without any I/O. engine.py has the order, and each folder says what it adds."""
