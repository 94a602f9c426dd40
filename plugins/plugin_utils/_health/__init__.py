# SPDX-License-Identifier: GPL-3.0-or-later
"""The health of the whole platform. Private to this collection."""
