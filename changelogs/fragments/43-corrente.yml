---
major_changes:
  - The Python package ``corrente`` brings the command of that name, the collection and Ansible. ``docs/reference/corrente.md`` lists its verbs.
minor_changes:
  - platform_apps - the key ``build`` takes the place of ``image``. ``images.yml`` builds it when its files have changed, and tags it with the Git commit.
  - platform_apps - with ``maintenance`` the edge shows visitors a 503 page.
  - site.yml - ``deploy_app`` leaves the other applications on their releases.
  - db_import.yml - the new playbook replaces an application's database with a dump.
  - platform_people - viewers can read the logs of the platform's containers.
bugfixes:
  - Control characters in a value that is written to the vault are escaped as YAML needs it.
