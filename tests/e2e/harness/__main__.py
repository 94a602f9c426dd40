# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the make targets that run a platform: python -m harness STEP."""

from __future__ import annotations

import subprocess
import sys
import time

from plays import write_files

from harness import demo, known_state, lab_hosts, load, support

ADDRESSES = """\
  The platform answers on https://{vip}/ (host name {domain}, virtual address of {edges}).

    curl --cacert {inventory}/pki/ca.crt --resolve {domain}:443:{vip} https://{domain}{table}

  The entry page is https://{ops}:9096/. Log in as platform with the secret prometheus_password.

  First:     . .cache/env
  Status:    tools/corrente -e {name} status
  Again:     ansible-playbook -i {inventory} site.yml
  Secrets:   ansible-vault view {inventory}/group_vars/all/vault.yml
  A shell:   docker exec -it {lab}-{host} bash
  Remove:    make clean"""


def start_demo() -> None:
    known_state.DEMO.select()
    demo.converge()


def show() -> None:
    """Say where the platform answers, after asking it."""
    table, name = "/api/v1/tables/weather?limit=1", support.INVENTORY.name
    if not ((support.INVENTORY / "pki/ca.crt").exists() and lab_hosts.ids(support.hosts(), every=False)):
        sys.exit("The lab does not run. Start it with `make demo`.")
    support.wait_for(f"an answer to {table} on {support.vip()}", lambda: support.fetch(table)[0] == 200, 60)
    edges, ops = support.group("edge"), support.address(support.group("prometheus")[0])
    places = {"vip": support.vip(), "domain": support.domain(), "edges": " and ".join(edges), "host": edges[0]}
    print(ADDRESSES.format(**places, ops=ops, table=table, name=name, inventory=f"inventories/{name}", lab=support.LAB))


def release() -> None:
    """Release the demo's API while clients write and read, and say what they saw."""
    version, token = time.strftime("demo-%H%M%S"), load.token()
    write_files(demo.DEMO.inventory, {"group_vars/all/release.yml": {"api_version": version}})
    with load.Load(token, pause=0.5) as clients:
        demo.DEMO.corrente("deploy", "api")
    lost = clients.lost()
    print(f"\n  Clients wrote {clients.written} insights and read their links while the API changed to {version}.")
    print(f"  Failed requests: {len(clients.failures)} of {clients.requests}. Lost writes: {len(lost)}.", end=" ")
    print(f"The slowest answer took {clients.slowest:.1f} s.")
    if clients.failures or lost:
        sys.exit("\n".join([*clients.failures[:10], *lost[:10]]))


STEPS = {
    "demo": start_demo,
    "nine": known_state.NINE.select,
    "show": show,
    "release": release,
}

if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1] not in STEPS:
        sys.exit(f"The step is {' '.join(sys.argv[1:]) or 'missing'}. Accepted is one of {', '.join(STEPS)}.")
    try:
        STEPS[sys.argv[1]]()
    except subprocess.CalledProcessError as error:
        sys.exit(error.returncode)
