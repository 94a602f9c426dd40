#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: minio_settings
short_description: Buckets, policies, users and replication of a MinIO cluster
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Compares the buckets (versioning, lifecycle), the policies and the users of a MinIO cluster with what is wanted, and changes the
    difference only. All of it is one module execution.
  - Buckets, policies and unmarked users that are not named are left alone, and no bucket is ever removed.
  - A user's secret key cannot be read back. It is tested by a request that is signed with it, and set where the server refuses that.
  - Runs where the V(minio) library is, usually on the controller by C(delegate_to).
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: The cluster is read and the changes are reported, none is made.
  diff_mode:
    support: full
    description: Shows each change. Secret keys are never shown.
  idempotent:
    support: full
    description: Nothing is written where nothing differs.
requirements:
  - minio >= 7.2 (Python)
options:
  endpoints:
    description:
      - Addresses of the cluster's nodes as C(host:port). The first one whose cluster health is good is used.
    type: list
    elements: str
    required: true
  ca_certificate:
    description:
      - PEM text of the certificate authorities that the nodes' certificates are verified against.
      - Where it is left out, the system's authorities are used.
    type: str
  access_key:
    description: Access key of an administrator.
    type: str
    required: true
  secret_key:
    description: Secret key of the administrator.
    type: str
    required: true
  region:
    description: Region of the site.
    type: str
    default: us-east-1
  wait_timeout:
    description: Seconds to wait for a node to report a healthy cluster, such as after a first start.
    type: int
    default: 90
  buckets:
    description: Buckets that must exist.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the bucket.
        type: str
        required: true
      versioning:
        description: Whether each version of an object is kept.
        type: bool
        default: true
      noncurrent_days:
        description: Days after which a version that has been replaced or deleted expires. V(0) keeps it for ever.
        type: int
        default: 0
      expire_days:
        description: Days after which objects expire. V(0) keeps them for ever.
        type: int
        default: 0
      locked_days:
        description:
          - Days for which nobody, the administrator included, can remove a version of an object (object lock, mode COMPLIANCE). Needs O(buckets[].versioning).
          - MinIO locks only buckets that were made for it. One that was not is left as it is, with a warning. Nor does it replicate a locked bucket to another
            one, of which there is a warning, too.
        type: int
        default: 0
  replication:
    description:
      - Another MinIO deployment that gets each new version of an object, and those that are there already, of the buckets that are named.
      - Deletions arrive there as delete markers. No version is removed there.
      - A bucket of O(buckets) that is not named here is no longer replicated. Replication that somebody else has set up is left alone, with a warning.
      - The other deployment needs the same buckets with versions, with object lock where they have it here, and a certificate that this cluster trusts.
    type: dict
    suboptions:
      endpoint:
        description: Address of the other deployment as C(host:port), reached by TLS from each node.
        type: str
        required: true
      access_key:
        description: Access key of a user there.
        type: str
        required: true
      secret_key:
        description: Secret key of that user. It is written again where it, or O(secret_key), has changed.
        type: str
        required: true
      buckets:
        description: Names of the buckets, each one also in O(buckets) and with versions.
        type: list
        elements: str
        required: true
  policies:
    description: Policies that must exist or must not.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the policy.
        type: str
        required: true
      statements:
        description: Statements as in an IAM policy document, each a dictionary with C(Effect), C(Action) and C(Resource).
        type: list
        elements: dict
        default: []
      state:
        description: V(absent) removes the policy.
        type: str
        choices: [present, absent]
        default: present
  tracked:
    description:
      - Names among O(users) that are marked on the server, by the group C(platform-listed).
      - If this option is given, a marked user that O(users) lacks is removed.
    type: list
    elements: str
  users:
    description: Users that must exist or must not.
    type: list
    elements: dict
    default: []
    suboptions:
      access_key:
        description: Access key, the name of the user.
        type: str
        required: true
      secret_key:
        description: Secret key of 8 to 40 characters. Required where the user is to be present.
        type: str
      policies:
        description: Names of the policies that the user has, no others.
        type: list
        elements: str
        default: []
      state:
        description: V(absent) removes the user.
        type: str
        choices: [present, absent]
        default: present
seealso:
  - name: MinIO Python SDK
    description: The library that this module stands on.
    link: https://github.com/minio/minio-py
"""

EXAMPLES = r"""
- name: Configure buckets and users of the cluster
  novacorrente.platform.minio_settings:
    endpoints: [192.0.2.31:9000, 192.0.2.32:9000]
    ca_certificate: "{{ lookup('ansible.builtin.file', 'pki/ca.crt') }}"
    access_key: root
    secret_key: "{{ minio_root_password }}"
    buckets:
      - name: gold
        noncurrent_days: 90
    policies:
      - name: reader
        statements:
          - Effect: Allow
            Action: [s3:GetObject]
            Resource: [arn:aws:s3:::gold/*]
    users:
      - access_key: api
        secret_key: "{{ minio_api_secret_key }}"
        policies: [reader]
  delegate_to: localhost
  run_once: true
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Take a user away
  novacorrente.platform.minio_settings:
    endpoints: [192.0.2.31:9000]
    access_key: root
    secret_key: "{{ minio_root_password }}"
    users:
      - access_key: former
        state: absent
"""

RETURN = r"""
endpoint:
  description: The node that was asked.
  returned: success
  type: str
  sample: 192.0.2.31:9000
actions:
  description: The changes that were, or in check mode would be, made.
  returned: success
  type: list
  elements: str
  sample: ["create_bucket gold: absent -> present"]
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._minio.configure import configure


def main() -> t.NoReturn:
    module = MaskingModule(
        argument_spec={
            "endpoints": {"type": "list", "elements": "str", "required": True},
            "ca_certificate": {"type": "str"},
            "access_key": {"type": "str", "required": True, "no_log": False},
            "secret_key": {"type": "str", "required": True, "no_log": True},
            "region": {"type": "str", "default": "us-east-1"},
            "wait_timeout": {"type": "int", "default": 90},
            "buckets": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": {"type": "str", "required": True},
                    "versioning": {"type": "bool", "default": True},
                    "noncurrent_days": {"type": "int", "default": 0},
                    "expire_days": {"type": "int", "default": 0},
                    "locked_days": {"type": "int", "default": 0},
                },
            },
            "replication": {
                "type": "dict",
                "options": {
                    "endpoint": {"type": "str", "required": True},
                    "access_key": {"type": "str", "required": True, "no_log": False},
                    "secret_key": {"type": "str", "required": True, "no_log": True},
                    "buckets": {"type": "list", "elements": "str", "required": True},
                },
            },
            "policies": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": {"type": "str", "required": True},
                    "statements": {"type": "list", "elements": "dict", "default": []},
                    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
                },
            },
            "tracked": {"type": "list", "elements": "str"},
            "users": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "access_key": {"type": "str", "required": True, "no_log": False},
                    "secret_key": {"type": "str", "no_log": True},
                    "policies": {"type": "list", "elements": "str", "default": []},
                    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
                },
            },
        },
        supports_check_mode=True,
    )
    configure(module)


if __name__ == "__main__":
    main()
