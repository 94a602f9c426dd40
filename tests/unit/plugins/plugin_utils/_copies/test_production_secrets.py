# SPDX-License-Identifier: GPL-3.0-or-later
"""Each place in an entry where a secret can stand, and the logins that a copy has to keep."""

import base64
import json
import shlex
import textwrap
import types
import urllib.parse

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from applications import BASE, DOMAIN, catalog_with

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, services, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageConfig
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import recipe
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies.inventory import Original
from ansible_collections.novacorrente.platform.programs.copies import recipe as on_host

TOKEN = "SECRET-of-production"
SHOP, DB = {"port": 80, "uses": ["db"], "routes": ["/"]}, {"ports": [3306], "stateful": True}
PROVIDERS = services.providers_of(catalog_with({"shop": SHOP, "db": DB})[0])


def member(name, keys):
    app, problems = spec.parse(name, BASE | keys)
    assert not problems
    offer, settings = PROVIDERS["db"]["offers"], {"addresses": {}}
    uses = {each: services.fields_of(name, {}, offer, settings, "", "") for each in app["uses"]}
    return compose.Member(app, ImageConfig("r/a:1", [], ["serve"], ""), "a1", "", DOMAIN, PROVIDERS, uses, "haproxy")


def copy_of(shop, db=None, vault=(TOKEN,), **site):
    values = {f"vault_{number}": value for number, value in enumerate(vault)}
    given = recipe.Site("/srv", "haproxy", "", values, {}, **site)
    return on_host.read(recipe.recipe_of(member("shop", SHOP | shop), given, "", [member("db", DB | (db or {}))]))


def everything(made):
    return repr([vars(each) for each in (made, *made.companions)])


PLACES = {
    "command": {"command": f"serve --token={TOKEN}"},
    "entrypoint": {"entrypoint": ["start", f"-p{TOKEN}"]},
    "before_deploy": {"before_deploy": ["sh", "-c", f"migrate {TOKEN} now"]},
    "mask": {"copies": {"mask": f"scrub {TOKEN}"}},
}


@pytest.mark.parametrize("keys", [*PLACES.values(), {"health": f"/up?key={TOKEN}"}, {"probe": [f"/{TOKEN}"]}])
def test_a_value_of_the_vault_is_replaced_wherever_it_stands(keys):
    made = everything(copy_of(keys))
    assert TOKEN not in made and "@@copy:vault_0@@" in made


@pytest.mark.parametrize("name", PLACES)
def test_a_command_can_be_kept(name):
    keys = PLACES[name]
    assert TOKEN in everything(copy_of({**keys, "copies": {**keys.get("copies", {}), "keep": [name]}}))


def test_a_file_of_the_controller_loses_only_the_secret(tmp_path):
    (tmp_path / "key").write_bytes(b"\xff" + TOKEN.encode())
    assert "\udcff@@copy:vault_0@@" in copy_of({"files": {"/key": {"src": str(tmp_path / "key")}}}).files.values()


@pytest.mark.parametrize(
    "encode",
    [
        urllib.parse.quote,
        urllib.parse.quote_plus,
        json.dumps,
        shlex.quote,
        str.strip,
        lambda text: textwrap.indent(text, "    "),
        *(lambda text, user=user: base64.b64encode(f"{user}{text}!".encode()).decode() for user in ("", "a", "a:")),
    ],
)
def test_a_value_that_a_filter_has_encoded_is_replaced(encode):
    value = "first/line of \"a\" 'key' é\nsecond+line&more\n"
    made = copy_of({"files": {"/a": encode(value)}}, vault=[value])
    (content,) = [text for path, text in made.files.items() if "mounted" in path]
    assert len(content.replace("@@copy:vault_0@@", "")) <= 8


def test_a_value_that_the_vault_has_in_base64_is_replaced():
    assert TOKEN not in everything(copy_of({"env": {"A": TOKEN}}, vault=[base64.b64encode(TOKEN.encode()).decode()]))


def test_a_weak_password_does_not_damage_a_command_without_a_template():
    command = "mysqld --default-authentication-plugin=mysql_native_password"
    apps = {"db": {"command": command, "extends": "base"}, "base": {"entrypoint": ["{{ a }}"]}}
    inventory = Inventory({"platform_apps": apps, "inventory_hostname": "a1"}, Templar(DataLoader()))
    original = types.SimpleNamespace(name="db", applications=types.SimpleNamespace(inventory=inventory))
    literal = Original.literal_commands(original)
    assert literal == {"command", "before_deploy", "mask"}
    made = copy_of({}, {"command": command}, ["password"], literal={"db": literal})
    assert made.companions[0].service["command"] == command.split()


def test_a_weak_password_does_not_damage_a_path_or_a_file_of_the_controller(tmp_path):
    (tmp_path / "conf").write_text("root /srv/wordpress;")
    made = copy_of({"health": "/wordpress/", "files": {"/conf": {"src": str(tmp_path / "conf")}}}, vault=["wordpress"])
    assert made.health == "/wordpress/" and "root /srv/wordpress;" in made.files.values()


@pytest.mark.parametrize("in_vault", [True, False])
@pytest.mark.parametrize(
    ("login", "other"),
    [
        ("1", "smtp://shop:SECRET@email-smtp.us-east-1.amazonaws.com"),
        ("1", "redis://:SECRET@db/1"),
        ("yes", "SECRET yes"),
        ("example", "smtp://shop:SECRET@mail.example.org"),
        ("wordpress", "https://wordpress.org/?key=SECRET"),
        ("long-password", "smtp://shop:long-password@mail.example/?key=SECRET"),
    ],
)
def test_a_login_does_not_keep_another_secret(login, other, in_vault):
    shop = {"secrets": {"PASSWORD": login, "OTHER": other}}
    made = copy_of(shop, {"secrets": {"PASSWORD": login}}, [login, other] if in_vault else [])
    assert "SECRET" not in everything(made)
    assert {each.files["secrets/shared/env/PASSWORD"] for each in (made, *made.companions)} == {login}


@pytest.mark.parametrize("key", ["secrets", "env"])
@pytest.mark.parametrize(
    ("login", "text"),
    [
        ("a/b c", "mysql://shop:a%2Fb%20c@db:3306/shop"),
        ("wiki", "shop:wiki@tcp(db:3306)/shop"),
        ("wiki", "jdbc:mysql://db/shop?user=shop&password=wiki"),
        ("long-password", "Server=db;User Id=shop;Pwd=long-password;"),
        ("long-password", "amqp://shop:long-password@db.internal"),
    ],
)
def test_a_connection_string_of_the_service_stays(key, login, text):
    made = copy_of({key: {"URL": text}}, {"secrets": {"PASSWORD": login, "ROOT": TOKEN}}, [login, text, TOKEN])
    assert text in everything(made) and TOKEN not in everything(made) and not made.notes
    assert made.companions[0].files["secrets/shared/env/PASSWORD"] == login


def test_settings_that_have_a_login_keep_it_only_if_the_entry_composes_them():
    text, db = f"DB_PASSWORD=long-password\nPAYMENTS={TOKEN}\n", {"secrets": {"PASSWORD": "long-password"}}
    composed = copy_of({"secret_files": {"env": text}}, db, ["long-password", TOKEN])
    assert composed.files["secrets/shared/files/env"] == text.replace(TOKEN, "@@copy:vault_1@@")
    whole = copy_of({"secret_files": {"env": text}}, db, ["long-password", text])
    assert TOKEN not in everything(whole) and "random env, because it has more than the login of db" in whole.notes[0]


def test_a_login_can_stand_in_the_commands_of_both():
    made = copy_of({"before_deploy": f"migrate -p{TOKEN}"}, {"command": f"server --requirepass {TOKEN}"})
    assert made.before_deploy[-1] == f"-p{TOKEN}" and made.companions[0].service["command"][-1] == TOKEN


def test_the_mask_of_a_service_keeps_the_login_that_it_needs():
    made = copy_of({}, {"secrets": {"ROOT": TOKEN}, "copies": {"mask": f"mariadb -p{TOKEN}"}})
    assert made.companions[0].mask[-1] == f"-p{TOKEN}"


@pytest.mark.parametrize("keep", [[], ["KEY"]])
def test_a_check_has_the_token_that_the_copy_has(keep):
    made = copy_of({"env": {"KEY": TOKEN}, "health": f"/{TOKEN}", "probe": [f"/{TOKEN}"], "copies": {"keep": keep}})
    token = on_host.with_secrets(made.service["environment"]["KEY"], "seed")
    checked = on_host.with_requests(made, "seed")
    assert {checked.health, *(request["path"] for request in checked.requests)} == {f"/{token}"}


def running(command=("serve",), since=0, **environment):
    return on_host.Running("r/a:0", list(command), "", environment, [], since)


def test_the_running_release_brings_no_secret_that_the_entry_still_has():
    made = copy_of({"command": f"serve {TOKEN}", "secrets": {"MOVED": TOKEN}})
    old = on_host.as_running(made, running(["serve", TOKEN], MOVED=TOKEN))
    assert TOKEN not in everything(old) and old.image == "r/a:0"


def test_a_recipe_from_before_the_running_release_takes_only_its_image():
    old = on_host.as_running(copy_of({"env": {"A": "a"}}), running(["serve", TOKEN], since=20, NEW=TOKEN), written=10)
    assert TOKEN not in everything(old) and (old.image, old.service["environment"]["A"]) == ("r/a:0", "a")


def test_a_restored_service_has_its_own_secrets():
    db = member("db", DB | {"secrets": {"PASSWORD": TOKEN}, "command": f"serve {TOKEN}"})
    made = recipe.recipe_of(recipe.with_own_secrets(db), recipe.Site("/srv", "haproxy", "", {"vault_a": TOKEN}, {}))
    assert made["files"]["secrets/shared/env/PASSWORD"] == made["service"]["command"][-1] == TOKEN
