# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-watch: the parts of monitoring that run on the hosts. It needs the standard library, and on a database's host that database's driver."""
