# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits and encodings of the files that users bring."""

import codecs
import itertools
import types

import large_inputs as inputs
import pytest
import yaml
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import input_limits, inventory_checks
from corrente import dotenv, edits, yaml_splice
from corrente.compose import interpolation, reader, translation
from corrente.compose.model import Choices, Target
from corrente.compose.secret_values import SecretValues
from corrente.errors import Failure
from corrente.user_text import read_text
from corrente.variables import looks_secret

APPS = "group_vars/all/apps.yml"
TEXT = "# configuração\nservices:\n  web:\n    image: shop:1\n    environment: {CITY: São Paulo, STREET: $STREET}\n"


def read(directory, files):
    write_files(directory, files)
    return reader.read(directory / "compose.yaml", None, {})


@pytest.mark.parametrize("name", inputs.BEYOND_IN_YAML)
def test_yaml_beyond_a_limit_is_refused(tmp_path, name):
    text, refusal = inputs.BEYOND_IN_YAML[name]
    with pytest.raises(Failure, match=f"compose.yaml .*{refusal}.*\nAccepted"):
        read(tmp_path, {"compose.yaml": inputs.SERVICE + text(), f"prod/{APPS}": text()})
    with pytest.raises(input_limits.Refused, match=f"apps.yml .*{refusal}"):
        inventory_checks.check_yaml_files([str(tmp_path / "prod")])


@pytest.mark.parametrize("name", inputs.BEYOND_IN_COMPOSE)
def test_what_grows_while_it_is_read_is_refused(tmp_path, name):
    files, refusal = inputs.BEYOND_IN_COMPOSE[name]
    with pytest.raises(Failure, match=f"{refusal}.*\nAccepted"):
        read(tmp_path, files())


@pytest.mark.parametrize("name", inputs.BEYOND_IN_ENV)
def test_an_env_file_beyond_a_limit_is_refused(tmp_path, name):
    text, refusal = inputs.BEYOND_IN_ENV[name]
    with pytest.raises(Failure, match=refusal):
        read(tmp_path, {"compose.yaml": inputs.SERVICE, ".env": text()})


def test_the_depth_counts_through_aliases():
    def nested(depth, inner="a"):
        return "[" * depth + inner + "]" * depth

    input_limits.check_yaml(f"a: &a {nested(30)}\nb: {nested(63)}\nc: &c [x]\nd: {nested(33, '*a')}\ne: {nested(62, '*c')}", "it")
    for text in (f"a: 1\nb: {nested(64)}", f"a: &a [{nested(29)}, []]\nb: {nested(34, '*a')}"):
        with pytest.raises(input_limits.Refused, match="64 levels deep in line 2"):
            input_limits.check_yaml(text, "it")


def test_the_manual_states_the_limits():
    page = (REPOSITORY / "docs/validation.md").read_text()
    numbers = (input_limits.MAX_VALUES, input_limits.MAX_DEPTH, dotenv.MAX_VARIABLES, reader.MAX_SERVICES)
    for limit in (*numbers, interpolation.MAX_NESTING, interpolation.MAX_REFERENCES):
        assert f"| {limit:,} |" in page
    assert f"| {input_limits.SIZE} |" in page


def test_ten_times_the_usual_input_is_translated(tmp_path):
    stack = read(tmp_path, {**inputs.services(200), ".env": inputs.variables(40)})
    last = translation.translate(stack, Target(tmp_path, "app", ["postgresql"], []), Choices()).apps[-1]
    assert (last.app, sorted(last.entry["uses"]), len(last.entry["secrets"])) == (
        "part199",
        ["part99", "postgresql"],
        41,
    )


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize(
    ("mark", "encoding"),
    [(codecs.BOM_UTF8, "utf-8"), (codecs.BOM_UTF16_LE, "utf-16-le"), (codecs.BOM_UTF16_BE, "utf-16-be")],
)
def test_what_windows_writes_is_read(tmp_path, mark, encoding, newline):
    for name, text in {"compose.yaml": TEXT, ".env": "# é\nSTREET=Praça\n"}.items():
        (tmp_path / name).write_bytes(mark + text.replace("\n", newline).encode(encoding))
    assert read(tmp_path, {}).services[0].environment == {"CITY": "São Paulo", "STREET": "Praça"}


@pytest.mark.parametrize(
    ("encoding", "cause"),
    [
        ("cp1252", "line 2 has a character in another encoding"),
        ("utf-16-le", "zero bytes"),
        ("utf-32", "in UTF-32"),
        ("utf-16", "in UTF-16"),
    ],
)
def test_another_encoding_is_refused_with_the_file_the_cause_and_the_fix(tmp_path, encoding, cause):
    write_files(tmp_path, {APPS: ""})
    (tmp_path / APPS).write_text(f"---\n{TEXT}", encoding)
    refusal = f"(?s)apps.yml is not text in UTF-8: .*{cause}.*Save it as UTF-8"
    with pytest.raises(input_limits.Refused, match=refusal):
        inventory_checks.check_yaml_files([str(tmp_path)])
    if encoding != "utf-16":
        with pytest.raises(Failure, match=refusal):
            read_text(tmp_path / APPS)


@pytest.mark.parametrize(
    ("old", "new", "advice"),
    [
        ("# conf", "```yaml\n#", "Line 1 is the fence"),
        ("  web", "\tweb", "Line 3 is indented with a tab"),
        ("image: ", "image:\xa0", "Line 4 has a no-break"),
    ],
)
def test_a_slip_that_is_hard_to_see_is_named(tmp_path, old, new, advice):
    with pytest.raises(Failure, match=advice):
        read(tmp_path, {"compose.yaml": TEXT.replace(old, new)})


def test_files_that_ansible_does_not_read_are_not_checked(tmp_path):
    write_files(
        tmp_path,
        {
            "group_vars/.DS_Store": "\0",
            "group_vars/.old/all.yml": "\0",
            "group_vars/all~": "\0",
            APPS: "\ufeffa: b\r\n",
        },
    )
    inventory_checks.check_yaml_files([str(tmp_path)])
    write_files(tmp_path, {"group_vars/app": "\0"})
    with pytest.raises(input_limits.Refused, match="group_vars/app is not text"):
        inventory_checks.check_yaml_files([str(tmp_path)])


def test_lines_are_counted_across_values_and_comments():
    assert [line.number for line in dotenv.parse("\n# a\nA='1\n2'\n\nB=3 # c\r\nC\n", ".env")] == [3, 6, 7]


@pytest.mark.parametrize("others", [0, 100])
def test_a_secret_is_found_inside_a_text(others):
    secrets = SecretValues()
    for value in ["abc", "hush-1", "hush-22", *(f"other-{number}" for number in range(others))]:
        secrets.add(value)
    assert [secrets.occur_in(text) for text in ("hush-1", "a hush-22", "hush-2", "abc", "")] == [
        True,
        True,
        False,
        False,
        False,
    ]


@pytest.mark.parametrize(
    ("value", "is_secret"),
    [("x a://b://u:p@h", True), ("u:p@tcp(db)", True), ("a://b c@d", False), ("u@tcp(db):1", False)],
)
def test_a_login_in_an_address_looks_secret(value, is_secret):
    assert looks_secret("A", value) == is_secret


ENTRIES = {
    "block": "platform_apps:\n  shop:\n    env:\n      A: 1 # a\n      B: 2\n    port: 1\n  job: {image: a}\n",
    "flow": "platform_apps: {shop: {env: {A: 1, B: 2}}, job: {image: a}}\n",
    "anchor": "platform_apps:\n  shop: &shop\n    env: &env {A: 1, B: 2}\n  job: {<<: *shop, env: *env}\n",
    "alias": "platform_apps:\n  job: &job\n    env: {A: 1, B: 2}\n  shop: *job\n",
    "empty": "",
}
CHANGES = [
    (["env", "A"], None),
    (["env", "B"], None),
    (["env", "A"], "x"),
    (["env", "C"], "y"),
    (["secrets", "A"], "z"),
    ([], {"image": "b"}),
]


def entries_of(tmp_path, monkeypatch, text):
    (tmp_path / "apps.yml").write_text(text)
    monkeypatch.setattr(edits, "file_of", lambda _inventory: tmp_path / "apps.yml")
    view = types.SimpleNamespace(own_applications=dict, presets={})
    return edits.Entries(types.SimpleNamespace(project=types.SimpleNamespace(directory=tmp_path), view=lambda: view))


def apply(entries, changes):
    for keys, value in changes:
        if value is None:
            entries.unset("shop", keys)
        else:
            entries.set("shop", keys, value)
        assert entries.has("shop", *keys) == (value is not None)


@pytest.mark.parametrize("style", ENTRIES)
def test_a_batch_has_the_result_of_its_single_changes(tmp_path, monkeypatch, style):
    for changes in itertools.product(CHANGES, repeat=3):
        singly, together = (entries_of(tmp_path, monkeypatch, ENTRIES[style]) for _each in range(2))
        apply(singly, changes)
        with together.batch():
            apply(together, changes)
        assert yaml.safe_load(together.document.text) == yaml.safe_load(singly.document.text), changes
        nodes = together.document.root.walk() if together.document.root else ()
        assert all(len(node.pairs()) * 2 == len(node.children) for node in nodes if node.is_mapping), changes


@pytest.mark.parametrize("style", ENTRIES)
def test_a_batch_does_not_parse_the_file_for_each_change(tmp_path, monkeypatch, style):
    entries, parse, texts = entries_of(tmp_path, monkeypatch, ENTRIES[style]), yaml_splice.parse, []
    monkeypatch.setattr(yaml_splice, "parse", lambda text: texts.append(text) or parse(text))
    with entries.batch():
        apply(entries, [(["env" if number % 4 else "secrets", f"V{number}"], "x") for number in range(400)])
    assert len(entries.names("shop", "secrets")) == 100
    assert len(texts) < 40


def test_a_batch_cannot_write_a_file_that_would_be_refused(tmp_path, monkeypatch):
    entries = entries_of(tmp_path, monkeypatch, ENTRIES["block"])
    with pytest.raises(Failure, match="With these changes, .*apps.yml is larger than 4 MiB"), entries.batch():
        entries.set("shop", ["env", "A"], "a" * input_limits.MAX_BYTES)
