# SPDX-License-Identifier: GPL-3.0-or-later
"""What the command `corrente` runs on a host: platform-view for every person, and platform-run for admins."""
