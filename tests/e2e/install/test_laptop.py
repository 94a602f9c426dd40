# SPDX-License-Identifier: GPL-3.0-or-later
"""From a laptop with only Python, Git and SSH to a Debian 12 host without Docker, which builds the images."""

import os
import secrets
import shutil
import signal

import pytest
from plays import write_files

from harness import app_images, lab_images, lab_registry, support, user_project, visitors
from harness.app_site import Site
from harness.laptop import Laptop

pytestmark = [pytest.mark.long, pytest.mark.skipif(os.geteuid() != 0, reason="needs root, to become another user")]

HOSTS = {"laptop1": 248}
DOCKERFILE = """FROM {registry}/go-httpbin AS program
FROM {registry}/debian
COPY --from=program /go-httpbin /
COPY . /source
USER 0
RUN {step}
USER 1000
ENV HTTPBIN_ENV_VERSION={version}
STOPSIGNAL SIGTERM
EXPOSE 8080
ENTRYPOINT ["/go-httpbin"]
"""


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """It has a host of its own."""


class Shop(Laptop):
    def __init__(self, project, registry):
        """The ``registry`` gets the base images."""
        super().__init__(project)
        self.site = Site(project, HOSTS, project.addresses[0])
        self.registry = registry
        registry.publish("go-httpbin", f"oci:{app_images.layout('go-httpbin:2.17.1')}:image")
        registry.publish("debian", lab_images.sources("haproxy")["haproxy"])

    def commit(self, step="true"):
        version = secrets.token_hex(4)
        dockerfile = DOCKERFILE.format(registry=self.registry.address, step=step, version=version)
        write_files(self.directory, {"Dockerfile": dockerfile})
        self.machine.commit(self.directory)
        return version

    def init(self):
        sources = {}
        for name, source in user_project.sources().items():
            _kind, folder, *tag = source.split(":")
            sources[name] = ":".join(["oci", str(shutil.copytree(folder, self.home / name, dirs_exist_ok=True)), *tag])
        write_files(self.home, {"answers.yml": {"init_sources": sources}})
        where = f"--hosts=operator@{self.site.address}", f"--domain={user_project.DOMAIN}"
        assert b"a host will build" in self.corrente("init", *where, f"--answers={self.home}/answers.yml").stdout

    def version(self):
        return self.site.ask("/env").json()["env"]["HTTPBIN_ENV_VERSION"]

    def visited(self):
        return visitors.traffic(lambda _number: self.site.visit("/get"), 5)


@pytest.fixture(scope="module")
def shop():
    with (
        user_project.project("laptop", 1, "", HOSTS, resumable=True, system="debian12") as project,
        lab_registry.started(247) as registry,
    ):
        made = Shop(project, registry)
        made.commit()
        if not project.inventory().exists():
            made.init()
        made.site.write(bases=registry.variables, limit={})
        yield made


def press_ctrl_c(process):
    os.killpg(process.pid, signal.SIGINT)
    assert process.wait(300) != 0


def test_the_first_deployment(shop):
    version = shop.commit("test -e /source/Dockerfile && test ! -e /source/inventories")
    shop.corrente("deploy")
    assert shop.version() == version


def test_a_release_follows_an_interrupted_one_at_once(shop):
    version = shop.commit()
    with shop.visited() as seen:
        shop.kill_at("drain", "deploy", end=press_ctrl_c)
        shop.corrente("deploy")
    seen.assert_none_failed("Ctrl-C and the next release")
    assert shop.version() == version


def test_ctrl_c_ends_the_build_on_the_host(shop):
    def steps():
        return shop.site.on_host("pgrep --exact --full 'sleep 601' || true").split()

    shop.commit("sleep 601")
    with shop.started("deploy") as process:
        support.wait_for("the step", steps, 120, 1)
        score = f"cat /proc/{steps()[0]}/oom_score_adj"
        support.wait_for("its limits", lambda: shop.site.on_host(score).strip() == "1000", 30, 1)
        press_ctrl_c(process)
    support.wait_for("the end of the step", lambda: not steps(), 60, 1)


def test_a_build_that_takes_too_much_memory_fails_alone(shop):
    before = shop.version()
    shop.site.write(limit={"registry_build_memory": "200M"})
    shop.commit("head -c 1500M /dev/zero | tail -n 1 >/dev/null")
    with shop.visited() as seen:
        said = shop.corrente("deploy", status=2).stderr.decode()
    seen.assert_none_failed("a build without enough memory")
    assert "137" in said and "at most 200 MiB" in said and shop.version() == before, said
    shop.site.write(limit={})


def test_an_update_gets_the_new_base_and_a_secret_stays_off_the_host(shop):
    token = secrets.token_hex(16)
    shop.corrente("secrets", "set", "vault_token", given=token.encode())
    build = {"secrets": {"token": "{{ vault_token }}"}}
    shop.project.edit("group_vars/all/apps.yml", lambda apps: apps["platform_apps"]["web"].update(build=build))
    shop.registry.publish("debian", lab_images.sources("nginx")["nginx"])
    shop.commit("--mount=type=secret,id=token test $(wc -c </run/secrets/token) = 32 && test -x /usr/sbin/nginx")
    shop.corrente("playbook", "images", "-e", "images_update=web")
    places = "/var/cache/platform-build /var/lib/docker/buildkit /var/log /tmp"
    # Exit code 1 means that grep has read everything, and found nothing.
    assert shop.site.on_host(f"grep -rlF {token} {places} || test $? = 1") == ""
