# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which members change, in which order, or why none may."""
