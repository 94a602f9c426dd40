#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: kubernetes_gate
short_description: Gate of an application on Kubernetes
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Checks the Deployment or the CronJob of an application, and the pods of its newest revision.
  - In phase V(before) one pod must be able to stop. O(expect_version) is the name of a release.
requirements:
  - The collection kubernetes.core and the Python package kubernetes, where the module runs.
notes:
  - C(docs/guides/kubernetes.md) lists the reason codes, and what to do about each.
extends_documentation_fragment:
  - novacorrente.platform.gate
options:
  name:
    description: Name of the application.
    type: str
    required: true
  namespace:
    description: Its namespace.
    type: str
    required: true
  kubeconfig:
    description: The kubeconfig file. By default E(K8S_AUTH_KUBECONFIG), E(KUBECONFIG) or C(~/.kube/config).
    type: str
    default: ''
  context:
    description: The context in it. By default its current one.
    type: str
    default: ''
"""

EXAMPLES = r"""
- name: Wait until the new pods are available
  novacorrente.platform.kubernetes_gate:
    phase: final
    name: backend
    namespace: shop
    context: production
  delegate_to: localhost
"""

RETURN = r"""
verdict:
  description: V(pass), V(wait), V(fail) or V(unknown).
  returned: always
  type: str
  sample: pass
reasons:
  description: What keeps the gate from passing, each with C(code), C(verdict), C(subject), C(text) and C(key).
  returned: always
  type: list
  elements: dict
tolerated:
  description: Keys of findings that O(policy) overruled.
  returned: always
  type: list
  elements: str
observed:
  description: The C(release), the C(image), the numbers of C(replicas), and the C(pods) with their nodes.
  returned: always
  type: dict
margin:
  description: How many available pods can be lost before none is left. None for a scheduled job.
  returned: always
  type: int
progress:
  description: The number of available pods of the newest revision.
  returned: always
  type: float
elapsed:
  description: Seconds that the gate took.
  returned: always
  type: float
polls:
  description: How many times the gate asked.
  returned: always
  type: int
history:
  description: Each change of what was found, the last 30, with the seconds since the gate began.
  returned: always
  type: list
  elements: dict
"""

import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._gate import module as gate
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import Earlier, Evaluation, Question
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes import gate as kubernetes
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import Api

# Seconds between two polls at least. Each is several requests to an API server that others need, too.
PAUSE = 1.0
# The same while a pass is being confirmed.
SHORT_PAUSE = 0.25


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            **gate.OPTIONS,
            "name": {"type": "str", "required": True},
            "namespace": {"type": "str", "required": True},
            "kubeconfig": {"type": "str", "default": ""},
            "context": {"type": "str", "default": ""},
        },
        supports_check_mode=True,
    )
    params, due = module.params, 0.0
    api = Api(params["kubeconfig"], params["context"], params["namespace"])

    def fetch() -> kubernetes.Snapshot:
        time.sleep(max(0.0, due - time.monotonic()))
        return kubernetes.fetch(api, params["name"].replace("_", "-"))

    def evaluate(snapshot: kubernetes.Snapshot, question: Question, earlier: Earlier[kubernetes.Snapshot]) -> Evaluation:
        nonlocal due
        found = kubernetes.evaluate(snapshot, question, earlier)
        due = time.monotonic() + (PAUSE if found.reasons else SHORT_PAUSE)
        return found

    gate.run(module, params["name"], fetch, evaluate)


if __name__ == "__main__":
    main()
