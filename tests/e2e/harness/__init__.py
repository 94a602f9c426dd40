# SPDX-License-Identifier: GPL-3.0-or-later
"""What the end-to-end tests, the Molecule scenarios and the benchmarks share: hosts, platforms, images and clients."""
