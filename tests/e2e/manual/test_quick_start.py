# SPDX-License-Identifier: GPL-3.0-or-later
"""The guide to the lab: an image of your own in the demo. The part `demo` runs `make demo` itself."""

from __future__ import annotations

import re

import pytest
import yaml

from harness import app_images, deployment, pages, support, visitors

pytestmark = pytest.mark.long


def test_an_image_is_deployed_upgraded_and_rolled_back():
    text = (support.REPO / "docs/guides/lab.md").read_text()
    demo, site, rollback = "make demo", "corrente deploy", "corrente rollback backend"
    assert {demo, site, rollback} <= {*pages.commands(text)}
    (example,) = re.findall(r"(?s)```yaml\n(.*?)```", text)
    file = support.INVENTORY / "group_vars/all/quick_start.yml"

    def succeed(command: str) -> str:
        done = pages.run(command)
        assert done.code == 0, done.text[-4000:]
        return done.text

    def version() -> str:
        status, body = visitors.ask("/backend/env")
        assert status == 200, body
        return re.findall(r"2\.\d+\.\d+", body)[0]

    try:
        for wanted in ("2.17.1", "2.18.3"):
            (image,) = re.findall(r"(?m)^image: \S+", succeed(f"make push IMAGE={app_images.build(f'go-httpbin:{wanted}')}"))
            # This image has to be told the example's port and path.
            settings = "    env: {PORT: '8000', PREFIX: /backend}\n"
            added = yaml.safe_load(re.sub(r"image: \S+", image, example) + settings)["platform_apps"]
            file.write_text(yaml.safe_dump({"platform_apps": added}, sort_keys=False))
            succeed(site)
            assert version() == wanted
        shown = succeed(rollback)
        assert re.search(r"2\.18\.3.* -> .*2\.17\.1", shown), shown
        assert "go-httpbin:2.17.1" in file.read_text()
        assert version() == "2.17.1"
    finally:
        file.unlink(missing_ok=True)
        succeed(site)
        deployment.purge(["backend"])
