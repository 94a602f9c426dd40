---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Move a one-host platform to another server
    description:
      - Installs the program that C(move.yml) runs on both servers.
    author:
      - Nova Corrente platform team
    version_added: 0.4.0
    options:
      move_from:
        description: The old server for SSH, as C(host) or C(host:port). The inventory's host is the new one.
        type: str
        default: ""
      move_via:
        description:
          - Where the old server reaches the new one by SSH, as C(host) or C(host:port).
          - By default it tries the new one's C(ansible_host), and then its C(platform_address).
        type: str
        default: ""
        version_added: 0.5.0
      move_timeout:
        description: Seconds for which requests may wait. After that the old server starts again.
        type: int
        default: 90
