# SPDX-License-Identifier: GPL-3.0-or-later
"""The proxies of an application on Kubernetes, and of those that call it."""

import base64
import re

import pytest
from owner_system import NODES, kubernetes_file, prod, reference

IMAGE = {"image": reference("own")}
BY_NAME = {"cluster": "prod", "service": "LoadBalancer", "address": "page.example.org"}
APPS = {
    "page": {**IMAGE, "kubernetes": BY_NAME, "port": 8080},
    "container": {**IMAGE, "hosts": "ops", "uses": ["api", "page"]},
    "pod": {**IMAGE, "kubernetes": "prod", "uses": ["api", "page", "frontend"]},
}


@pytest.fixture(scope="module")
def system(tmp_path_factory):
    return prod(tmp_path_factory.mktemp("calls"), kubernetes_file(), platform_apps=APPS)


@pytest.mark.parametrize("caller", ["container", "pod"])
def test_a_caller_reaches_the_pods_as_the_edge_does(system, caller):
    config, remote = system.render("app", "config/proxy/proxy.cfg", caller), system.catalog()["api"]["remote"]
    api, page = (config.partition(f"listen call-{name}\n")[2].partition("\nlisten")[0] for name in ("api", "page"))
    assert re.findall(r"(?m)^ +server \S+ (\S+)", api) == [f"{node}:{remote['port']}" for node in NODES]
    assert "verifyhost node3 " in api and "\nresolvers system\n" in config
    assert re.findall(r"(?m)^ +server(?:-template \S+)? \S+ (\S+)", page) == ["page.example.org:443"]


@pytest.mark.parametrize(("name", "rule"), [("api", "{ path /.platform/ready } || calling"), ("page", "unless caller")])
def test_the_pods_admit_the_token_that_their_callers_have(system, name, rule):
    assert f"{rule}\n" in system.render("app", "config/proxy/inbound.cfg", name)
    objects = {item["kind"]: item for item in system.in_cluster(name)["objects"]}
    (proxy,) = objects["Deployment"]["spec"]["template"]["spec"]["initContainers"]
    keys = {each["name"]: each["valueFrom"]["secretKeyRef"]["key"] for each in proxy["env"]}
    token = base64.b64decode(objects["Secret"]["data"][keys["PLATFORM_TOKEN_1"]]).decode()
    assert [system.member(caller).uses[name]["password"] for caller in ("container", "pod")] == [token] * 2
