---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Let the backup host read and restore the volumes of applications
    description:
      - Installs an agent on each host of an application, if the inventory has the group C(backup). Its settings come from C(platform_apps).
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options: {}
