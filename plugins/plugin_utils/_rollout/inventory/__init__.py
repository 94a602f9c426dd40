# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the engine's input from Ansible's variables."""
