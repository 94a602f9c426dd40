# SPDX-License-Identifier: GPL-3.0-or-later
"""The release of one preset changes no other fingerprint, so it touches neither the edge nor the hosts' set-up."""

import pytest
from owner_system import IMAGES, PRESETS, System, deployable, reference
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.fingerprints import MACHINE, SYSTEM

OWN, SOURCE = "group_vars/all/own.yml", "../source.csv"


def image(name):
    return {OWN: {"platform_images": {**IMAGES, name: reference(name, "2")}}}


CASES = {
    "api_version": ({OWN: {"api_version": "2"}}, {"api"}),
    "api_image": ({OWN: {"api_image": reference("api", "2")}}, {"api"}),
    "the API's image": (image("api"), {"api", "applier"}),
    "the frontend's image": (image("frontend"), {"frontend"}),
    "the pipeline's image": (image("pipeline"), {"worker", "scheduler"}),
    "worker_tables": ({OWN: {"worker_tables": [{"name": "other"}]}}, {"worker"}),
    "a source file": ({SOURCE: "a,b\n3,4\n"}, {"worker"}),
}


@pytest.fixture(scope="module")
def changed_by(tmp_path_factory):
    path = deployable(tmp_path_factory.mktemp("fast"))
    sources = {"worker_source_files": [{"path": "sources/a.csv", "src": str(path / SOURCE)}]}
    first = {"group_vars/worker.yml": sources, SOURCE: "a,b\n1,2\n", OWN: {}}

    def fingerprints(files):
        write_files(path, {**first, **files})
        return System(path).fingerprints()

    before = fingerprints({})
    assert {SYSTEM, "edge", *PRESETS} <= set(before)

    def changed(files):
        after = fingerprints(files)
        assert set(after) - {"wiki"} == set(before)
        return {part for part in before if before[part] != after[part]}

    return changed


@pytest.mark.parametrize(("files", "expected"), CASES.values(), ids=CASES)
def test_only_the_application_is_changed(changed_by, files, expected):
    assert changed_by(files) == expected


def test_a_setting_of_the_catalog_changes_all_parts(changed_by):
    assert changed_by({OWN: {"api_memory_mib": 900}}) >= {SYSTEM, "edge", "api"}


def test_a_further_application_with_a_host_name_leaves_the_machines_alone(changed_by):
    entry = {"image": reference("api", "2"), "hosts": "ops", "port": 80, "routes": [{"host": "wiki.example.org"}]}
    assert changed_by({OWN: {"platform_apps": {"wiki": entry}}}) & {SYSTEM, MACHINE} == {SYSTEM}


def test_an_entry_whose_image_is_not_locked_yet_leaves_no_fingerprint(tmp_path):
    path = deployable(tmp_path)
    entry = {"image": "{{ platform_images.later }}", "hosts": "ops"}
    write_files(path, {OWN: {"platform_apps": {"own": entry}}})
    assert System(path).fingerprints() == {}
