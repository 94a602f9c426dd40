# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a project to today's format. module_utils/_functions/migration.py does that for a host."""
