# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb init."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import shlex
import sys
import typing as t

import click
import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.yaml_faults import slip_in
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import answers, extras, typed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import password_places
from corrente import installation, playbooks, processes
from corrente.compose import importing, reader
from corrente.compose.model import Choices
from corrente.errors import Failure
from corrente.project import common_options, find_root, option
from corrente.user_text import read_yaml_text

Answers = dict[str, t.Any]
LATER, COMPLETE = "later", "The project is complete."
# Accepted answers that stand in for those not given yet, so that the playbook's checks can run after each question.
SAMPLES = {"domain": "example.org", "image": "nginx", "backup_access_key": "a", "backup_secret_key": "a"}
OFFERS = {"workflows": "Add workflows that deploy from GitHub Actions?", "awx": "Add playbooks for AWX?"}
FILE = click.Path(exists=True, dir_okay=False, path_type=pathlib.Path)


class Import(t.NamedTuple):
    """The options for the import of Compose files."""

    files: t.Sequence[pathlib.Path]
    env_file: pathlib.Path | None
    skip: t.Sequence[str]

    def words(self) -> list[str]:
        """Returns the words of the command that imports them, in any directory."""
        options = [f"--env-file={self.env_file.absolute()}"] if self.env_file else []
        options += [f"--skip={name}" for name in self.skip]
        return ["import", "compose", *(str(file.absolute()) for file in self.files), *options]


def read_file(path: pathlib.Path) -> Answers:
    text = read_yaml_text(path)
    try:
        content = yaml.safe_load(text)
    except yaml.YAMLError:
        content = None
    if not isinstance(content, dict):
        advice = slip_in(text) or "Accepted are lines such as `init_domain: example.org`."
        raise Failure(f"{path} is not a YAML dictionary.", advice)
    return {str(name).removeprefix("init_"): value for name, value in content.items()}


def problems_of(key: str, given: Answers) -> list[str]:
    defaults = read_file(installation.collection() / "roles/init/defaults/main.yml")
    try:
        answers.read({**defaults, **SAMPLES, **given})
    except answers.InitError as refused:
        return [
            problem.replace(f"init_{key}", "It", 1) for problem in refused.args if problem.startswith(f"init_{key} ")
        ]
    return []


def ask(key: str, question: str, default: str, given: Answers, hidden: bool = False) -> None:
    while key not in given:
        answer = click.prompt(question, default, hide_input=hidden, show_default=bool(default))
        if problems := problems_of(key, {**given, key: answer}):
            click.echo("\n".join(problems), err=True)
        else:
            given[key] = answer


def suggestions(folder: pathlib.Path) -> dict[str, str]:
    if not (folder / "Dockerfile").is_file():
        return {}
    ports = re.findall(r"(?im)^EXPOSE\s+([0-9]+)", (folder / "Dockerfile").read_text("utf-8", "replace"))
    return {"image": "build:.", **({"port": ports[-1]} if ports else {})}


def ask_missing(given: Answers, folder: pathlib.Path) -> None:
    suggested = suggestions(folder)
    for prompt in yaml.safe_load((installation.collection() / "playbooks/init.yml").read_bytes())[0]["vars_prompt"]:
        key = prompt["name"].removeprefix("init_")
        if key != "vip" or len(typed.words(given["hosts"])) > 1:
            ask(key, prompt["prompt"], suggested.get(key, prompt["default"]), given)
    question = "S3 bucket for a copy of the backups, such as https://s3.example.org/bucket (blank for none)"
    ask("backup_url", question, "", given)
    for key in answers.BACKUP_KEYS if "/" in str(given["backup_url"]) else ():
        if not os.environ.get(f"PLATFORM_{key.upper()}"):
            ask(key, key.replace("_", " ").capitalize(), "", given, hidden=True)


def ask_for_extras(given: Answers, folder: pathlib.Path) -> None:
    """The project is minimal, but for what the user wants or has already."""
    if "minimal" in given:
        return
    given["minimal"] = True
    if "extras" not in given:
        root, given["extras"] = folder / str(given.get("directory", ".")), []
        for name, question in OFFERS.items():
            if (root / extras.EXTRAS[name]).exists() or click.confirm(question, default=False):
                given["extras"].append(name)


def offered_file(folder: pathlib.Path) -> pathlib.Path | None:
    """The Compose file that the user wants to import."""
    file = next((folder / name for name in importing.FILES if (folder / name).is_file()), None)
    if file and os.isatty(0):
        return file if click.confirm(f"Import the services of {file.name}?", default=True) else None
    if file:
        click.echo(f"To import the services of {file.name}, use --compose {file.name}.", err=True)
    return None


def answer_from(compose: Import, given: Answers, folder: pathlib.Path) -> None:
    """Adds the answers that the files give."""
    if "image" in given:
        raise Failure("Both --compose and an image are given.", "Accepted is one of them.")
    stack = reader.read(compose.files[0].absolute(), compose.env_file, os.environ, compose.files[1:])
    services = {*typed.words(given.get("services", "")), *importing.services_for(stack, folder, Choices(compose.skip))}
    given.update(image=importing.PLACEHOLDER, port=8080, services=",".join(sorted(services)))


def ask_for_stored(password: pathlib.Path) -> None:
    """The password is never shown, so it comes from the user's own copy."""
    click.echo(f"\nOnly this machine has {password}. Without it you cannot recover the site.")
    while True:
        answer = click.prompt(
            f"Store it in a password manager, and paste it from there (or type {LATER})", hide_input=True
        )
        if answer.strip() == password.read_text(encoding="utf-8").strip():
            click.echo("Your copy is correct.")
            return
        if answer.strip() == LATER:
            click.echo(f"Not checked. Store {password} before the site has data.", err=True)
            return
        click.echo("That is not the password.", err=True)


@contextlib.contextmanager
def when_ended(message: t.Callable[[], str]) -> t.Iterator[None]:
    """Says what is left if the user ends the command here."""
    try:
        yield
    except (click.Abort, KeyboardInterrupt, SystemExit):
        # The terminal may be gone.
        with contextlib.suppress(OSError):
            click.echo(f"\n{message()}", err=True)
        raise


def ask_all(given: Answers, compose: Import, folder: pathlib.Path) -> tuple[Import, bool]:
    """Completes ``given``. Returns what to import, and whether an answer was typed."""
    if not compose.files and "image" not in given and (offered := offered_file(folder)):
        compose = compose._replace(files=[offered])
    if compose.files:
        answer_from(compose, given, folder)
    elif compose.skip or compose.env_file:
        raise Failure("--skip and --env-file are for an import, and no file is imported.", "Add --compose FILE.")
    count = len(given)
    if os.isatty(0):
        ask_missing(given, folder)
    # A script that gives all those answers is asked nothing.
    is_dialogue = len(given) > count
    if is_dialogue and not os.environ.get("PLATFORM_ALERT_CHAT"):
        ask("alert_chat", "Incoming webhook of the chat that gets alerts (blank for none)", "", given, hidden=True)
    if is_dialogue:
        ask_for_extras(given, folder)
    return compose, is_dialogue


def write_project(given: Answers, folder: pathlib.Path, imports: bool) -> int:
    """Returns the status of the playbook."""
    # The playbook would ask for what is missing.
    blank = dict.fromkeys(("hosts", "vip", "domain", "image", "services"), "")
    given = {**blank, "port": 8080, **(suggestions(folder) if "image" not in given else {}), **given}
    environment = {**os.environ, "ANSIBLE_STDOUT_CALLBACK": "novacorrente.platform.summary"}
    for key in answers.SECRETS:
        if key in given:
            environment[f"PLATFORM_{key.upper()}"] = str(given.pop(key))
    variables = {f"init_{key}": value for key, value in given.items()}
    variables.update(__init_by_command=True, __init_before_import=imports)
    click.echo("Asking the hosts and writing the project. If images are built here, that takes some minutes.")
    environment.update(ANSIBLE_LOCALHOST_WARNING="false", ANSIBLE_INVENTORY_UNPARSED_WARNING="false")
    return playbooks.start("init", [], variables, cwd=folder, env=environment)


def password_file(root: pathlib.Path, environment: str, given: Answers) -> pathlib.Path:
    """Returns the file with the environment's vault password. Before the playbook has chosen it, there is none."""
    return pathlib.Path(password_places.for_init(str(root), str(given.get("name", "platform")), environment).file)


def run_import(words: list[str], root: pathlib.Path) -> int:
    """In a new process, because Ansible reads the project's ansible.cfg when it is imported."""
    with processes.started([sys.executable, "-P", "-m", "corrente", *words], cwd=root) as process:
        return processes.status_of(process)


@click.command()
@click.option("--hosts", help="SSH logins, such as root@203.0.113.5, separated by commas.")
@click.option("--domain", help="The public host name.")
@click.option("--image", help="An image, or a directory with a Dockerfile.")
@click.option("--port", help="The application's HTTP port.")
@click.option("--services", help="Any of postgresql, mongodb, redis, neo4j, minio.")
@click.option("--app", help="The application's name. Default: web.")
@click.option(
    "--answers",
    "file",
    type=click.Path(exists=True, dir_okay=False, path_type=pathlib.Path),
    help="A YAML file with any variables of the role init.",
)
@click.option(
    "--compose",
    "compose_files",
    type=FILE,
    multiple=True,
    help="A Compose file to import, in place of --image, --port and --services. Repeat it to merge several.",
)
@click.option("--env-file", type=FILE, help="The values for ${NAME} in the Compose files. Default: .env.")
@click.option("--skip", metavar="SERVICE", multiple=True, help="Leave this service of the Compose files out.")
@click.option("--minimal", is_flag=True, help="Write no workflows and no playbooks for AWX, and do not offer them.")
@common_options
def init_command(
    file: pathlib.Path | None,
    compose_files: tuple[pathlib.Path, ...],
    env_file: pathlib.Path | None,
    skip: tuple[str, ...],
    minimal: bool,
    **options: str | None,
) -> None:
    """Write a project into this directory, or add an inventory to it. It replaces no file.

    In a terminal it asks for what is missing, and whether to add workflows and playbooks for AWX. If it has nothing
    to ask, it adds both, unless you give --minimal. A root login is replaced by a user with sudo.

    \b
      corrente init
      corrente init -e staging --hosts root@203.0.113.6 --domain staging.example.org
    """
    folder = find_root() or pathlib.Path.cwd()
    options.update(environment=option("environment") or None, user=option("user") or None)
    given = {**(read_file(file) if file else {}), **{key: value for key, value in options.items() if value is not None}}
    if minimal:
        given["minimal"] = True
    with when_ended(lambda: "Nothing was written."):
        compose, is_dialogue = ask_all(given, Import(compose_files, env_file, skip), folder)
    root, environment = folder / str(given.get("directory", ".")), str(given.get("environment", "prod"))
    # The playbook writes this file last.
    hosts_file = root / "inventories" / environment / "hosts.yml"
    password = password_file(root, environment, given)
    had_project, had_password = hosts_file.exists(), password.exists()
    words = ["-e", environment, *compose.words()]
    not_imported = f"This run has not imported the services. Run `corrente {shlex.join(words)}`."

    def what_is_left() -> str:
        if not hosts_file.exists():
            return "The project is not complete. Run `corrente init` again."
        images = f"If its images are not locked, run `corrente -e {environment} playbook images`."
        return f"The project's files are written. {images} {not_imported if compose.files else ''}".rstrip()

    with when_ended(what_is_left):
        status = write_project(given, folder, bool(compose.files))
        # The playbook also fails if it has written the project, and cannot lock the images.
        is_written = not status or (hosts_file.exists() and not had_project)
        import_status = run_import(words, root) if compose.files and is_written else 0
    # The question comes last, so that no work depends on its answer.
    password = password_file(root, environment, given)
    if is_dialogue and password.exists() and not had_password:
        left = not_imported if import_status else "The project is not complete." if status else COMPLETE
        with when_ended(lambda: f"{left} Your copy of the password is not checked. Store {password} now."):
            ask_for_stored(password)
    if not is_written:
        advice = "Fix it, and run `corrente init` again."
        raise Failure("The project is not complete. The cause is above.", advice, status)
    if import_status:
        raise Failure("The import has failed. The cause is above.", not_imported, import_status)
    if status:
        raise Failure("The project is not complete. The cause is above.", "Run the command that it names.", status)
