# SPDX-License-Identifier: GPL-3.0-or-later
"""Pushes the images of a deployment to the platform's registry."""

from __future__ import annotations

import dataclasses
import typing as t

from ...module_utils._host.registry import RegistryError, RegistryImages
from .._base import hosts_off
from .._base.values import plain
from .session import Answer
from .site import Site


@dataclasses.dataclass
class Pushing:
    """Stands for the module registry_images."""

    params: Answer
    warn: t.Callable[[str], None]
    check_mode: bool = False


def pushing(site: Site, show: t.Callable[[str], None]) -> t.Callable[[], Answer]:
    """Returns what copies the images that the registry lacks. `corrente` trusts validation if that has found them."""
    # The edge is staged for each new route, with the images that it runs.
    staged = {tier for tier, entry in site.run.catalog.items() if entry["kind"] != "edge"}
    staged -= set(site.run.record.unchanged.tiers)
    hosts = hosts_off.acting(site.inventory.groups.get("registry", []))
    if not hosts or (site.is_lenient and staged <= {tier for tier, _host in site.rendered}):
        return dict
    variables, warnings = site.inputs(hosts[0], "registry").variables, list[str]()
    listed = [{"tag": "latest", **each} for each in plain(variables["registry_images"])]
    params = {name: variables[f"platform_registry_{name}"] for name in ("username", "password")}
    params.update(registry=variables["platform_registry"], ca_certificate=variables["platform_ca_certificate"])
    params.update(skopeo=variables["registry_skopeo"], source_authfile=variables["registry_source_authfile"])
    params.update(images=listed, in_use=[], timeout=15, copy_timeout=1800)
    module = Pushing(plain(params), warnings.append, site.checks)

    def push() -> Answer:
        try:
            RegistryImages(module, lambda each: show(f"Pushing {each.name}")).run()
        except RegistryError as error:
            return {"failed": True, "msg": str(error), "warnings": warnings}
        return {"warnings": warnings}

    return push if listed else dict
