# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what a rollout does, without any I/O. Start reading at sequences/deployment.py."""
