# SPDX-License-Identifier: GPL-3.0-or-later
"""The platform on one host that test files share. It is deployed once, and each part starts from its snapshot."""

import contextlib
import os
import pathlib
import shutil
import tempfile
import time

from harness import lab_hosts, notes_site, snapshots, support, user_project

# The last number of the host's address. Another checkout on the same machine needs a number of its own.
NUMBER = int(os.environ.get("E2E_HOST", "110"))
HOST = f"one{NUMBER}"
CONTAINER = f"{support.LAB}-{HOST}"
# Empty servers for a move, a recovery or growth.
SPARE_HOSTS = {f"one{number}": number for number in (NUMBER + 1, NUMBER + 2)}
# The last number of a free address, for a provider's server.
PROVIDER = NUMBER + 3
# A short path, which the sockets of SSH need.
HOME = pathlib.Path(tempfile.gettempdir(), f"e2e-{HOST}")
SNAPSHOT = snapshots.Snapshot(HOME, [HOST], unsaved=("wheel", "wheel-bin", "cp"))
SOURCES = (*snapshots.PRODUCT, "tests/e2e/harness/notes_*", "tests/e2e/apps/images/flower")


def site(install):
    return notes_site.Notes(user_project.opened(HOME, [HOST], "one-host"), [HOST], install=install)


def remove():
    lab_hosts.remove([HOST, *SPARE_HOSTS])
    shutil.rmtree(HOME, ignore_errors=True)


def boot(notes):
    """Switches the host on, and waits until the site stores a note."""
    lab_hosts.docker("start", CONTAINER)
    support.wait_for("a site that stores a note", lambda: notes.write(0)[0] == notes.count(0)[0] == 200, 300)
    unready = "docker ps --quiet --filter health=starting --filter health=unhealthy"
    support.wait_for("healthy containers", lambda: not notes.site.on_host(unready), 120)


def first_output(notes):
    """The file with what the first deployment has printed."""
    return notes.machine.home / "first-deployment.txt"


def deploy_first(notes):
    first_output(notes).write_text(notes.said("deploy"))


def deploy(version):
    """A snapshot of other sources is deployed to again, which is quicker than a first deployment."""
    if SNAPSHOT.version():
        SNAPSHOT.restore()
        notes = site(install=True)
        boot(notes)
        notes.corrente("deploy")
    else:
        remove()
        lab_hosts.add({HOST: NUMBER}, HOME / "lab")
        notes = site(install=True)
        notes.init()
        deploy_first(notes)
    notes.machine.commit(notes.directory)
    SNAPSHOT.save(version)


@contextlib.contextmanager
def running():
    """Yields the site, with its host as the snapshot has it. The host is off afterwards."""
    lab_hosts.shut_down_shared()
    lab_hosts.remove(SPARE_HOSTS)
    version = snapshots.fingerprint(*SOURCES)
    try:
        if SNAPSHOT.version() != version or not (HOME / "wheel-bin/corrente").exists():
            deploy(version)
        began = time.monotonic()
        SNAPSHOT.restore()
        restored, notes = time.monotonic(), site(install=False)
        boot(notes)
        print(f"{HOST} was restored in {restored - began:.0f} s, and served {time.monotonic() - restored:.0f} s later")
        yield notes
    finally:
        if not support.KEEP:
            lab_hosts.cut_power([HOST])
            lab_hosts.remove(SPARE_HOSTS)


def add_spare_hosts(notes, count):
    """Starts empty servers, and returns the address of each by its name."""
    hosts = dict(list(SPARE_HOSTS.items())[:count])
    lab_hosts.add(hosts, HOME / "spare")
    added = dict(zip(hosts, user_project.addresses_of(HOME / "spare", hosts), strict=True))
    notes.project.addresses += added.values()
    return added


def rent_server(notes, user="root"):
    """Starts an empty server that admits only ``user``, and returns its address."""
    ((name, address),) = add_spare_hosts(notes, 1).items()
    steps = [f"install -D -m 0600 ~operator/.ssh/authorized_keys ~{user}/.ssh/authorized_keys"]
    if user != "root":
        account = f"useradd --create-home --no-user-group --shell /bin/bash --password '*' {user}"
        steps = [account, *steps, f"chown -R {user} ~{user}", f"sed -i s/^operator/{user}/ /etc/sudoers.d/operator"]
    for step in [*steps, "userdel --force --remove operator"]:
        lab_hosts.docker("exec", f"{support.LAB}-{name}", "sh", "-c", step)
    return address
