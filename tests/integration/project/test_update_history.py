# SPDX-License-Identifier: GPL-3.0-or-later
"""playbooks/update.yml up to its rollout, after earlier rollouts. This machine is the host."""

import functools

import image_registry
from plays import HERE, run_playbook, write_files


def reference(tag):
    return f"docker.io/library/shop:{tag}@{image_registry.digest(image_registry.blobs_of(tag)[0])}"


def test_no_older_version_follows_a_rollout_that_has_begun(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    apps = {"shop": {"image": reference("1.4.2"), "hosts": "app"}}
    variables = {"platform_apps": apps, "platform_root": str(tmp_path), "platform_domain": "shop.test"}
    files = {
        "hosts.json": {"app": {"hosts": {"node1": HERE}}},
        "group_vars/all.yml": {**variables, "validate_online": False, "image_scan_ignored": ["*"]},
        "shop/releases/r/.record": {"images": [reference("1.4.2")]},
        "journal/deployments/history.json": {"runs": [{"outcome": "failed", "tiers": {"shop": [reference("1.4.4")]}}]},
    }
    write_files(tmp_path, files)
    (tmp_path / "shop/current").symlink_to("releases/r")
    run = functools.partial(run_playbook, tmp_path, "playbooks/update.yml")
    tags = {f"library/shop:{tag}": tag for tag in ("1.4.2", "1.4.3")}
    with image_registry.docker_hub(tmp_path, tags):
        code, shown = run()
        assert code == 0 and "the rollout of 1.4.4 may have migrated the data" in shown, shown
        tags.update({f"library/shop:{tag}": tag for tag in ("1.4.8", "1.4.9")})
        # The rollout ends without a result, as a killed one does: this inventory has no secrets.
        code, shown = run()
        assert code != 0 and "Trying the update shop 1.4.9" in shown and "platform_ca_passphrase" in shown, shown
        del tags["library/shop:1.4.9"]
        code, shown = run()
        assert code == 0 and "the rollout of 1.4.9 may have migrated the data" in shown, shown
