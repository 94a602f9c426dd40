# SPDX-License-Identifier: GPL-3.0-or-later
import os

import neo4j
import pymongo

database = pymongo.MongoClient(os.environ["MONGODB_URL"]).get_default_database()
login = os.environ["NEO4J_USERNAME"], os.environ["NEO4J_PASSWORD"]
graph = neo4j.GraphDatabase.driver(os.environ["NEO4J_URL"], auth=login)
