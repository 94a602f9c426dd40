# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks each command, path and name in the runbooks against a project from `init`. No host is contacted."""

import itertools
import json
import re
import shlex

import click
import corrente_commands
import pytest
import runbook_hosts
import runbook_text
import yaml
from plays import REPOSITORY
from projects import Machine
from runbook_hosts import source, words_in

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import places, playbook_options
from ansible_collections.novacorrente.platform.programs.backup.jobs import SYSTEMS

PAGES = [REPOSITORY / "docs/runbooks.md", *sorted(REPOSITORY.glob("docs/runbooks/**/*.md"))]
VALUES = {
    **dict.fromkeys(["host", "member"], "node1"),
    **dict.fromkeys(["application", "bucket", "collection", "database"], "web"),
    **dict.fromkeys(["device", "directory", "gid", "mountpoint", "packs", "pid", "repository", "run", "target"], "any"),
    "address": "192.0.2.1",
    "name": "nightly",
    "platform_name": "platform-prod",
    "tier": "postgresql",
    "time": runbook_text.EXAMPLE_TIME,
}
ON_THE_CONTROLLER = ("openssl", "ssh", "ssh-keygen")
NAMES_OF_VENDORS = ("_ccnew",)


def options_of(playbook):
    """Whether each option in its header is required. The rollout's variables apply to all that take the lock."""
    text = source(f"playbooks/{playbook}")
    found = {name: bool(required) for name, required in re.findall(r"(?m)^# - `(\w+)`( \(required\))?", text)}
    if re.search(r"internal/(open|deploy)\.yml|rollout_sequence: (?!plan|validation)|`rollout_\*`", text):
        found |= dict.fromkeys(re.findall(r"(rollout_\w+):", source("roles/rollout/meta/argument_specs.yml")), False)
    return found


def values_after(option, words):
    return [word for before, word in itertools.pairwise(words) if before == option]


def variables_in(words):
    found = {}
    for word in values_after("-e", words):
        found.update(json.loads(word) if word.startswith("{") else [word.split("=", 1)])
    return found


class Page:
    def __init__(self, project, text):
        self.project, self.text, self.inventory = project, text, project / "inventories/prod"
        children = yaml.safe_load((self.inventory / "hosts.yml").read_text())["all"]["children"]
        self.groups = {name: list(group["hosts"]) for name, group in children.items()}
        apps = yaml.safe_load((self.inventory / "group_vars/all/apps.yml").read_text())["platform_apps"]
        self.tiers = [name for name in self.groups if (REPOSITORY / "roles" / name / "meta/tier.yml").exists()]
        self.tiers += apps

    def mistakes(self):
        checks = [(self.check_line, line) for line in runbook_text.commands(self.text)]
        checks += [(self.check_span, span) for span in runbook_text.spans(self.text)]
        checks += [(self.check_group, name) for name in re.findall(r"(?:host of|group) `(\w+)`", self.text)]
        found = []
        for check, text in checks:
            try:
                check(runbook_text.filled(text, VALUES))
            except (AssertionError, KeyError) as error:
                found.append(f"{text}: {error!r}")
            except (SystemExit, click.UsageError):
                found.append(f"{text}: refused by its parser")
        return found

    def check_group(self, name):
        assert name in self.groups, f"no group {name}"

    def check_span(self, span):
        if span.startswith("-e "):
            given = variables_in(shlex.split(span))
            playbooks = [f"{name}.yml" for name in re.findall(r"corrente playbook (\w+)", self.text)]
            assert any(given.keys() <= options_of(name).keys() for name in playbooks), "unknown option"
            self.check_values(given)
        elif re.fullmatch(r"\w+\.yml", span):
            self.playbook_of(f"playbooks/{span}")
        elif re.fullmatch(r"[\w@-]+\.(timer|service)", span):
            runbook_hosts.check_unit(span)
        elif re.fullmatch(r"\w*_\w+", span):
            known = span in words_in("roles/**/*") or span in words_in("plugins/**/*", "programs/**/*")
            assert known or span in NAMES_OF_VENDORS, "no such variable, metric or code"
        elif " " not in span:
            self.check_path(span)

    def check_path(self, path):
        if path.startswith(("/srv/", "/var/", "/etc/", "/usr/", "/opt/")):
            runbook_hosts.check_path(path)
        elif re.match(r"(inventories|playbooks|roles|tools|examples|group_vars)/", path):
            # Runs and SSH write these later.
            later = [places.place(str(self.inventory), term) for term in places.NAMES]
            settings = (self.inventory / "hosts.yml").read_text()
            later += [self.project / name for name in re.findall(r"UserKnownHostsFile=(\S+)", settings)]
            file = self.project / path
            assert file.exists() or any(map(file.is_relative_to, later)), f"no path {path}"

    def check_line(self, line):
        lexer = shlex.shlex(line, posix=True, punctuation_chars="&|;")
        lexer.whitespace_split = True
        for separator, words in itertools.groupby(lexer, lambda word: word in ("&&", "||", "|", ";")):
            if not separator:
                self.check_command(list(itertools.dropwhile(lambda word: "=" in word, words)), line)

    def check_command(self, words, line):
        for word in words:
            self.check_path(word.rpartition("=")[2])
        if words[0] == "corrente":
            corrente_commands.check(words[1:])
            if words[1] == "playbook":
                self.check_play(f"playbooks/{words[2]}.yml", *words[3:])
        elif words[0] not in ON_THE_CONTROLLER:
            runbook_hosts.check_command(words, line, self.text)

    def playbook_of(self, path):
        """The collection's playbook that a file of the project imports."""
        assert (self.project / path).is_file(), f"no playbook {path}"
        (play,) = yaml.safe_load((self.project / path).read_text())
        name = play["import_playbook"].removeprefix("novacorrente.platform.") + ".yml"
        assert source(f"playbooks/{name}"), f"no playbook {name}"
        return name

    def check_play(self, path, *words):
        options, given = options_of(self.playbook_of(path)), variables_in(words)
        for before, word in itertools.pairwise(["", *words]):
            assert before == "-e" or word in ("-e", "--check"), f"unknown option {word}"
        assert given.keys() <= options.keys(), "unknown option"
        assert all(name in given for name in options if options[name]), "missing option"
        self.check_values(given)

    def check_values(self, given):
        assert not playbook_options.refused({**given, "groups": self.groups}, self.tiers, []), "wrong value"
        for name, value in given.items():
            assert name != "restore_tier" or set(value.split(",")) <= SYSTEMS.keys(), "wrong value"
            assert not name.endswith("_confirm") or value == VALUES["platform_name"], "wrong value"


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    machine = Machine(tmp_path_factory.mktemp("runbooks"))
    code, shown = machine.init(
        hosts="192.0.2.1,192.0.2.2,192.0.2.3",
        domain="shop.example.org",
        image="team/shop:1",
        services="postgresql,mongodb,redis,neo4j,minio",
        inspect_hosts=False,
        lock_images=False,
    )
    assert code == 0, shown
    return machine.project


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_a_runbook_fits_the_project(project, page):
    assert Page(project, page.read_text()).mistakes() == []


def play(name, options=""):
    return f"`corrente playbook {name} {options}`"


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("`make demo`", "unknown command make"),
        ("    df -h | frobnicate", "unknown command frobnicate"),
        ("`playbooks/images.yml -e images_update=all`", "unknown command"),
        ("    df <disk>", "KeyError"),
        ("`lab.yml`", "no playbook"),
        ("`ansible-playbook site.yml -i inventories/prod`", "unknown command ansible-playbook"),
        (play("status", "-e tier=web"), "unknown option"),
        (play("status", "--dry"), "unknown option"),
        ("Run `corrente playbook status` with `-e rollout_policy=no_worse`", "unknown option"),
        (play("gate"), "missing option"),
        (play("gate", "-e tier=api"), "wrong value"),
        (play("gate", "-e tier=redis -e gate_target=data1"), "wrong value"),
        (play("restore_beside", "-e restore_tier=edge"), "wrong value"),
        (play("stop", "-e tier=web -e stop_confirm=yes"), "wrong value"),
        ("`openssl x509 -in inventories/prod/pki/ca.crt`", "no path"),
        ("`inventories/prod/reports/`", "no path"),
        ("the first host of `worker`", "no group"),
        ("`backup_stopped`", "no such variable"),
        ("`corrente undo web`", "its parser"),
        ("`corrente db undo web`", "its parser"),
        ("`corrente restore postgresql --to`", "its parser"),
        ("`corrente playbook lab`", "no playbook"),
        ("`platform-backup prune --force`", "its parser"),
        ("`platform-backup status edge`", "no backup"),
        ("`platform-watch search`", "its parser"),
        ("`systemctl restart alertmanager`", "no unit"),
        ("`journalctl -u platform-healer`", "no unit"),
        ("`platform-exporter.timer`", "no unit"),
        ("`timeout 5 docker logs postgresql-patroni-1`", "no container"),
        ("`docker exec postgresql-server-1 mongosh`", "no program"),
        ("`docker compose logs`", "no Compose project"),
        ("`cd /srv/platform/web/current && docker compose logs api`", "no container"),
        ("`cat /srv/platform/journal/locks.json`", "no path"),
        ("`du /var/lib/registry`", "no path"),
        ("`runuser -u restic -- df`", "no user"),
        ("`smartctl --all <device>`", "not installed"),
    ],
)
def test_a_mistake_is_found(project, text, cause):
    (found,) = Page(project, text).mistakes()
    assert cause in found


@pytest.mark.parametrize(
    ("printed", "fits"),
    [("a 5 s\nb\nc", True), ("...\nb\n...", True), ("a 5 s", False), ("a s\n...", False), ("...\nc\nb", False)],
)
def test_output_may_differ_only_in_numbers_and_omitted_lines(printed, fits):
    assert runbook_text.is_output(printed, "a  12 s\n\nb\nc\n") == fits


def test_commands_are_found_in_blocks_lists_and_tables():
    text = "    a \\\n      -b\n\n1. `name`\n\n    ```sh\n    c\n    d\n    ```\n| `key: value` | `X=1 e -f` |"
    assert runbook_text.commands(text) == ["a -b", "c", "d", "X=1 e -f"]


def test_a_label_begins_a_part_of_a_section():
    text = "Title\n\n**Check:** a\n\n**Action:** b\n\n**Never** c\n"
    assert [runbook_text.part(text, label).split() for label in ("Check", "Action")] == [["a"], ["b", "**Never**", "c"]]
    assert runbook_text.part("Title\n\nb", "Action") == "Title\n\nb"
    with pytest.raises(KeyError):
        runbook_text.part("Title\n\nb", "Check")
