# SPDX-License-Identifier: GPL-3.0-or-later
"""A variable is resolved again wherever its value could differ."""

from __future__ import annotations

import pytest
from ansible.template import trust_as_template

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.shared_values import SharedValues


@pytest.mark.parametrize(
    ("text", "times"),
    [
        ("{{ domain }}", 1),
        ("{{ hostvars[groups.all[0]].x }}", 1),
        ("{{ lookup('ansible.builtin.file', domain) }}", 1),
        ("{{ inventory_hostname }}", 2),
        ("{{ indirect }}", 2),
        ("{% if only_on_one is defined %}x{% endif %}", 2),
        ("{{ lookup('ansible.builtin.file', indirect) }}", 2),
        ("{{ lookup('vars', 'inventory_' ~ 'hostname') }}", 2),
        ("{{ ansible_facts.x }}", 2),
        ("{{ lookup('novacorrente.platform.state', 'pki') }}", 1),
    ],
)
def test_a_value_is_shared_only_where_all_its_parts_are(text, times):
    common = {"wanted": [trust_as_template(text)], "domain": "a.example", "indirect": trust_as_template("{{ inventory_hostname }}")}
    shared, asked = SharedValues(), []
    hosts = [{"inventory_hostname": "one", "only_on_one": 1, "hostvars": {}}, {"inventory_hostname": "two", "hostvars": {}}]
    first, second = (shared.resolve("wanted", {**common, **own}, lambda value: asked.append(value) or [len(asked)]) for own in hosts)
    assert (first, second) == ([1], [times]) and first is not second
