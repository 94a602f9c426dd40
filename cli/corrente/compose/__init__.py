# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates a Compose file into entries of platform_apps."""
