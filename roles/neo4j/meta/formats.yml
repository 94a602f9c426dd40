---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
neo4j_image: word
neo4j_root: path
neo4j_members: word
neo4j_tx_log_size: neo4j_size
neo4j_settings: line
neo4j_settings.<key>: name
neo4j_outbox_members: word
neo4j_outbox_replica_set: name
