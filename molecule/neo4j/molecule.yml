---
# site.yml with Neo4j on one host. The scenario api checks its applier.
