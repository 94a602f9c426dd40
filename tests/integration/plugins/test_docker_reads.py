# SPDX-License-Identifier: GPL-3.0-or-later
"""What is read from the engine's API is what `docker` prints."""

import json
import os
import subprocess

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker, docker_reads
from ansible_collections.novacorrente.platform.plugins.module_utils._release import model, starts

pytestmark = pytest.mark.servers

IMAGE, LABEL = "novacorrente-lab/debian:trixie-slim", f"{model.LABEL_TIER}=reads-{os.getpid()}"


def printed(*words):
    return subprocess.run(["docker", *words], capture_output=True, text=True, check=True).stdout


def read(*words):
    socket = os.environ.get("DOCKER_HOST", "unix:///var/run/docker.sock").removeprefix("unix://")
    return docker_reads.output_of(words, lambda resource: docker.engine_answer(resource, socket))


def test_both_say_the_same():
    labels = [f"--label={each}" for each in (LABEL, f"{model.LABEL_SERVICE}=app", f"{model.LABEL_RELEASE}=r1")]
    made = [printed(*verb, *labels, IMAGE, "sleep", "300").strip() for verb in (["create"], ["run", "--detach"])]
    listing = ("ps", "--all", "--no-trunc", "--size=false", "--filter", f"label={LABEL}", "--format", "{{json .}}")
    asked = [
        (listing, model.parse_containers),
        (("ps", "--all", "--quiet", "--no-trunc", "--filter", f"label={LABEL}"), str),
        (("inspect", "--type", "container", "--format", starts.TEMPLATE, *made), starts.parse),
        (("inspect", "--type", "container", "--format", "{{.Name}} {{.State.StartedAt}} {{.State.Pid}}", *made), str),
        (("image", "inspect", "--format", "[{{json .RepoDigests}}, {{json .Config.Env}}]", IMAGE), json.loads),
        (("container", "inspect", *made), lambda text: [(each["State"], each["Image"]) for each in json.loads(text)]),
        (("info", "--format", "{{json .}}"), lambda text: docker.engine_directories(text, "")),
    ]
    try:
        for words, parse in asked:
            assert parse(read(*words)) == parse(printed(*words)) and parse(printed(*words)), words
    finally:
        printed("rm", "--force", *made)
