# SPDX-License-Identifier: GPL-3.0-or-later
"""The README's first screen."""

from __future__ import annotations

import re

import app_images
import deployment
import pages
import pytest
import support
import visitors

pytestmark = pytest.mark.long


def test_an_image_is_deployed_upgraded_and_rolled_back():
    text = pages.section("README.md")
    demo, site, rollback = pages.commands(text)
    (example,) = re.findall(r"(?s)```yaml\n(.*?)```", text)
    file = support.INVENTORY / "group_vars/all/apps.yml"

    def succeed(command: str) -> None:
        done = pages.run(command)
        assert done.code == 0, done.text[-4000:]

    def version() -> str:
        status, body = visitors.ask("/backend/env")
        assert status == 200, body
        return re.findall(r"2\.\d+\.\d+", body)[0]

    succeed(demo)
    assert not file.exists()
    try:
        for wanted in ("2.17.1", "2.18.3"):
            app_images.push(f"go-httpbin:{wanted}")
            # This image has to be told the example's port and path.
            settings = "    env: {PORT: '8000', PREFIX: /backend}\n"
            file.write_text(re.sub(r"image: \S+", f"image: {app_images.reference(f'go-httpbin:{wanted}')}", example) + settings)
            succeed(site)
            assert version() == wanted
        succeed(rollback)
        assert version() == "2.17.1"
    finally:
        file.unlink()
        succeed(site)
        deployment.purge(["backend"])
