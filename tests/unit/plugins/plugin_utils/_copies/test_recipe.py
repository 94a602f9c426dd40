# SPDX-License-Identifier: GPL-3.0-or-later
"""What a copy gets of an application, and which releases are tested."""

import json

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, services, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageConfig
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import previews, recipe
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import release_tests
from ansible_collections.novacorrente.platform.programs.copies import recipe as on_host

PROVIDERS = services.providers_of(unplaced(own_sources()))
SITE = recipe.Site("/srv", "haproxy", "", {"vault_token": "SECRET.token+", "vault_short": "shop"}, {})
ENTRY = {
    "image": "r/shop:2",
    "hosts": "app",
    "port": 80,
    "command": "serve",
    "uses": {"mongodb": {}, "redis": {"url": "rediss://u:SECRET-managed@cache.example"}},
    "env": {"DB": "${mongodb.url}", "CACHE": "${redis.url}", "HOOK": "https://a/SECRET.token+", "NAME": "shop"},
    "secrets": {"KEY": "SECRET-key", "DSN": "${mongodb.url}&x=SECRET.token+"},
    "secret_files": {"key.pem": "SECRET-file"},
    "files": {"/etc/shop.ini": "token = SECRET.token+"},
    "capabilities": ["NET_ADMIN", "CHOWN"],
}


def recipe_of(seed="seed", login="", preview="", **keys):
    app, problems = spec.parse("shop", ENTRY | keys)
    assert not problems
    settings = {"set_name": "platform", "addresses": {"data1": "192.0.2.1"}}
    uses = {"mongodb": services.fields_of("shop", {}, PROVIDERS["mongodb"]["offers"], settings, seed, login)}
    member = compose.Member(app, ImageConfig("r/shop:2", (), (), ""), "app1", "192.0.2.2", "shop.example", PROVIDERS, uses, "haproxy")
    return on_host.read(json.loads(json.dumps(recipe.recipe_of(member, SITE, preview))))


def test_a_copy_has_no_secret_or_address_of_production():
    made = recipe_of()
    assert "SECRET" not in str(vars(made)) and "192.0.2." not in str(vars(made))
    assert made.fingerprint == recipe_of("rotated", "_b").fingerprint
    assert made.service["cap_add"] == ["CHOWN"] and made.service["environment"]["NAME"] == "shop"
    url = on_host.with_secrets(made.files["secrets/shared/env/DB"], "one")
    assert url.startswith(f"mongodb://app_shop:{on_host.secret_of('one', 'password')}@mongodb:27017/shop?")
    assert made.notes == ["The copy has no redis, and cannot reach that of production."]


def test_listed_secrets_are_given():
    made = recipe_of(copies={"keep": ["KEY", "HOOK"], "secrets": {"key.pem": "sandbox"}, "env": {"DSN": "none"}})
    assert (made.files["secrets/shared/env/KEY"], made.files["secrets/shared/files/key.pem"]) == ("SECRET-key", "sandbox")
    assert made.service["environment"]["HOOK"] == ENTRY["env"]["HOOK"] and "secrets/shared/env/DSN" not in made.files


@pytest.mark.parametrize(
    ("preview", "mask", "is_open"),
    [("", "scrub", False), ("a.preview.example", False, False), ("a.preview.example", "scrub", True)],
    ids=["a release test or drill", "an unmasked preview", "a masked preview"],
)
def test_unmasked_data_have_no_way_out_but_their_own_key(preview, mask, is_open):
    copies = {"mask": mask, "outgoing": ["mail.example:25"]}
    made = recipe_of(preview=preview, copies=copies)
    assert made.outgoing == ({"mail.example": [25]} if is_open else {})
    assert any("outgoing_unmasked" in note for note in made.notes) != is_open
    made = recipe_of(preview=preview, copies={**copies, "outgoing_unmasked": ["login.example:443"]})
    assert made.outgoing["login.example"] == [443]


def test_the_running_release_keeps_its_variables_except_those_that_a_copy_replaces():
    environment = {"HOOK": "https://a/SECRET.token+", "MODE": "live", "PRICE": "$5"}
    running = on_host.Running("r/shop:1", ["old", "$A"], "7", environment, ["REMOVED"], 0)
    old = on_host.as_running(recipe_of(copies={"env": {"MODE": "test"}}), running)
    assert old.service["environment"] == {"HOOK": "https://a/@@copy:vault_token@@", "MODE": "test", "PRICE": "$$5"}
    assert (old.image, old.service["command"]) == ("r/shop:1", ["old", "$$A"]) and "secrets/shared/env/REMOVED" in old.files


@pytest.mark.parametrize(
    ("keys", "named"),
    [
        ({"copies": {"keep": ["KYE"]}}, "copies.keep"),
        ({"copies": {"secrets": {"NAME": "SECRET"}}}, "copies.secrets"),
        ({"copies": {"outgoing": ["mail.example"]}}, "copies.outgoing[0]"),
        ({"copies": {"outgoing": ["192.0.2.1:25"]}}, "copies.outgoing[0]"),
        ({"copies": {"outgoing": ["a\nb:25"]}}, "copies.outgoing[0]"),
        ({"copies": {"mask": ""}}, "copies.mask"),
        ({"copies": {"mask": True}}, "copies.mask"),
        ({"copies": {"mask": "true"}}, "copies.mask"),
        ({"test_release": "always"}, "test_release"),
        ({"probe": [{"path": "/", "json": "a =="}]}, "probe[0].json"),
        ({"probe": [{"path": "/", "contains": None}]}, "probe[0].contains"),
        ({"test_release": {"max_lock": 1}}, "test_release.max_lock"),
    ],
)
def test_wrong_keys(keys, named):
    (problem,) = spec.parse("shop", ENTRY | keys)[1]
    assert problem.key == named and "SECRET" not in str(problem)


@pytest.mark.parametrize(
    ("key", "value"),
    [("domain", "*.a.example"), ("domain", ""), ("limit", 0), ("hours", 1000), ("logins", {}), ("logins", {"a": "SECRET"}), ("logins", {"a:b": "SECRET" * 3})],
)
def test_wrong_settings_of_previews(key, value):
    given = {"domain": "a.example", "limit": 3, "hours": 72, "logins": {"team": "SECRET" * 3}, key: value}
    with pytest.raises(Problem, match=f"platform_preview_{key}") as refused:
        previews.settings_of({f"platform_preview_{name}": each for name, each in given.items()})
    assert "SECRET" not in str(refused.value)


def test_a_preview_needs_a_decision_about_masking():
    apps = {"shop": spec.parse("shop", ENTRY | {"copies": {"mask": False}})[0], "blog": spec.parse("blog", ENTRY)[0]}
    assert previews.chosen(apps, "", "shop.example") == ["shop"]
    with pytest.raises(Problem, match=r"blog\.copies\.mask"):
        previews.chosen(apps, "blog", "shop.example")


@pytest.mark.parametrize(
    ("required", "state", "release", "due"),
    [(True, "changed", "b", True), (False, "changed", "b", False), (True, "changed", "a", False), (True, "new", "b", False), (True, "drifted", "b", True)],
)
def test_which_releases_are_tested(required, state, release, due):
    members = {"app1": {"state": state, "current": "a", "release": release}, "app2": None, "app3": {"state": "outside"}}
    assert bool(release_tests.due({"shop": {"update": {"tested": required}}}, {"shop": members})) == due


@pytest.mark.parametrize("answer", [{"failed": True, "msg": "No room."}, {"summary": "", "findings": {"CODE": "why"}}])
def test_only_a_real_rollout_is_refused(answer):
    assert release_tests.tested("shop", answer, dry=False)["refusal"]
    assert not release_tests.tested("shop", answer, dry=True)["refusal"] and not release_tests.recalled(answer)["refusal"]
