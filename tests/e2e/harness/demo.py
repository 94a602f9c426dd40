# SPDX-License-Identifier: GPL-3.0-or-later
"""The demo: inventories/prod on three hosts of the lab."""

from __future__ import annotations

import concurrent.futures
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import time
import typing as t

import yaml
from plays import write_files

from harness import lab_hosts, lab_images, pages, prod_copy, released, support

DEMO = prod_copy.ProdCopy(support.DEMO_INVENTORY, lab_hosts.DEMO, vip=200)
GROUPS = ("edge", "frontend", "api", "worker", "minio", "mongodb", "neo4j", "redis", "prometheus")
# The servers that search logs and traces are compiled, which takes minutes.
WITHOUT_STORES = {"platform_central_logs": False, "platform_traces": False}
FIRST_DEPLOYMENT = pages.section("inventories/README.md", "The first deployment")
DEPLOY, RUN_PIPELINE = re.findall(r"(?m)^ +(ansible-playbook .*)$", FIRST_DEPLOYMENT)
(SHOW_PASSWORD,) = re.findall(r"(?m)^ +(ansible localhost .*)$", FIRST_DEPLOYMENT)


def own_settings() -> dict[str, t.Any]:
    return {} if os.environ.get("LAB_STORES") == "yes" else WITHOUT_STORES


def create(settings: t.Mapping[str, t.Any]) -> None:
    """Starts the hosts while the other images are being built, and writes the inventory."""
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        images = pool.submit(lab_images.entries, *prod_copy.images_for(GROUPS, settings))
        lab_hosts.add(DEMO.hosts, DEMO.access_folder)
        images.result()
    DEMO.create(settings)


def type_command(*words: str) -> None:
    """Prints a command, and runs it."""
    print(f"\n$ {shlex.join(words)}", flush=True)
    environment = {**os.environ, **DEMO.environment()}
    subprocess.run(words, cwd=support.REPO, env=environment, stdin=subprocess.DEVNULL, check=True)


def play(playbook: str) -> None:
    type_command("ansible-playbook", playbook, "-i", str(DEMO.inventory.relative_to(support.REPO)))


def typed(command: str, given: str = "", succeeds: bool = True) -> support.Run:
    """Runs a line of the manual on the demo, and keeps its output in tests/output/owner.log."""
    command = command.replace("inventories/prod", "inventories/demo")
    environment = support.environment(**DEMO.environment(), CORRENTE_ENVIRONMENT=DEMO.inventory.name)
    environment["PATH"] = f"{support.REPO}/.cache/bin:{environment['PATH']}"
    began, output = time.monotonic(), {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    done = subprocess.run(command, shell=True, cwd=support.REPO, env=environment, input=given, timeout=2400, **output)
    run = support.Run(done.returncode, done.stdout, time.monotonic() - began)
    support.OUTPUT.mkdir(exist_ok=True)
    with open(support.OUTPUT / "owner.log", "a") as log:
        log.write(f"$ {command}\n{run.text}({run.seconds:.0f} s)\n")
    assert (run.code == 0) == succeeds, f"{command}: {run.text[-4000:]}"
    return run


def deploy_by_the_manual() -> None:
    create(own_settings())
    typed(DEPLOY)
    typed(RUN_PIPELINE)


def take_variables_of(checkout: pathlib.Path) -> None:
    """Gives the demo the group_vars of another version's inventories/prod."""
    overlay = (DEMO.inventory / prod_copy.OVERLAY).read_text()
    shutil.rmtree(DEMO.inventory / "group_vars")
    shutil.copytree(checkout / "inventories/prod/group_vars", DEMO.inventory / "group_vars")
    (DEMO.inventory / prod_copy.OVERLAY).write_text(overlay)


def deploy_last_release() -> None:
    """Deploys the last release's inventories/prod with its own code."""
    checkout = released.check_out(released.LAST)
    create(own_settings())
    take_variables_of(checkout)
    for log, playbook in (("last-released", "site.yml"), ("last-released-pipeline", "playbooks/run_pipeline.yml")):
        support.succeed(log, playbook=playbook, checkout=checkout, timeout=2400)


def shorten_waits() -> None:
    """Gives the next run the lab's waits, and its allowance for direct clients that give up after a second."""
    lab = yaml.safe_load((support.LAB_INVENTORY / "group_vars/all/lab.yml").read_text())
    settings = {name: lab[name] for name in ("platform_canary_requests", "rollout_gate_healthy_time", "rollout_gate_interval", "probe_budget")}
    settings["probe_budget"]["websocket"] = {"gap": 5}
    write_files(DEMO.inventory, {"group_vars/all/waits.yml": {**settings, "platform_canary_seconds": 10}})
