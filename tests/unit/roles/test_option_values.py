# SPDX-License-Identifier: GPL-3.0-or-later
"""Every option of the argument specs: a number or a boolean means the same as text, and a text stays text in every generated file."""

from __future__ import annotations

import random
import re

import pytest
import yaml
from templates import REPOSITORY, evaluate, inventory

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.formats import FORMATS, format_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.options import KEYS, SCALARS, role_options

ROLES = REPOSITORY / "roles"
OPTIONS = {name: option for role in sorted(ROLES.iterdir()) if role.name != "lab" for name, option in role_options(str(role)).items()}
TYPED = {name: option for name, option in OPTIONS.items() if option.spec.get("type") in SCALARS}
# The trees of the role app are generated from data, see the tests of plugin_utils/_apps.
TEMPLATES = sorted(path for path in ROLES.glob("*/templates/*/**/*.j2") if path.relative_to(ROLES).parts[0] not in ("app", "lab"))
# What a run provides.
RUN = {
    "ansible_facts": {"virtualization_tech_guest": [], "env": {}, "distribution": "Debian"},
    "platform_leaf_certificate": "leaf",
    "platform_leaf_key": "key",
    "__host_ssh_kex": "kex",
    "__host_upgrade_origins": [],
    # The example inventory has no PostgreSQL.
    "postgresql_image": "postgresql",
    "__postgresql_addresses": {"node1": "192.0.2.1"},
    "__backup_member": "node3",
    "__backup_member_address": "192.0.2.1",
    "__docker_packages": [],
    "__backup_member_root": "/srv",
    **{name: "a-secret" for name, option in OPTIONS.items() if option.spec.get("no_log") and option.kind == "str" and "certificate" not in name},
}
FRAGMENTS = [*"\\\"'$%#:;{}[]&*!|>@`,=?-/. ", "\\n", "${A}", ": ", " #", "{{ 1 }}", "ç", "日", "\n", "\t", "no", "1e3", "007", "null", "a", "b"]


def uses(path, names):
    return [name for name in set(re.findall(r"\w+", path.read_text())) if name in names]


def name_of(path):
    return str(path.relative_to(ROLES))


def render(path, values):
    role = path.relative_to(ROLES).parts[0]
    hostvars = {host: {**given, "neo4j_password": "a-secret"} for host, given in inventory()[1].items()}
    return str(evaluate(role, path.read_text(), **{**RUN, "role_path": str(ROLES / role), "hostvars": hostvars, **values}))


def test_formats_name_options_that_exist():
    for role in ROLES.iterdir():
        options = role_options(str(role))
        for path, given in ((next(iter(options.values())).formats or {}) if options else {}).items():
            name, _dot, part = path.partition(".")
            parts = options[name].spec.get("options")
            assert format_of(given).accepted and (not part or part == KEYS or parts is None or part in parts), path


def test_the_defaults_are_accepted_and_stay_as_they_are():
    """A changed byte would restart members."""
    literal = {name: option for name, option in OPTIONS.items() if "default" in option.spec and option.format}
    defaults = {name: value for file in ROLES.glob("*/defaults/main.yml") for name, value in yaml.safe_load(file.read_text()).items()}
    for name in (name for name in literal if "{{" not in str(defaults[name])):
        assert (list(literal[name].refused(defaults[name])), repr(literal[name].converted(defaults[name]))) == ([], repr(defaults[name])), name


@pytest.mark.parametrize("name", TYPED)
def test_text_is_converted_to_the_type_of_its_option(name):
    cases = {"bool": {"false": False, "No": False, "true": True, "1": True}, "int": {"1": 1, "128": 128, 2.0: 2}, "float": {"1": 1, "0.5": 0.5}}
    for text, value in cases[TYPED[name].kind].items():
        assert repr(TYPED[name].converted(text)) == repr(value)


@pytest.mark.parametrize("path", [path for path in TEMPLATES if uses(path, TYPED)], ids=name_of)
def test_a_template_is_the_same_with_numbers_and_booleans_as_text(path):
    values = {name: False if TYPED[name].kind == "bool" else 12 for name in uses(path, TYPED)}
    assert render(path, {name: str(value).lower() for name, value in values.items()}) == render(path, values)


def test_tasks_convert_an_option_before_they_compute_with_it():
    """Nothing can replace a variable from the command line for a task. Modules convert what is passed on whole."""
    files = [*ROLES.glob("*/tasks/*.yml"), *ROLES.glob("*/vars/*.yml"), *ROLES.glob("*/defaults/*.yml"), *(REPOSITORY / "playbooks").rglob("*.yml")]
    use = re.compile(rf"(?<![\w'])({'|'.join(TYPED)})\b(?!( \| default\([^)]*\))? \| (int|float|bool|string)| is (not )?defined)")
    unconverted = []
    for path in files:
        text = re.sub(r"^\s*#.*", "", path.read_text(), flags=re.MULTILINE)
        text = re.sub(r"-e \w+=", "", text)
        text = re.sub(r"msg: .*", "", text)
        for expression in (each[0] for each in re.finditer(r"(?s)\{\{.*?\}\}|\{%.*?%\}|^ *(?:when|that):[^\n]*(?:\n +- [^\n]*)*", text, re.MULTILINE)):
            whole = re.fullmatch(r"\{\{ \w+( \| default\([^)]*\))? \}\}", expression)
            unconverted += [(path.name, found[1]) for found in use.finditer(expression) if not whole]
    assert unconverted == []


def is_free_text(option):
    own = option.formats.get(option.path) if option.formats else None
    return option.kind in ("str", "path") and not option.spec.get("choices") and own in (None, "word", "name", "path", "mount", "no_quotes", "calendar")


# Validation has rules of its own for these.
OWN_RULES = ("platform_domain", "platform_vip", "platform_time_zone", "platform_zone", "platform_operations_networks")
TEXTS = {name: option for name, option in OPTIONS.items() if is_free_text(option) and option.formats is not None and name not in OWN_RULES}


def accepted_text(option, generator):
    while True:
        text = "/" * (option.kind == "path") + "".join(generator.choices(FRAGMENTS, k=generator.randint(1, 5)))
        if text.strip() and not any(option.refused(text)):
            return text


def replaced(parsed, texts):
    if isinstance(parsed, dict):
        return {replaced(key, texts): replaced(value, texts) for key, value in parsed.items()}
    if isinstance(parsed, list):
        return [replaced(value, texts) for value in parsed]
    return re.sub("|".join(texts), lambda match: texts[match[0]], parsed) if isinstance(parsed, str) else parsed


@pytest.mark.parametrize("path", [path for path in TEMPLATES if uses(path, TEXTS) and "htpasswd_entry" not in path.read_text()], ids=name_of)
def test_an_accepted_text_stays_text(path):
    """YAML and JSON must read as they do with harmless words, and other files must keep their lines."""
    names = sorted(uses(path, TEXTS))
    words = {name: f"{'/' * (TEXTS[name].kind == 'path')}word{number}x" for number, name in enumerate(names)}

    def rendered(values):
        return render(path, {name: [value] if TEXTS[name].spec.get("type") == "list" else value for name, value in values.items()})

    harmless, generator = rendered(words), random.Random(name_of(path))
    structured = path.name.endswith((".yml.j2", ".json.j2", "mongod.conf.j2"))
    parsed = yaml.safe_load(harmless) if structured else None
    for _example in range(8 if structured else 2):
        texts = {name: accepted_text(TEXTS[name], generator) for name in names}
        if structured:
            expands = path.name == "compose.yml.j2" or "grafana" in path.parts
            meant = {words[name]: text.replace("$", "$$") if expands else text for name, text in texts.items()}
            assert yaml.safe_load(rendered(texts)) == replaced(parsed, meant), texts
        else:
            lines = [[line.endswith("\\") and path.parent.name != "secrets" for line in text.splitlines()] for text in (rendered(texts), harmless)]
            assert len(lines[0]) == len(lines[1]) and ("systemd" not in path.parts or lines[0] == lines[1]), texts


@pytest.mark.parametrize(
    ("name", "accepted", "refused"),
    [
        ("cron", ["0 2 * * *", "*/5 22-2 * jan,JUL mon-fri", "0 0 L * *", "0 0 * * 5#2"], ["@daily", "0 2 * *", "0 0 2 * * *", "61 * * * *", "x * * * *"]),
        ("network", ["192.0.2.1", "10.0.0.0/8", "::/0"], ["vpn.example.org", "10.0.0.0/255.0.0.0", "fe80::1%eth0", "10.0.0.0/8 }", ""]),
        ("proxy", ["cloudflare", "2001:db8::/32"], ["cloudfare", "proxy.example.org"]),
        ("network4", ["10.0.0.0/8"], ["::/0"]),
        ("interface", ["", "eth0.10", "br-*"], ['a" accept', "a" * 17]),
        ("path", ["/srv/my-platform"], ["srv", "/srv/my platform", "/srv/%h", "/a;b", "/a\n"]),
        ("registry", ["", "ghcr.io", "192.0.2.1:5000"], ["https://ghcr.io", "a b"]),
        ("header", ['geolocation=(self "https://a")', "script-src 'nonce-$request_id'"], ["a\\", "costs $5", "a\nb"]),
        ("compose_size", ["2Gi", "512 MB", 1073741824], [2048, "2 gigs", "-1g", True]),
        ("systemd_size", ["infinity", "50%", "512m"], ["0", "101%"]),
    ],
)
def test_formats(name, accepted, refused):
    assert [value for value in [*accepted, *refused] if FORMATS[name].accepts(value)] == accepted


@pytest.mark.parametrize(
    ("name", "given", "written"),
    [
        *(("compose_size", given, written) for given, written in [("1024m", "1024m"), ("1GB", "1GB"), ("2Gi", "2g"), ("1.5 GiB", "1536m"), ("1t", "1024g")]),
        *(("systemd_size", given, written) for given, written in [("1G", "1G"), ("512m", "512M"), ("1GB", "1G"), ("50%", "50%")]),
        *(("redis_size", given, written) for given, written in [("256mb", "256mb"), ("256m", "256mb"), ("1Gi", "1gb")]),
        ("prometheus_size", "2g", "2GB"),
        ("neo4j_size", "16MiB", "16m"),
        ("header", 'a "b" \\"c\\"', 'a \\"b\\" \\"c\\"'),
    ],
)
def test_conversions(name, given, written):
    assert FORMATS[name].convert(given) == written
