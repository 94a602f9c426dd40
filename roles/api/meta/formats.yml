---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
api_image: word
api_memory_mib: [6, 16777216]
api_sentinels: word
api_mongodb_members: word
api_mongodb_replica_set: name
api_neo4j_members: word
