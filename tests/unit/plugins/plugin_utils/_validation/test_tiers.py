# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of tiers against the roles."""

from __future__ import annotations

from log_stores import IMAGES

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.needs import all_roles
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tiers import tiers_of
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import NAMES


def test_the_table_of_tiers_names_variables_and_images_that_there_are() -> None:
    known = unplaced(own_sources())
    roles = all_roles(known)
    for name, tier in tiers_of(known).items():
        said = known[name]["validation"]
        named = {*tier.memory, *(port.variable for port in tier.ports if port.variable), *(row["name"] for row in said["variables"])}
        assert named <= {option for role in roles.values() for option in role.options}
        assert {image.partition("|")[0] for image in tier.images} <= {*NAMES, *IMAGES, "nginx"}
        assert (tier.rule is not None) == bool(said["rule"])
        assert {*said["requires"], *(other for row in said["variables"] for other in row["with"])} <= set(known)
    # Playbooks read these without a role, and site.yml would refuse what no role knows.
    assert {"rollout_probe", "platform_verified_backup", "backup_max_age"} <= {name for role in roles.values() for name in role.options}
