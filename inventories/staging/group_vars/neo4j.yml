---
# The graph. What is commented out has the default that is shown; all variables: roles/neo4j/README.md.

# The example API writes to the graph through an outbox in MongoDB. Set this to false if your applications write to Neo4j directly.
# neo4j_applier: true

# community: one member, or with the outbox independent members, each kept equal to it by an applier of its own.
# enterprise: one cluster of three or more primaries; needs an image of that edition and a licence that you accept.
# neo4j_edition: community
# neo4j_accept_license: false

# Limit of the server's container in MiB; heap and page cache follow from it. Best where the page cache holds the whole store.
neo4j_memory_mib: 1024
# neo4j_cpus: 2.0

# Further settings of neo4j.conf.
# neo4j_settings:
#   db.transaction.timeout: 30s
