# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent through which the backup host reads and restores the volumes of a host's applications."""
