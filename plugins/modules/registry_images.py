#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: registry_images
short_description: Make sure that a registry holds images by digest
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Asks a container registry for the manifests of all images at once, and copies those that are missing,
    digests preserved.
  - Meant to run on the controller, once, with C(delegate_to=localhost).
  - Credentials reach C(skopeo) in a temporary file of mode 0600, never in its arguments.
requirements:
  - skopeo, for a source other than C(oci:)
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is copied. Where the registry does not answer yet, all images count as missing.
  diff_mode:
    support: full
    description: Shows the references of the images before and after.
  idempotent:
    support: full
    description: An image whose manifest the registry holds is not copied.
options:
  registry:
    description: Host and port of the registry.
    type: str
    required: true
  username:
    description: Name of a user that may push.
    type: str
    required: true
  password:
    description: The user's password.
    type: str
    required: true
  ca_certificate:
    description: Certificates in PEM form that the registry's own is checked with. Unset takes the system's.
    type: str
  images:
    description: The images.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Repository in the registry.
        type: str
        required: true
      tag:
        description: A tag for people to read; nothing pulls by it. Skopeo before 1.6 sets none.
        type: str
        default: latest
      digest:
        description: Digest of the manifest, C(sha256:) and 64 hexadecimal digits.
        type: str
        required: true
      source:
        description: Where the image comes from, in skopeo's words, such as C(oci:/srv/images/redis) or C(docker://docker.io/library/redis@sha256:...).
        type: str
        required: true
  in_use:
    description: References of images. Nothing is copied if that would move a tag that one of them has without a digest.
    type: list
    elements: str
    default: []
    version_added: 0.3.0
  source_authfile:
    description: Credentials for the sources, a file in the form of C(containers-auth.json(5)).
    type: path
  skopeo:
    description: The program, a name or a path.
    type: str
    default: skopeo
  timeout:
    description: Seconds a question to the registry may take.
    type: int
    default: 15
  copy_timeout:
    description: Seconds the copying of one image may take.
    type: int
    default: 1800
"""

EXAMPLES = r"""
- name: Push the images that the registry lacks
  novacorrente.platform.registry_images:
    registry: 192.0.2.41:5000
    username: platform
    password: "{{ registry_password }}"
    ca_certificate: "{{ lookup('ansible.builtin.file', 'pki/ca.crt') }}"
    images:
      - name: redis
        tag: "8.2"
        digest: sha256:7d1b1d2f9d4d0f0f3b6b0f1a2c3d4e5f60718293a4b5c6d7e8f9001122334455
        source: docker://docker.io/library/redis@sha256:7d1b1d2f9d4d0f0f3b6b0f1a2c3d4e5f60718293a4b5c6d7e8f9001122334455
  delegate_to: localhost
  run_once: true
"""

RETURN = r"""
pushed:
  description: References of the images that were, or in check mode would be, copied.
  returned: always
  type: list
  elements: str
  sample: ["192.0.2.41:5000/redis@sha256:7d1b1d2f9d4d0f0f3b6b0f1a2c3d4e5f60718293a4b5c6d7e8f9001122334455"]
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._host.registry import RegistryError, RegistryImages


def main() -> t.NoReturn:
    module = MaskingModule(
        argument_spec={
            "registry": {"type": "str", "required": True},
            "username": {"type": "str", "required": True},
            "password": {"type": "str", "required": True, "no_log": True},
            "ca_certificate": {"type": "str"},
            "images": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "name": {"type": "str", "required": True},
                    "tag": {"type": "str", "default": "latest"},
                    "digest": {"type": "str", "required": True},
                    "source": {"type": "str", "required": True},
                },
            },
            "in_use": {"type": "list", "elements": "str", "default": []},
            "source_authfile": {"type": "path"},
            "skopeo": {"type": "str", "default": "skopeo"},
            "timeout": {"type": "int", "default": 15},
            "copy_timeout": {"type": "int", "default": 1800},
        },
        supports_check_mode=True,
    )
    try:
        result = RegistryImages(module).run()
    except RegistryError as exc:
        module.fail_json(msg=str(exc))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
