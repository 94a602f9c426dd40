# SPDX-License-Identifier: GPL-3.0-or-later
"""playbooks/update.yml up to its rollout, with this machine as the host and a stand-in for Docker Hub."""

import json

import image_registry
from plays import HERE, run_playbook, write_files


def test_an_image_is_listed_and_only_a_newer_one_starts_a_rollout(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    tags, tried = {"library/shop:1": "first"}, tmp_path / "tried"
    image = f"shop:1@{image_registry.digest(image_registry.blobs_of('first')[0])}"
    apps = {"shop": {"image": image, "hosts": "app", "update": "digest"}}
    variables = {"platform_apps": apps, "platform_root": str(tmp_path), "platform_domain": "shop.test"}
    files = {"hosts.json": {"app": {"hosts": {"node1": HERE}}}, "group_vars/all.yml": variables, "journal/.keep": ""}
    write_files(tmp_path, files)

    def run(*words):
        return run_playbook(tmp_path, "playbooks/update.yml", "-e", f"update_file={tried}", *words)

    with image_registry.docker_hub(tmp_path, tags):
        code, shown = run()
        assert code == 0 and "up to date" in shown, shown
        tags["library/shop:1"] = "second"
        code, shown = run("--check")
        assert code == 0 and "up to date" not in shown and not tried.exists(), shown
        # This inventory has no secrets.
        code, shown = run("-e", '{"validate_online": false, "image_scan_ignored": ["*"]}')
    assert code != 0 and "Trying the update shop" in shown and "platform_ca_passphrase" in shown, shown
    assert json.loads((tmp_path / "journal/updates.json").read_text())[tried.read_text().strip()]["state"] == "begun"
    assert image in (tmp_path / "group_vars/all.yml").read_text()
