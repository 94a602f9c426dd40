# SPDX-License-Identifier: GPL-3.0-or-later
"""The cause of a file that Ansible cannot read."""

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import check_size
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.yaml_faults import fault_in
from corrente.errors import Failure
from corrente.inventory import check_only_source

AROUND = "---\n# A\xa0comment\nfirst: a\xa0\u201cb\u201d\n{}\n\n# More\nlast: 1\n"


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("name:\xa0hush", "no-break space"),
        ("name:\u202fhush", "U+202F (narrow no-break space). Use a plain space"),
        ("name:\u200b hush", "U+200B (zero width space). Remove it"),
        ("name\uff1a hush", "U+FF1A"),
        ("name: [\u201chush://{{ a }}\u201d]", 'U+201C (left double quotation mark). Use a plain "'),
        ('name: "hush\u201d', "U+201D"),
        ("\tname: hush", "tab"),
        ("name:hush", "A colon needs a space"),
        ("name: */15 * * * *", "quotes"),
        ("name: * * * * *", "quotes"),
        ("name: *.hush.org", "quotes"),
        ("name: [*]", "quotes"),
        ("name: & hush", "quotes"),
        ("name: !hush", "begins with !. Put it in quotes"),
        ("name: !hush!a b", "begins with !. Put it in quotes"),
        ("name: @hush", "begins with the character @. Put it in quotes"),
        ("name: %hush", "begins with the character %. Put it in quotes"),
        ("name: >hush", "begins with > or |"),
        ("name: {{ hush }}", "template without quotes"),
        ("name: {{ hush }}/a", "template without quotes"),
        ("name: [https://{{ hush }}]", "template without quotes"),
        ("name: hush: a", "quotes"),
        ("name: hush\x1b", "U+001B"),
    ],
)
def test_the_line_and_the_cause_are_named_without_the_value(line, cause):
    text = AROUND.format(line)
    with pytest.raises(AnsibleError):
        DataLoader().load(text)
    fault = fault_in(text)
    assert fault.startswith("Line 4 ") and cause in fault and "hush" not in fault


@pytest.mark.parametrize("line", ["name: !unsafe '{{'", "name:\ta", 'name: "*/15 * * * *"', "a: &a {b: 1}\nc: *a"])
def test_what_ansible_reads_has_no_fault(line):
    assert DataLoader().load(AROUND.format(line))["last"] == 1
    assert fault_in(AROUND.format(line)) == ""


def test_an_inventory_without_hosts_names_the_cause(tmp_path):
    (tmp_path / "hosts.yml").write_text(AROUND.format("name:\xa0a"))
    with pytest.raises(AnsibleError, match="hosts.yml is not valid YAML. Line 4 has a no-break space"):
        check_size({"groups": {"all": []}, "ansible_inventory_sources": [str(tmp_path)]}, DataLoader())


def test_the_command_names_the_cause_before_ansible_reads_the_hosts(tmp_path):
    (tmp_path / "hosts.yml").write_text(AROUND.format("name: *.a"))
    with pytest.raises(Failure, match="Line 4 has a value that begins with"):
        check_only_source(DataLoader(), [str(tmp_path)])
