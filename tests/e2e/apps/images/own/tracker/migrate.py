# SPDX-License-Identifier: GPL-3.0-or-later
"""Each version adds an index to both databases."""

import pathlib

import pymongo
from stores import database, graph

version = pathlib.Path("version.txt").read_text()
database.notes.create_indexes([pymongo.IndexModel(version)], commitQuorum="majority")
graph.execute_query(f"CREATE INDEX {version} IF NOT EXISTS FOR (n:Note) ON (n.{version})")
