# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications of platform_apps: their keys, the tier that each one is, and the files of its release."""
