# SPDX-License-Identifier: GPL-3.0-or-later
"""A host with docker-ce and somebody's containers is refused unchanged, and taken over once the advice is followed.

The package docker-ce is a stand-in: Debian's engine under Docker's package names. As on GitHub's runners, its plugins
are not from Docker's packages, and its repository is gone. Each test goes on from the one before.
"""

import contextlib
import http.client
import json
import re

import pytest
import yaml

from harness import support, user_project, visitors
from harness.app_site import Site

pytestmark = pytest.mark.long

HOSTS = {"takeover1": 241}
BEFORE = r"""
set -e
apt-get update && apt-get install --yes --no-install-recommends busybox-static docker-buildx
cd /var/lib/dpkg
for names in docker.io:docker-ce docker-cli:docker-ce-cli containerd:containerd.io; do
  old=${names%:*} new=${names#*:}
  sed -i "s/^Package: $old$/Package: $new/" status
  for file in info/$old.*; do mv "$file" "info/$new.${file##*.}"; done
done
sed -i -E '/^Package: docker-ce/,/^$/ { /^(Conflicts|Breaks|Replaces):/d; s/ containerd / containerd.io / }' status
mkdir -p /etc/docker /opt/image/bin
echo '{"labels": ["owner=blog"]}' >/etc/docker/daemon.json
systemctl enable --now containerd docker
cp /bin/busybox /opt/image/bin && echo blog >/opt/image/index.html
tar -C /opt/image -c . | docker import - blog
tar -C /opt/image -c bin | docker import -
docker network create theirs
docker volume create unused
serve='blog busybox httpd -f -h /'
docker run -d --name blog -p 8090:80 $serve
docker run -d --name private --network theirs -p 127.0.0.1:8091:80 $serve
docker run -d --name direct --network host $serve -p 8092
docker create --name stopped $serve
docker run -d --name proxy --label com.docker.compose.project=web -p 80:80 $serve
"""
FILES = "find /etc /usr/local /srv /var/lib/dpkg/status -type f -exec md5sum {} + | sort"
PROCESSES = "docker inspect --format '{{.Name}} {{.State.Pid}} {{.State.StartedAt}}' blog private direct stopped"
BELONGINGS = "docker images --quiet; docker volume ls --quiet; docker network ls --format '{{.Name}}'"


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """It has a host of its own."""


@pytest.fixture(scope="module")
def site():
    with user_project.project("takeover", 1, names=HOSTS, resumable=True) as project:
        made = Site(project, HOSTS, project.addresses[0])
        if not project.inventory().exists():
            made.on_host(BEFORE)
            made.init("go-httpbin:2.17.1")
        yield made


def page(site, port):
    with contextlib.closing(http.client.HTTPConnection(site.address, port, timeout=10)) as connection:
        try:
            connection.request("GET", "/")
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        except (OSError, http.client.HTTPException) as error:
            return 0, repr(error)


def test_the_host_is_refused_before_any_change(site):
    before = site.on_host(FILES)
    code, shown = site.project.machine.run("ansible-playbook", "site.yml", "-i", "inventories/prod")
    (support.OUTPUT / "takeover-refused.log").write_text(shown)
    shown = " ".join(shown.split())
    assert code != 0 and site.on_host(FILES) == before, shown
    for text in ("held by the container proxy", "Compose project named web", "would lose these settings: labels"):
        assert text in shown
    assert "disable docker.service" not in shown
    rules = [yaml.safe_load(rule) for rule in sorted(set(re.findall(r"Add (\{[^}]*}) to host_firewall_extra", shown)))]
    assert [rule["ports"] for rule in rules] == [[8090], [8092]]

    options = yaml.safe_load(re.search(r"Add (\{[^}]*}) to docker_daemon_options", shown)[1])
    site.write(docker={"docker_daemon_options": {**options, "labels": ["owner=blog"]}})
    site.project.edit("group_vars/all/main.yml", lambda main: main["host_firewall_extra_rules"].extend(rules))
    site.on_host("docker rm --force proxy")


def test_the_deployment_leaves_the_other_containers_running(site):
    processes, belongings = site.on_host(PROCESSES), set(site.on_host(BELONGINGS).split())
    with visitors.traffic(lambda _number: page(site, 8090), 5) as visits:
        site.project.play()
        site.project.play("playbooks/clean.yml")
    print(f"{len(visits.failures)} of {len(visits.failures) + len(visits.answers)} requests failed: {visits.failures}")
    assert site.visit("/get")[0] == 200
    assert site.on_host(PROCESSES) == processes
    assert belongings <= set(site.on_host(BELONGINGS).split())


def test_the_other_containers_are_reached_as_before(site):
    assert page(site, 8090) == page(site, 8092) == (200, "blog\n")
    assert site.on_host("curl --silent --max-time 10 127.0.0.1:8091") == "blog\n"
    for network, target in (("theirs", "private"), ("bridge", "172.17.0.2"), ("theirs", f"{site.address}:8090")):
        fetch = f"docker run --rm --init --network {network} blog busybox timeout 10 busybox wget -qO- {target}"
        assert site.on_host(fetch) == "blog\n"
    assert site.on_host(f"timeout 20 docker exec blog busybox wget -qO- {site.address}:8090") == "blog\n"


def test_a_release_fails_no_request_of_either_site(site):
    site.use_images(web="go-httpbin:2.18.3")
    before = site.container_of("web")
    with (
        visitors.traffic(lambda _number: site.visit("/get"), 5) as ours,
        visitors.traffic(lambda _number: page(site, 8090), 5) as theirs,
    ):
        site.project.play()
    assert site.container_of("web") != before
    ours.assert_none_failed("the platform's site")
    theirs.assert_none_failed("the other site")


def test_the_host_keeps_its_engine_with_the_settings_of_both(site):
    engine = json.loads(site.on_host("docker info --format json"))
    assert engine["Labels"] == ["owner=blog"] and engine["DefaultAddressPools"]
    assert site.on_host("dpkg-query --search /usr/sbin/dockerd").startswith("docker-ce:")
    assert site.project.play().changed() == {}
