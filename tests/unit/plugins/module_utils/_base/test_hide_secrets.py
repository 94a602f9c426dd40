# SPDX-License-Identifier: GPL-3.0-or-later
"""The one function that takes secret values out of a text."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base.inert import hide_secrets

CASES = {
    "in a URL": ("redis://:abcdefgh@h", ["abcdefgh"], "redis://:<secret>@h"),
    "four characters in a word": ("xabcdx", ["abcd"], "x<secret>x"),
    "three characters alone": ("abc, pin_abc=abc", ["abc"], "<secret>, pin_<secret>=<secret>"),
    "three characters in a word": ("abcd xabc abc1", ["abc"], "abcd xabc abc1"),
    "one character": ("7 of 77", ["7"], "<secret> of 77"),
    "empty or blank": ("a b", ["", " ", "\n"], "a b"),
    "one begins another": ("known-hunter2", ["known", "known-hunter2"], "<secret>"),
    "as JSON": (r'{"a": "p\"w\u00e9d"}', ['p"wéd'], '{"a": "<secret>"}'),
    "as a URL": ("/?a=p%40ss%2Fword", ["p@ss/word"], "/?a=<secret>"),
    "line by line": ("#5 first\n#5 second", ["first\n  second\n"], "#5 <secret>\n#5 <secret>"),
    "the brackets of a file": ('{ "key": 1 }', ['{\n"key": 1\n}'], "{ <secret> }"),
    "characters of a pattern": ("a.*b axxb", ["a.*b"], "<secret> axxb"),
    "a part of the mark": ("hunter2 secret", ["hunter2", "secret"], "<secret> <secret>"),
    "not valid Unicode": ("a \ud800bcd", ["\ud800bcd"], "a <secret>"),
}


@pytest.mark.parametrize(("text", "secrets", "shown"), CASES.values(), ids=CASES)
def test_what_is_hidden(text, secrets, shown):
    assert hide_secrets(text, secrets) == shown
    assert hide_secrets(shown, secrets) == shown
