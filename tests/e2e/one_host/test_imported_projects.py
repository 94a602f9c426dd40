# SPDX-License-Identifier: GPL-3.0-or-later
"""Projects with a Compose file for development answer alike under Compose and after the import, with its notes' edits.

The projects that a run selects share one deployment, and one second release.
"""

import contextlib
import re
import shutil
import subprocess
import typing as t
import urllib.request

import pytest
import yaml
from plays import write_files

from harness import app_images, lab_images, support
from harness.user_project import DOMAIN

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not shutil.which("docker-compose"), reason="needs the program docker-compose"),
]

FOLDER = support.REPO / "tests/e2e/apps/compose"
BASES = ("python:3.13-slim-trixie", "node:24-trixie-slim", "nginx:1.30", "redis:8.2", "mongo:8.0")
# The lab's images in place of the official ones. PostgreSQL and Neo4j lack the entrypoints that read variables.
POSTGRES = """initdb --username=$$POSTGRES_USER /tmp/data && echo 'host all all all trust' >> /tmp/data/pg_hba.conf
echo "CREATE DATABASE $$POSTGRES_USER" | postgres --single -D /tmp/data postgres
exec postgres -D /tmp/data -h '*' -k /tmp"""
NEO4J = """cp -r $$NEO4J_HOME/conf /tmp/conf && export NEO4J_CONF=/tmp/conf
printf 'server.default_listen_address=0.0.0.0\\nserver.memory.heap.max_size=256m\\n' > /tmp/conf/neo4j.conf
printf 'server.directories.run=/tmp\\ndb.tx_log.preallocate=false\\n' >> /tmp/conf/neo4j.conf
neo4j-admin dbms set-initial-password $${NEO4J_AUTH#*/} && exec neo4j console"""
SERVERS = {
    "redis:8.2": {"image": f"{support.LAB}/redis:8.2", "command": "redis-server --protected-mode no"},
    "postgres:17": {"image": f"{support.LAB}/postgresql", "entrypoint": ["sh", "-ec", POSTGRES]},
    "neo4j:5.26-community": {"image": f"{support.LAB}/neo4j", "entrypoint": ["sh", "-ec", NEO4J]},
}


class Project(t.NamedTuple):
    """``dependency`` is a file with a text, and what replaces that. ``later`` are answers of the second release."""

    app: str
    port: int
    answers: dict[str, str]
    dependency: tuple[str, str, str]
    later: dict[str, str]
    adds: str = ""


PROJECTS = {
    "django": Project(
        "ledger",
        8000,
        {"/": "release 1 with 3.8", "/book/41": "release 1", "/total": "Total: 42\n"},
        ("requirements.txt", "3.8", "3.10"),
        {"/": "release 2 with 3.10", "/book/7": "release 2", "/total": "Total: 42\n"},
    ),
    "php": Project(
        "front",
        80,
        {"/": "release 1 in Recife with xml", "/site.css": "/* release 1 */\n"},
        ("Dockerfile", "php8.4-xml", "php8.4-bcmath"),
        {"/": "release 2 in Recife with bcmath", "/site.css": "/* release 2 */\n"},
    ),
    "node": Project(
        "orders",
        3000,
        {"/": "release 1 with 2.1.2", "/order": 'Shop-Orders: [{"_id":1,"item":"tea"}]'},
        ("package.json", "2.1.2", "2.1.3"),
        {"/": "release 2 with 2.1.3", "/list": 'Shop-Orders: [{"_id":1,"item":"tea"}]'},
        "mongodb",
    ),
    "fastapi": Project(
        "explorer",
        8000,
        {"/": '"release 1 with 1.16.0"', "/meet": '["met"]', "/friends": '["Ana knows Rui"]'},
        ("requirements.txt", "1.16.0", "1.17.0"),
        {"/": '"release 2 with 1.17.0"', "/friends": '["Ana knows Rui"]'},
        "neo4j",
    ),
}
# The site already uses these services, so the import would leave the projects their own servers.
SHARED_SERVERS = {"django": ["--to-platform=queue"], "fastapi": ["--to-platform=graph"]}
each_project = pytest.mark.parametrize("name", PROJECTS)


def on_lab_bases(text):
    return re.sub(r"(?m)^FROM ", f"FROM {support.LAB}/", text)


def copy(name, folder):
    lab_images.entries(*BASES, "postgresql", "neo4j")
    shutil.copytree(FOLDER / name, folder)
    app_images.run("chmod", "-R", "a+rX", str(folder))
    (folder / "Dockerfile").write_text(on_lab_bases((folder / "Dockerfile").read_text()))


def assert_answers(ask, answers):
    """A server may still be starting, and the scheduler's first task takes some seconds."""
    for path, wanted in answers.items():
        with contextlib.suppress(AssertionError):
            support.wait_for(path, lambda path=path, wanted=wanted: ask(path) == (200, wanted), 120, 2)
        assert (path, ask(path)) == (path, (200, wanted))


@each_project
def test_under_compose(name, tmp_path):
    folder, project, lab = tmp_path / name, PROJECTS[name], {}
    copy(name, folder)
    # Compose builds only with a newer Buildx than the lab has.
    built = f"{support.LAB}/e2e-compose-{name}"
    app_images.run("docker", "build", f"--tag={built}", "--label=novacorrente_lab_inputs=e2e", str(folder))
    document = yaml.safe_load((folder / "compose.yaml").read_text())
    for service, keys in document["services"].items():
        keys.update({"ports": [f"127.0.0.1::{project.port}"]} if "ports" in keys else {})
        if "build" in keys:
            lab[service] = {"image": built}
        else:
            lab[service] = SERVERS.get(keys["image"], {"image": f"{support.LAB}/{keys['image']}"})
    write_files(folder, {"compose.yaml": document, "compose.override.yaml": {"services": lab}})
    compose = "docker-compose", f"--project-directory={folder}", f"--project-name=e2e-compose-{name}"

    def ask(path):
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                f"http://{address}{path}", timeout=30
            ) as answer:
                return answer.status, answer.read().decode()
        except OSError as error:
            return 0, repr(error)

    try:
        # Docker fails if two containers fill a volume at the same time.
        for service in lab:
            app_images.run(*compose, "create", "--no-build", service)
        app_images.run(*compose, "up", "--no-build", "--detach")
        address = app_images.run(*compose, "port", project.app, str(project.port)).strip()
        # A write that waits for its database would run together with its repetition.
        support.wait_for("the databases", lambda: ask([*project.answers][-1])[0] == 200, 120, 2)
        assert_answers(ask, project.answers)
    finally:
        subprocess.run([*compose, "logs", "--tail=10"], check=False, timeout=60)
        app_images.run(*compose, "down", "--volumes", "--timeout=1")


def follow(shown, notes):
    """Makes the edits that the notes spell out, and no others."""
    for lines, file in re.findall(r"Add (`(?:COPY|WORKDIR) .*?`) to (\S+Dockerfile)\b", shown):
        text = (notes.directory / file).read_text()
        added = [line for line in re.findall("`(.*?)`", lines) if line not in text.splitlines()]
        write_files(notes.directory, {file: text + "".join(f"{line}\n" for line in added)})
    for app, lines, file, build in re.findall(
        r"(\w+): It needs an image .* Write (.*) into (\S+), .* `build: (.*)`", shown
    ):
        write_files(notes.directory, {file: on_lab_bases("\n".join(re.findall("`(.*?)`", lines)))})
        notes.edit(
            lambda apps, app=app, build=build: (apps[app].pop("image"), apps[app].update(build=yaml.safe_load(build)))
        )
    for app, volume in re.findall(r"(\w+): The volume at .* If not, remove the volume (\w+)", shown):
        notes.edit(lambda apps, app=app, volume=volume: apps[app]["volumes"].pop(volume))
    for app, line in re.findall(r"(\w+): A deployment refuses .* `(accept_unsafe: .*)`", shown):
        notes.edit(lambda apps, app=app, line=line: apps[app].update(yaml.safe_load(line)))
    for line in re.findall(r"`(corrente env import .*?)`", shown):
        notes.type(line)


@pytest.fixture(scope="module")
def imported(notes, request):
    """The report of each import."""
    chosen = {item.callspec.params["name"] for item in request.session.items if "imported" in item.fixturenames}
    shown = {}
    # The lab's containers cannot raise these limits.
    notes.site.write(lab={name: notes.project.settings[name] for name in ("mongodb_open_files", "neo4j_open_files")})
    for name in sorted(chosen):
        if service := PROJECTS[name].adds:
            sources = lab_images.sources(service)
            notes.project.edit(
                "group_vars/all/main.yml",
                lambda variables, sources=sources: variables["registry_sources"].update(sources),
            )
            notes.corrente("add", service, "other")
        if service == "neo4j":
            notes.edit(lambda apps: apps["other"]["uses"].update(neo4j={"graph": "shared"}))
        copy(name, notes.directory / name)
        notes.corrente("import", "compose", f"{name}/compose.yaml", *SHARED_SERVERS.get(name, ()))
        shown[name] = (notes.project.inventory() / f"import-{name}-compose.md").read_text()
        print(shown[name])
        follow(shown[name], notes)
    notes.machine.commit(notes.directory)
    deployment = notes.said("deploy")
    assert "The image lacks" not in deployment and "hides the files" not in deployment, deployment
    assert not list(notes.project.inventory().glob(".unchecked*"))
    return shown


@pytest.fixture(scope="module")
def second_release(notes, imported):
    for name in imported:
        file, old, new = PROJECTS[name].dependency
        for path in filter(lambda path: path.is_file(), (notes.directory / name).rglob("*")):
            text = path.read_text().replace("release 1", "release 2")
            path.write_text(text.replace(old, new) if path.name == file else text)
    notes.machine.commit(notes.directory)
    notes.corrente("deploy")


def visitor(notes, name):
    return lambda path: notes.site.visit(path, f"{PROJECTS[name].app}.{DOMAIN}")


@each_project
def test_after_the_import(notes, imported, name):
    assert_answers(visitor(notes, name), PROJECTS[name].answers)


@each_project
def test_a_second_release_has_its_own_code_and_dependencies(notes, second_release, name):
    assert_answers(visitor(notes, name), PROJECTS[name].later)
