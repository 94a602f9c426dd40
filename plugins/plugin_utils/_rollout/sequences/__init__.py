# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds the sequences of whole runs, such as a deployment or a restore. Each lists phases of engine.py."""
