# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers to all surveys, for a project from `init` with the host node1, the application web and MongoDB."""

from __future__ import annotations

from awx_jobs import DATA, SURVEYS, Values

ANSWERS: Values = {
    **{name: "platform-prod" for name in DATA["__awx_questions"] if name.endswith("_confirm")},
    **dict.fromkeys(("tier", "platform_restart", "rollback_app", "db_import_app"), "web"),
    **dict.fromkeys(("restore_tier", "db_import_service"), "mongodb"),
    **dict.fromkeys(("maintenance_hosts", "gate_target", "gate_from", "db_import_host", "remove_host"), "node1"),
    **dict.fromkeys(("neo4j_rebuild_member", "neo4j_rebuild_from"), "node1"),
    **dict.fromkeys(("ca_rotation_pause", "neo4j_rebuild_outage", "scan_only_with_gate", "gate_wait"), "true"),
    **dict.fromkeys(("validate_online", "maintenance_reboot", "restore_safety_copy"), "false"),
    **dict.fromkeys(("rollback_failed_only", "restore_end", "deploy_overwrite"), "false"),
    **dict.fromkeys(("gate_healthy_deadline", "postgresql_upgrade_timeout", "run_timeout"), 60),
    **dict.fromkeys(("test_release_app", "preview_app"), "web"),
    **dict.fromkeys(("test_release_image", "test_release_from", "preview_image"), "127.0.0.1:1/web:1.10"),
    "alert_test_only": "team",
    "recovery_point_skip": "true",
    "remove_apps": "blog",
    "db_import_file": "/var/tmp/web.dump",
    "db_import_from": "2026",
    "gate_phase": "preflight",
    "maintenance_packages": "none",
    "mongodb_finalize_burn_in": 1,
    "move_from": "127.0.0.1:1",
    "postgresql_upgrade_to": "18",
    "preview_action": "up",
    "preview_hours": 1,
    "preview_name": "007",
    "repair_lock": "20260101T000000-abcd",
    # A restore takes these only in place of its tiers and its time.
    "restore_app": "",
    "restore_point": "",
    "restore_hours": 1,
    "restore_only": "web.orders",
    "restore_to": "2026-12-17T14:30:00Z",
    "rollback_point": "1a2b",
    "rollback_to": "1a2b",
    "rollout_forced_because": "1.10",
    "rollout_policy": "forced",
    "run_tables": '["weather"]',
}


def filled(template: str) -> Values:
    return {each["variable"]: ANSWERS[each["variable"]] for each in SURVEYS[template]}


def required(template: str) -> Values:
    """The answers without which AWX does not launch the job."""
    names = [each["variable"] for each in SURVEYS[template] if each["required"]]
    return {name: ANSWERS[name] for name in names}
