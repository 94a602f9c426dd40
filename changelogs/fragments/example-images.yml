---
bugfixes:
  - The example's frontend builds with ``node:24``. Its lock file lacked optional packages, and npm 11 refused it.
  - The images of the example, the tutorial, the recipes, ``images/neo4j`` and ``images/nginx`` work when they are
    built from a clone made with umask 027 or 077. Their users could not read the copied files.
minor_changes:
  - The image of ``images/neo4j`` has ``cypher-shell``, so ``corrente db shell`` works with it. It also states its
    version, so the plan checks upgrades as it does for the official image. Its next build restarts Neo4j's members.
