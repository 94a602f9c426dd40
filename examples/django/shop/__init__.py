# SPDX-License-Identifier: GPL-3.0-or-later
"""Notes that a worker stores."""
