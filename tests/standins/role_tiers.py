# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications that a user has written as roles, with hooks in YAML. They take the names of presets."""

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.presets import is_preset
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Source
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources

APPLICATION = {"kind": "application", "members": {"minimum": 2}, "uses": ["edge", "redis"]}
ALONE = {**APPLICATION, "gate": {"scope": "member", "start_time": True}}
API = {
    **APPLICATION,
    "order": 70,
    "uses": ["edge", "redis", "mongodb", "neo4j"],
    "update": {"slots": {"a": 8001, "b": 8002}, "canary": True, "checks_data": True},
    "gate": {"not_before": True},
    "routes": [{"path": "/api/"}],
    "backend": {"health": "/ready"},
    "backup": {"after": ["mongodb"]},
}
WORKER = {**ALONE, "order": 71, "update": {"slots": {"a": 0, "b": 0}, "canary": True, "drain_first": True}}
ROLES = (
    Source("api", "team.api", "", API, ("drain", "gate", "main", "migrate", "restored", "undrain")),
    Source("worker", "team.worker", "", WORKER, ("drain", "gate", "main", "trial", "undrain")),
    Source("scheduler", "team.scheduler", "", {**ALONE, "order": 72}, ("gate", "main")),
)
# With the tiers of the collection.
SOURCES = (*(source for source in own_sources() if not is_preset(source)), *ROLES)
