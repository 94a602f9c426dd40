# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetches, keeps, restores and proves the platform's backups. Runs on the backup host; `python3 -m platform_backup --help` has the commands."""
