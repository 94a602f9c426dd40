---
minor_changes:
  - A host's address may be a DNS name, which is resolved once a run on the controller. Hosts may be named by their addresses.
  - Sizes are accepted in all usual spellings, such as ``512m``, ``512MB`` and ``2Gi``.
  - An inventory may have 1,000 hosts and 200 applications.
bugfixes:
  - Hosts in no tier, such as a bastion or localhost, are no longer set up or admitted by firewalls. Put a host into the group ``platform`` to keep it managed.
  - An inventory that is missing, empty or unparsable ends a playbook with an error.
  - "``--limit`` rolls the named hosts only, and no longer reports the other members as silent."
  - Numbers and booleans that are given as text mean the same as in YAML.
  - Texts are escaped in Compose and YAML files. A dollar sign is no longer written twice.
  - Certificates that were joined without a line end are repaired.
  - api, applier - follow ``mongodb_set_name``, ``mongodb_database`` and ``neo4j_edition`` of the data tiers.
  - redis - a size such as ``256m`` means 256 MiB, as everywhere else.
security_fixes:
  - Secrets are checked also where the inventory refers to them by another name. One that Ansible would read as a template is refused, and never shown.
  - Every value in a firewall is checked, and Docker does not start where the firewall has failed to load.
