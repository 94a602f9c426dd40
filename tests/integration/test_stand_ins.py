# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's stand-ins against the makers' Dockerfiles, and the example's lock files against the real npm.

Each test has tools/images.py build the image that it needs.
"""

import dataclasses
import functools
import json
import re
import runpy
import subprocess
import sys

import pytest
from plays import REPOSITORY

pytestmark = pytest.mark.servers

TOOL = REPOSITORY / "tools/images.py"
ENTRYPOINT = ["docker-entrypoint.sh"]
NODE = "node:24-trixie-slim"
UNSET = {"User": "", "Volumes": [], "WorkingDir": "/", "StopSignal": "", "Entrypoint": [], "ExposedPorts": []}


@dataclasses.dataclass(frozen=True)
class Maker:
    """What the official image has. ``asks`` prints its version, for which `{}` stands in the ``variables``."""

    asks: str
    program: str
    variables: dict
    config: dict
    account: str = ""


MAKERS = {
    # docker-library/golang, 1.26/trixie
    "golang:1.26-trixie": Maker(
        "go version",
        "/usr/local/go/bin/go",
        {"GOLANG_VERSION": "{}", "GOTOOLCHAIN": "local", "GOPATH": "/go"},
        {"WorkingDir": "/go", "Cmd": ["bash"]},
    ),
    # docker-library/python, 3.13/slim-trixie
    "python:3.13-slim-trixie": Maker(
        "python --version",
        "/usr/local/bin/python",
        {"PYTHON_VERSION": "{}"},
        {"Cmd": ["python3"]},
    ),
    # nodejs/docker-node, 24/trixie-slim
    NODE: Maker(
        "node --version",
        "/usr/local/bin/node",
        {"NODE_VERSION": "{}", "YARN_VERSION": "1.22.22"},
        {"Entrypoint": ENTRYPOINT, "Cmd": ["node"]},
        "node:1000:1000",
    ),
    # nginx/docker-nginx, stable/debian
    "nginx:1.30": Maker(
        "nginx -v",
        "/usr/sbin/nginx",
        {"NGINX_VERSION": "{}"},
        {
            "Entrypoint": ["/docker-entrypoint.sh"],
            "Cmd": ["nginx", "-g", "daemon off;"],
            "StopSignal": "SIGQUIT",
            "ExposedPorts": ["80/tcp"],
        },
        "nginx:101:101",
    ),
    # redis/docker-library-redis, debian, as of 8.2.11
    "redis:8.2": Maker(
        "redis-server --version",
        "/usr/local/bin/redis-server",
        {"REDIS_VERSION": "{}"},
        {
            "Entrypoint": ENTRYPOINT,
            "Cmd": ["redis-server"],
            "Volumes": ["/data"],
            "WorkingDir": "/data",
            "ExposedPorts": ["6379/tcp"],
        },
        "redis:999:999",
    ),
    # docker-library/haproxy, 3.0
    "haproxy:3.0": Maker(
        "haproxy -v",
        "/usr/local/sbin/haproxy",
        {"HAPROXY_VERSION": "{}"},
        {
            "Entrypoint": ENTRYPOINT,
            "Cmd": ["haproxy", "-f", "/usr/local/etc/haproxy/haproxy.cfg"],
            "User": "haproxy",
            "WorkingDir": "/var/lib/haproxy",
            "StopSignal": "SIGUSR1",
        },
        "haproxy:99:99",
    ),
    # docker-library/mongo, 8.0
    "mongo:8.0": Maker(
        "mongod --version",
        "/usr/bin/mongod",
        {
            "MONGO_VERSION": "{}",
            "MONGO_MAJOR": "8.0",
            "MONGO_PACKAGE": "mongodb-org",
            "HOME": "/data/db",
            "GLIBC_TUNABLES": "glibc.pthread.rseq=0",
        },
        {
            "Entrypoint": ENTRYPOINT,
            "Cmd": ["mongod"],
            "Volumes": ["/data/configdb", "/data/db"],
            "ExposedPorts": ["27017/tcp"],
        },
        "mongodb:999:999",
    ),
    # neo4j/docker-neo4j, docker-image-src/5/coredb. The lab has images/neo4j in its place.
    "neo4j:5.26-community": Maker(
        "neo4j --version",
        "/var/lib/neo4j/bin/neo4j",
        {
            "NEO4J_TARBALL": "neo4j-community-{}-unix.tar.gz",
            "NEO4J_EDITION": "community",
            "NEO4J_HOME": "/var/lib/neo4j",
            "JAVA_HOME": "/opt/java/openjdk",
            "LANG": "C.UTF-8",
        },
        {
            "Entrypoint": ["tini", "-g", "--", "/startup/docker-entrypoint.sh"],
            "Cmd": ["neo4j"],
            "Volumes": ["/data", "/logs"],
            "WorkingDir": "/var/lib/neo4j",
            "ExposedPorts": ["7473/tcp", "7474/tcp", "7687/tcp"],
        },
        "neo4j:7474:7474",
    ),
}
# What a stand-in has instead; None for a variable that it lacks. tests/images/README.md has the reasons.
EXCEPTIONS = {
    NODE: {"NODE_EXTRA_CA_CERTS": "/etc/ssl/certs/ca-certificates.crt"},
    "redis:8.2": {"series": "8.0"},
    "mongo:8.0": {"GLIBC_TUNABLES": None},
    "neo4j:5.26-community": {"User": "7474:7474", "Entrypoint": ["neo4j"], "Cmd": ["console"], "JAVA_HOME": None},
}


@functools.cache
def images():
    return runpy.run_path(str(TOOL))["IMAGES"]


def run(*words, given=b""):
    done = subprocess.run(words, input=given, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=1200)
    assert done.returncode == 0, done.stdout.decode()[:4000]
    return done.stdout.decode()


def built(name):
    run(sys.executable, TOOL, "--json", name)
    return images()[name].tag


def settings_of(tag):
    config = json.loads(run("docker", "image", "inspect", tag))[0]["Config"]
    found = {key: config.get(key) or unset for key, unset in {**UNSET, "Cmd": []}.items()}
    found.update({key: sorted(found[key]) for key in ("Volumes", "ExposedPorts")})
    return {**found, **dict(each.split("=", 1) for each in config["Env"] if not each.startswith("PATH="))}


def test_each_stand_in_is_compared():
    bases = {name for name, image in images().items() if image.context.parent.name == "base"}
    assert {name for name in bases if not name.startswith("debian:")} == set(MAKERS) - {"neo4j:5.26-community"}


@pytest.mark.parametrize("official", MAKERS)
def test_a_stand_in_is_what_its_tag_says(official):
    maker, name = MAKERS[official], official if official in images() else official.partition(":")[0]
    if images()[name].pulled:
        pytest.skip("this machine uses the official image")
    tag, account = built(name), maker.account or "root:0:0"
    script = f"command -v {maker.asks.split()[0]}; getent passwd {account.partition(':')[0]} | cut -d: -f1,3,4"
    options = ["--rm", "--network=none", "--user=10050:10050", "--entrypoint=sh"]
    said = run("docker", "run", *options, tag, "-ec", f"{script}; {maker.asks}").splitlines()
    assert said[:2] == [maker.program, account]

    version = re.search(r"\d+\.\d+\.\d+", said[2])[0]
    expected = {"series": re.search(r":([\d.]+)", official)[1], **UNSET, **maker.config}
    expected.update({key: value.format(version) for key, value in maker.variables.items()})
    expected.update(EXCEPTIONS.get(official, {}))
    series = ".".join(version.split(".")[: expected["series"].count(".") + 1])
    assert {"series": series, **settings_of(tag)} == {key: each for key, each in expected.items() if each is not None}


def test_npm_accepts_the_lock_files_of_the_examples():
    found = (REPOSITORY / "examples").rglob("package-lock.json")
    folders = [lock.parent for lock in found if "node_modules" not in lock.parts]
    assert REPOSITORY / "examples/pipeline/source/frontend" in folders
    for folder in folders:
        names = [name for name in (".npmrc", "package.json", "package-lock.json") if (folder / name).exists()]
        files = subprocess.check_output(["tar", "--create", "--directory", folder, *names])
        options = ["--rm", "--interactive", "--network=none", "--workdir=/src"]
        script = "tar --extract; npm ci --dry-run --offline"
        said = run("docker", "run", *options, built(NODE), "sh", "-ec", script, given=files)
        assert re.search(r"added \d+ packages", said)
