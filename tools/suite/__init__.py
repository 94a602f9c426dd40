# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the test suite, and how tools/test_all.py runs them."""
