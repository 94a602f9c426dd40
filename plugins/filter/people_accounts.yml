# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: people_accounts
  short_description: The accounts that people have in a service
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - The result has passwords. Use it in tasks with C(no_log), or in secret files.
  positional: service
  options:
    _input:
      description: Has C(people) and C(passwords), as C(platform_people) and C(platform_people_passwords), and C(former), the names of people who were removed.
      type: dict
      required: true
    service:
      description: One of C(mongodb), C(redis), C(s3), C(neo4j enterprise), C(neo4j community), C(prometheus) and C(alertmanager).
      type: str
      required: true

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "{{ (people | novacorrente.platform.people_accounts('mongodb')).present | map(attribute='name') }}"

RETURN:
  _value:
    description: Has C(users) in the form of the service's module, those of them that are C(present), and for S3 C(policies).
    type: dict
