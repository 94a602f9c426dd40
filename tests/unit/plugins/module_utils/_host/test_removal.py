# SPDX-License-Identifier: GPL-3.0-or-later
"""What `corrente remove` takes for the platform's own, and what it leaves to others."""

import fnmatch
import json
import re

import pytest
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base.manifests import Manifests
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeError
from ansible_collections.novacorrente.platform.plugins.module_utils._host import belongings, removal
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import programs

UNITS = belongings.UNITS
DIRECTORY = belongings.DIRECTORY
OUR_UNIT = "# Managed by novacorrente.platform, role app.\n[Unit]\n"
OTHER_UNIT = "# Managed by Ansible\n[Unit]\nDescription=Copies the backups of novacorrente.platform\n"


def files_below(folder):
    return sorted(str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file())


def sources():
    for folder in ("roles", "plugins", "programs", "playbooks"):
        for path in (REPOSITORY / folder).rglob("*"):
            if path.is_file() and path.suffix != ".pyc":
                yield f"{path}\n{path.read_text(errors='replace')}"


def test_all_our_units_and_directories_have_a_known_name():
    used = set()
    for text in sources():
        used.update(re.findall(r"(?:etc/|opt/|var/lib/|var/cache/|bin/|system/|unit=)platform-([a-z0-9]+)", text))
    assert len(used) > 20 and used <= set(belongings.NAMES)


def test_all_our_drop_ins_are_found():
    trees = {path.parents[2] for path in REPOSITORY.glob(f"roles/*/templates/*/{UNITS}")}
    for tree in trees:
        folder = tree / UNITS
        found = {path for pattern in belongings.DROP_INS for path in folder.glob(f"{pattern}*")}
        assert found == {path for path in folder.glob("*.d/*") if not path.parent.name.startswith("platform-")}
    assert trees


def test_timers_stop_first_and_shared_and_foreign_units_keep_running(tmp_path):
    ours = [
        "platform-backup@.service",
        "platform-firewall.service",
        "platform-job-mail.timer",
        "timers.target.wants/platform-backup@redis.timer",
        "docker.service.d/60-platform.conf",
        "prometheus.service.d/60-platform.conf",
    ]
    foreign = ["platform-api.service", "platform-backups.timer", "nginx.service.d/platform.conf", "shop.service"]
    write_files(tmp_path / UNITS, dict.fromkeys([*ours, *foreign], OUR_UNIT))
    units = belongings.units_of(tmp_path)
    timers = ["platform-backup@redis.timer", "platform-job-mail.timer"]
    assert units.stopped == [*timers, "platform-firewall.service", "prometheus.service"]
    assert sorted(units.files) == sorted(tmp_path / UNITS / name for name in ours)


def test_all_our_units_begin_with_a_header_that_the_releases_have_used():
    released = {"# Managed by Ansible, collection novacorrente.platform: changes made here are overwritten."}
    released |= {f"# Managed by novacorrente.platform, role {role}." for role in ("app", "tls")}
    roles, first_lines = REPOSITORY / "roles", set()
    for path in [*roles.glob(f"*/templates/*/{UNITS}/**/*"), *roles.glob("*/templates/units/*")]:
        if path.is_file():
            first_lines.add(next(line for line in path.read_text().splitlines() if not line.startswith("{%")))
    assert first_lines == released and all(belongings.HEADER.match(line.encode()) for line in released)


def test_the_patterns_match_all_our_transient_units():
    names = {name for text in sources() for name in re.findall(r"unit=(platform-[a-z-]+)", text)}
    assert names and all(any(fnmatch.fnmatch(name, each) for each in belongings.TRANSIENT) for name in names)


def test_a_foreign_unit_with_a_name_like_ours_is_neither_stopped_nor_deleted(tmp_path, monkeypatch):
    folder, commands = tmp_path / UNITS, []
    ours = ["platform-backup@.service", "platform-backup@.timer", "platform-backup@redis.timer.d/schedule.conf"]
    foreign = ["platform-backup.service", "platform-backup-db.timer", "platform-build@.service"]
    foreign += ["platform-backup.service.d/override.conf", "nginx.service.d/60-platform.conf"]
    write_files(folder, {**dict.fromkeys(ours, OUR_UNIT), **dict.fromkeys(foreign, OTHER_UNIT)})
    # `systemctl edit` writes this for a unit of ours.
    write_files(folder, {"platform-backup@redis.service.d/override.conf": "[Service]\n"})
    links = {"backup@redis": "backup@", "backup-db": "backup-db", "watch-uptime": "watch-uptime"}
    (folder / "timers.target.wants").mkdir()
    for link, unit in links.items():
        (folder / f"timers.target.wants/platform-{link}.timer").symlink_to(folder / f"platform-{unit}.timer")

    def succeeds(program, *words):
        commands.append(words)
        return program == "systemctl"

    monkeypatch.setattr(removal, "SYSTEM", tmp_path)
    monkeypatch.setattr(removal, "succeeds", succeeds)
    monkeypatch.setattr(removal, "remove_containers", lambda _root: False)
    assert removal.remove_services("/srv/platform")
    assert files_below(folder) == sorted([*foreign, "timers.target.wants/platform-backup-db.timer"])
    assert len(list((folder / "timers.target.wants").iterdir())) == 1
    named = [name for verb, *names in commands if verb in ("disable", "stop") for name in names]
    running = ["platform-backup@redis.timer", "platform-backup@redis.service", "platform-backup-drill-1.service"]
    others = ["platform-backup.service", "platform-backup-db.timer", "platform-build@shop.service", "nginx.service"]
    assert [unit for unit in running + others if any(fnmatch.fnmatch(unit, name) for name in named)] == running
    assert not removal.remove_services("/srv/platform")


@pytest.mark.parametrize(
    ("labels", "is_ours"),
    [
        ({"novacorrente.tier": "redis"}, True),
        ({"novacorrente.backup": "copy"}, True),
        ({DIRECTORY: "/srv/platform/web/releases/1a"}, True),
        ({DIRECTORY: "/srv/platform-old/web"}, False),
        ({"novacorrente.version": "8.0"}, False),
        (None, False),
    ],
)
def test_whose_a_container_is(labels, is_ours):
    assert bool(belongings.containers_of([{"Labels": labels}], "/srv/platform")) == is_ours


def test_only_the_networks_of_our_projects_are_removed():
    projects = {"1": "web", "2": "wiki", "3": None}
    listed = [{"Id": key, "Labels": name and {belongings.PROJECT: name}} for key, name in projects.items()]
    assert belongings.networks_of(listed, {"web"}) == ["1"]


def test_deleting_the_data_leaves_what_others_have_stored(tmp_path, monkeypatch):
    monkeypatch.setattr(removal, "SYSTEM", tmp_path)
    ours = ["srv/journal/claim", "srv/backup/repository/config", "srv/web/data/a", "etc/platform-watch/healer.json"]
    ours += ["srv/.reserve", "var/cache/platform-build/files/a"]
    ours += ["etc/platform-backup/neo4j/public.crt", "var/lib/platform-backup/a"]
    ours += ["var/lib/prometheus/a", "etc/prometheus/platform/web.yml"]
    others = ["srv/photos/a", "drive/a", "etc/platform-api/a", "var/lib/docker-registry/a", "etc/docker/daemon.json"]
    namesakes = ["etc/platform-backup.env", "opt/platform-backup", "usr/local/bin/platform-backup"]
    others += [*namesakes, "etc/platform-backup/my.key"]
    write_files(tmp_path, dict.fromkeys([*ours, *others], ""))
    Manifests(str(tmp_path / "var/lib/novacorrente")).record("a", "", [f"/{path}" for path in ours], [])
    write_files(tmp_path, {"usr/local/sbin/platform-backup": programs.LAUNCHER})
    (tmp_path / "srv/web/link").symlink_to(tmp_path / "drive")
    (tmp_path / "srv/web/mounts.json").write_text(json.dumps({str(tmp_path / "srv/web/link"): "/"}))
    left = [str(tmp_path / "srv/photos"), str(tmp_path / "drive")]
    assert removal.remove_data(str(tmp_path / "srv"), ["backup"]) == (True, left)
    assert files_below(tmp_path) == sorted(others)
    assert removal.remove_data(str(tmp_path / "srv"), ["backup"]) == (False, left[:1])
    named = [str(tmp_path / path) for path in ["etc/platform-backup", *namesakes]]
    assert sorted(belongings.namesakes(tmp_path)) == named
    assert not (tmp_path / "etc/platform-watch").exists()


def test_each_data_directory_that_the_product_names_is_deleted():
    files = [path for folder in ("roles", "plugins", "programs") for path in (REPOSITORY / folder).rglob("*")]
    text = "\n".join(path.read_text(errors="replace") for path in files if path.is_file() and path.suffix != ".pyc")
    named = set(re.findall(r"(?:var/lib|var/cache|opt)/platform-[a-z-]+", text))
    named |= {f"var/lib/{name}" for name in re.findall(r"StateDirectory=(platform-.+)", text)}
    assert named and named <= set(belongings.STORED)


def test_data_are_not_deleted_under_installed_services(tmp_path, monkeypatch):
    monkeypatch.setattr(removal, "SYSTEM", tmp_path)
    write_files(tmp_path, {f"{UNITS}/platform-firewall.service": OUR_UNIT, "srv/journal/claim": ""})
    with pytest.raises(TreeError, match="still installed"):
        removal.remove_data(str(tmp_path / "srv"), [])
    assert (tmp_path / "srv/journal/claim").exists()
