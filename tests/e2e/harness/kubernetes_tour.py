# SPDX-License-Identifier: GPL-3.0-or-later
"""What `make demo-kubernetes` shows: the API and the workers move to a cluster, and scale there."""

from __future__ import annotations

import sys

from harness import demo_tour, known_state, kubernetes_lab, kubernetes_programs, scaling_load, support
from harness import kubernetes_prod as prod

PLACES = """\
  Dashboard   https://{vip}/          log in as admin, with the secret api_admin_password
  First       . .cache/env; export PLATFORM_VAULT_PASSWORD_FILE=$PWD/.lab/vault-password
  Secrets     ansible-vault view {inventory}/group_vars/all/vault.yml
  Pods        {kubectl} --kubeconfig {admin} -n {namespace} get pods,hpa
  Move back   rm {inventory}/group_vars/all/kubernetes.yml; ansible-playbook site.yml -i {inventory}
  Remove      make demo-kubernetes DO=remove"""


def show_places() -> None:
    files = {"inventory": prod.INVENTORY, "admin": prod.CLUSTER.admin, "kubectl": kubernetes_programs.path("kubectl")}
    paths = {name: path.relative_to(support.REPO) for name, path in files.items()}
    print(PLACES.format(**paths, vip=support.vip(), namespace=prod.NAMESPACE))


def run() -> None:
    phases, seen = demo_tour.Phases(), scaling_load.Seen()
    prod.compile_programs()
    with known_state.in_use():
        with phases.phase("hosts", "Start the demo's three hosts. A first deployment takes about ten minutes"):
            known_state.start()
            known_state.mark_changed()
        with phases.phase("cluster", "Start a cluster of one node"):
            prod.start_cluster()
        pods = scaling_load.Pods()
        with scaling_load.visitors(seen):
            with phases.phase("move", "Add inventories/kubernetes.yml, and deploy while visitors write"):
                pods.count("site.yml begins")
                prod.move_to_the_cluster()
                pods.count("site.yml has ended")
            with phases.phase("load", "Put the API under load"):
                scaling_load.load_the_api(pods, seen)
            with phases.phase("queue", "Give the workers a long queue"):
                scaling_load.queue_runs(pods, seen)
        print()
        show_places()
    print(f"\n{pods}\n\n{seen}\nTimes: {phases}.")
    if seen.failures or seen.lost:
        sys.exit("\n".join([*seen.failures[:10], *seen.lost[:10]]))


def remove() -> None:
    """Removes the cluster, and that of tests/e2e/kubernetes. The three hosts return to their snapshot, and are off."""
    known_state.select()
    kubernetes_lab.remove()


if __name__ == "__main__":
    if sys.argv[1:] not in ([], ["remove"]):
        sys.exit(f"DO is {' '.join(sys.argv[1:])}. Accepted is remove.")
    (remove if sys.argv[1:] else run)()
