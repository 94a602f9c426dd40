# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs beside a member of Neo4j that applications write to directly. It gives the backup host a copy of the graph, and puts a restored graph into place."""
