# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces the example on the demo's hosts with an application of apps/images/own, as the guide says."""

import contextlib
import json
import re
import secrets
import shutil

import own_applications
import yaml
from plays import write_files

from harness import app_images, demo, lab_images, prod_copy, support, visitors

SOURCES = support.REPO / ".lab/own"
OVERLAY = demo.DEMO.inventory / prod_copy.OVERLAY
API = 'COPY . .\nCMD ["uvicorn", "main:app", "--host=0.0.0.0"]\n'


def write_release(name, folder):
    """Returns the name of the new version."""
    version = f"v{secrets.token_hex(4)}"
    shutil.copytree(app_images.FOLDER / "own" / name, SOURCES / folder, dirs_exist_ok=True)
    write_files(SOURCES / folder, {"Dockerfile": f"FROM {app_images.build('own:1')}\n{API}", "version.txt": version})
    return version


def replace_example(entries):
    """Returns what `corrente doctor` has said before step 3."""
    own_applications.replace_example(demo.DEMO.inventory, entries, SOURCES)
    # The lab's images of the example stand for those of application.yml.
    settings = yaml.safe_load(OVERLAY.read_text())
    kept = settings["registry_sources"].keys() - {"api", "pipeline", "frontend"}
    OVERLAY.write_text(yaml.safe_dump({**settings, "registry_sources": lab_images.sources(*kept)}))
    advice = demo.typed("corrente doctor || true").text
    own_applications.edit_hosts(demo.DEMO.inventory, entries)
    support.inventory.cache_clear()
    deploy_as_advised()
    return advice


def deploy_as_advised():
    refusal = demo.typed("corrente deploy", succeeds=False).text
    for hosts, command in re.findall(r"(?s)TIER_LEFT on (.*?)[:\n].*?Stop it there: (.*? docker stop)", refusal):
        for host in support.hosts() if hosts == "all hosts" else hosts.split(", "):
            support.ssh(host, command)
    command = f"corrente deploy --leave-data {','.join(set(re.findall('--leave-data ([a-z]+)', refusal)))}"
    # On a terminal, this is a question.
    removal = re.search("--remove [a-z,]+", demo.typed(command, succeeds=False).text)[0]
    demo.typed(f"{command} {removal}")


def get(path):
    status, body = visitors.ask(path)
    assert status == 200, body
    return json.loads(body)


@contextlib.contextmanager
def writing(path):
    """Yields the requests, and afterwards checks that each store has all that was acknowledged."""
    acknowledged, headers = set(), {"Content-Type": "application/json"}

    def write(_number):
        name = secrets.token_hex(8)
        status, body = visitors.ask(f"{path}/{name}", method="PUT", body=b"{}", headers=headers)
        acknowledged.update([name] if status == 200 else [])
        return status, body

    with visitors.traffic(write, 3) as writes:
        yield writes
    lost = {store: acknowledged - set(names) for store, names in get(path).items()}
    assert acknowledged and not any(lost.values()), lost
