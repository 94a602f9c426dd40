# SPDX-License-Identifier: GPL-3.0-or-later
"""A text that the tests have compiled before still follows its variables and settings."""

import compiled_templates
from ansible.template import Templar, trust_as_template


def test_only_the_code_is_kept():
    def rendered(name, **options):
        text = trust_as_template("{% if true %}\n{{ name ~ '\\t' }}{% endif %}")
        return Templar(variables={"name": name}).template(text, **options)

    compiled_templates.install()
    assert rendered("a") == "a\\t"
    known = len(compiled_templates.COMPILED)
    assert (rendered("b"), len(compiled_templates.COMPILED)) == ("b\\t", known)
    assert rendered("a", escape_backslashes=False) == "a\t"
    assert rendered("a", overrides={"trim_blocks": False}) == "\na\\t"
