---
# The graph. What is commented out has the default that is shown; all variables: roles/neo4j/README.md.

# community: one member.
# enterprise: one cluster of three or more primaries; needs an image of that edition and a licence that you accept.
# neo4j_edition: community
# neo4j_accept_license: false

# Limit of the server's container in MiB; heap and page cache follow from it. Best where the page cache holds the whole store.
neo4j_memory_mib: 4096
# neo4j_cpus: 2.0

# Further settings of neo4j.conf.
# neo4j_settings:
#   db.transaction.timeout: 30s
