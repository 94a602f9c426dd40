# SPDX-License-Identifier: GPL-3.0-or-later
"""Defines the calls that the engine gives to a driver, and their answers."""
