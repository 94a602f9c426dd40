# SPDX-License-Identifier: GPL-3.0-or-later
"""Tracks what has happened in the running rollout, and what it has come to."""
