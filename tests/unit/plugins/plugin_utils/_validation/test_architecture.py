# SPDX-License-Identifier: GPL-3.0-or-later

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.architecture import built_for, check_architecture
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings


@pytest.mark.parametrize(
    ("machine", "offered", "refused"),
    [("aarch64", ["amd64"], True), ("x86_64", ["arm64"], True), ("aarch64", ["amd64", "arm64"], False), ("x86_64", [], False), ("", ["amd64"], False)],
)
def test_an_image_must_have_the_hosts_architecture(machine, offered, refused):
    findings = Findings()
    check_architecture(findings, "node1", machine, {"platform_apps.web.image": offered})
    assert findings.codes() == ["IMAGE_ARCHITECTURE"] * refused


def test_only_built_images_that_the_host_runs_count():
    locked = {"nginx": {"architecture": "amd64"}, "minio": {"architecture": "amd64"}, "haproxy": {"source": "haproxy:3.0"}}
    assert built_for(locked, ["frontend|nginx", "haproxy"]) == {"platform_images.nginx": ["amd64"]}
