# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes turns from a plan. A turn is the update of one member, with what follows if it fails."""
