# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits follow the host, as docs/reference/versions.md says."""

from __future__ import annotations

import pytest
import yaml
from plays import REPOSITORY
from size_tables import ASCENDING, WEB, catalog, groups_with, memory, table
from templates import render

from ansible_collections.novacorrente.platform.plugins.module_utils._base.processors import capped
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile
from ansible_collections.novacorrente.platform.plugins.module_utils._host.checks import check_memory, check_size
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec, tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import sizes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import build, unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources

KNOWN = unplaced(own_sources())


def test_the_table_of_limits_is_what_the_descriptors_say():
    rows = [[f"`{name}`", *(str(sizes.limits_at(entry, size)[name]) for size in ASCENDING)] for entry in KNOWN.values() for name in entry["sizes"]]
    *listed, application, proxy = table("limits")
    assert listed == rows
    assert list(zip(map(int, application[1:]), map(int, proxy[1:]), strict=True)) == [tier.MEMORY_MIB[size] for size in ASCENDING]


@pytest.mark.parametrize("name", [name for name, entry in KNOWN.items() if entry["sizes"]])
def test_each_default_reads_its_size_and_is_full_otherwise(name):
    defaults = yaml.safe_load((REPOSITORY / "roles" / name / "defaults/main.yml").read_text())
    assert set(KNOWN[name]["memory"]) <= KNOWN[name]["sizes"].keys()
    for variable, values in KNOWN[name]["sizes"].items():
        assert set(values) <= set(sizes.SIZES)
        conversion = " | int" if isinstance(values["full"], int) else ""
        assert defaults[variable] == f"{{{{ __platform_catalog.{name}.limits.{variable} | default({values['full']!r}){conversion} }}}}"


@pytest.mark.parametrize(
    ("stated", "size"),
    [
        ({}, "full"),
        (memory(0), "full"),
        (memory("many"), "full"),
        (memory(7800), "full"),
        (memory(3900), "medium"),
        (memory(1974), "small"),
        (memory(1850), "tiny"),
        (memory(512), "tiny"),
        (memory(3900, postgresql_memory_limit="2g"), "small"),
        (memory(3900, platform_memory_reserve_mib=1024), "small"),
        # It fitted before its memory was recorded.
        (memory(3900, postgresql_memory_limit="384m", registry_memory_max="64M", backup_memory_max="128M"), "full"),
    ],
)
def test_a_host_gets_the_largest_size_that_fits(stated, size):
    assert {entry["size"] for entry in catalog(groups_with(["postgresql", "redis"]), stated).values()} == {size}


def test_a_new_application_that_fits_changes_no_limit():
    groups, worker = groups_with(["postgresql", "redis"]), {"image": "shop:1", "hosts": "app"}
    before, after = catalog(groups, memory(7800)), catalog(groups, memory(7800), {"web": WEB, "jobs": worker})
    assert all(after[name]["limits"] == entry["limits"] for name, entry in before.items())


def test_a_tier_has_the_size_of_its_smallest_host():
    found = build(own_sources(), {"redis": ["large", "little"], "registry": ["large"]})
    found = sizes.fitted(found, lambda host: {"platform_host_memory_mib": 960} if host == "little" else {}, 384)
    assert (found["redis"]["size"], found["registry"]["size"]) == ("medium", "full")


@pytest.mark.parametrize(("more", "limit"), [({}, 256), ({"memory_mib": 512}, 512)])
def test_an_application_keeps_the_limit_that_it_states(more, limit):
    assert tier.at_size(spec.parse("web", {**WEB, **more})[0], "tiny")["memory_mib"] == limit


@pytest.mark.parametrize(
    ("found", "recorded", "variables"),
    [
        ((1, 1974), (0, 0), []),
        ((1, 1940), (1, 1974), []),
        ((2, 1974), (1, 1974), ["platform_host_cpus"]),
        ((1, 1974), (2, 3900), ["platform_host_cpus", "platform_host_memory_mib"]),
    ],
)
def test_a_resized_host_is_reported(found, recorded, variables):
    assert [each["variable"] for each in check_size(*found, *recorded)] == variables


def test_a_kernel_that_takes_more_memory_does_not_refuse_the_limits():
    assert not check_memory(1900, 2030, {}, 1974)
    assert check_memory(960, 2030, {}, 1974)


def test_a_host_without_a_recorded_size_is_told_which_to_set():
    assert "platform_host_memory_mib: 3900" in check_memory(3900, 6464, {})[0]["fix"]


@pytest.mark.parametrize("role", ["edge", "mongodb", "minio", "neo4j", "redis"])
def test_no_container_asks_for_more_processors_than_the_host_has(role):
    file = TreeFile("release/compose.yml", render(role, "compose.yml", redis_cpu_limit=2).encode())
    (one,) = capped([file], 1)
    assert max(float(service["cpus"]) for service in yaml.safe_load(one.content)["services"].values()) == 1
    assert capped([file], 2) == [file]


def test_the_cap_leaves_what_users_wrote():
    text = b"services:\n  app:\n    environment:\n      cpus: '8'\n    cpus: 1.5\n"
    files = [TreeFile("release/job.yml", text), TreeFile("release/config/own.yml", text)]
    assert [each.content for each in capped(files, 1)] == [text.replace(b"1.5", b"1.0"), text]
