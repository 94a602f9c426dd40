# SPDX-License-Identifier: GPL-3.0-or-later
"""Says which calls each step of a turn makes, and what their answers mean."""
