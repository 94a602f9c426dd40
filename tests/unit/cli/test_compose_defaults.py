# SPDX-License-Identifier: GPL-3.0-or-later
"""An import keeps what Compose did: its ways in, its single containers, and its databases."""

import datetime
import json
import random
import re

import jinja2
import pytest
from applications import catalog_with
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import sharing, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.cautions import cautions
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.services import providers_of
from corrente.compose import accounting, reader, report, stores, translation
from corrente.compose.model import Choices, Target
from corrente.yaml_splice import value_at

DOMAIN = "{{ platform_domain }}"
PROVIDERS = providers_of(catalog_with({})[0])
PROJECTS = sorted(REPOSITORY.glob("tests/[se]*/**/compose*/*/compose.yaml"))
NOTHING = "has found nothing"
FILES = {
    "Dockerfile": "FROM python\nCOPY . .",
    "nginx.conf": "server { listen 80; server_name shop.org www.shop.org example.com api.localhost; proxy_pass http://web:81; }",
}


def imported(folder, services, files=(), hosts=1, domain="shop.org", users=(), **choices):
    text = "services:\n" + "".join(f"  {line}\n" for line in services)
    write_files(folder, {**FILES, **dict(files), "compose.yaml": text})
    target = Target(folder, "app", stores.KINDS, ["app"], domain=domain, host_count=hosts, users=dict(users))
    return translation.translate(reader.read(folder / "compose.yaml", None, {}), target, Choices(**choices))


def check(stack, wanted, shown=""):
    entries = {service.app: service.entry for service in stack.apps}
    assert {keys: value_at(entries, keys.split(".")) for keys in wanted} == wanted
    assert shown in report.for_terminal(stack)


def labelled(*labels, name="web"):
    labels = [f"traefik.http.{label}" for label in (*labels, f"services.{name}.loadbalancer.server.port=81")]
    return f"{name}: {{image: x, labels: {json.dumps(labels)}}}"


def route(path="/", host=DOMAIN, **keys):
    return {"host": host, "path": path, **keys}


RULE, AUTH = "routers.a.rule=Host(`shop.org`)", "middlewares.auth.basicauth.users=ann"
TWIN = "routers.b.rule=Host(`shop.org`)", "routers.b.entrypoints=websecure"
LABELS = {
    "brackets": (
        ["routers.a.rule=Host(`shop.org`) && (PathPrefix(`/api`) || Path(`/up`))"],
        [route("/api"), route("/up", exact=True)],
        NOTHING,
    ),
    "two hosts": (["routers.a.rule=Host(`shop.org`, `b.org`)"], [route(), route(host="b.org")], "routes: b.org."),
    "no host": (["routers.a.rule=PathPrefix(`/api`)"], [route("/api")], NOTHING),
    "a variable without a value": (["routers.a.rule=Host(`api.${D:-}`)"], [route(host=f"api.{DOMAIN}")], "api.shop"),
    "a pattern": (["routers.a.rule=HostRegexp(`.+`)"], None, "1. web: Traefik's rule HostRegexp(`.+`) cannot"),
    "an exception": ([f"{RULE} && !Path(`/metrics`)"], None, "cannot be translated"),
    "a stripped prefix": (
        ["routers.a.rule=PathPrefix(`/a`)", "routers.a.middlewares=s@docker", "middlewares.s.stripPrefix.prefixes=/a"],
        [route("/a", strip=True)],
        NOTHING,
    ),
    "another path": ([RULE, "routers.a.middlewares=p", "middlewares.p.addprefix.prefix=/a"], [route()], "p is left out"),
    "a login": ([RULE, "routers.a.middlewares=auth", AUTH], None, "1. web: A route is left out"),
    "one in a chain": (
        [RULE, "routers.a.middlewares=all", "middlewares.all.chain.middlewares=all,auth", AUTH],
        None,
        "the middleware auth can be a login",
    ),
    "one from a file": ([RULE, "routers.a.middlewares=x@file"], None, f'Add `{{"host": "{DOMAIN}"'),
    "one only for plain HTTP": ([RULE, "routers.a.middlewares=x", *TWIN], [route()], NOTHING),
    "one only for HTTPS": ([RULE, *TWIN, "routers.b.middlewares=x"], None, "x can be a login"),
    "one for a path": (
        [RULE, "routers.b.rule=Host(`shop.org`) && PathPrefix(`/admin`)", "routers.b.middlewares=auth", AUTH],
        None,
        '"path": "/admin"',
    ),
    "one for another host": (
        [RULE, "routers.b.rule=Host(`admin.shop.org`)", "routers.b.middlewares=auth", AUTH],
        [route()],
        "admin.shop.org",
    ),
}


@pytest.mark.parametrize(("labels", "routes", "shown"), LABELS.values(), ids=LABELS)
def test_labels_become_routes(tmp_path, labels, routes, shown):
    check(imported(tmp_path, [labelled(*labels)]), {"web.routes": routes}, shown)


def generated_rule(chance, depth):
    """A rule, and a function that says whether it takes a host and a path."""
    if not depth:
        host, path = chance.choice(["a.org", "b.org"]), chance.choice(["/a", "/b", "/c"])
        return f"Host(`{host}`) && PathPrefix(`{path}`)", lambda *asked: asked == (host, path)
    (one, first), (other, second) = (generated_rule(chance, chance.randrange(depth)) for _side in range(2))
    return f"({one}) || {other}", lambda *asked: first(*asked) or second(*asked)


@pytest.mark.parametrize("seed", range(10))
def test_the_routes_take_what_a_generated_rule_takes(tmp_path, seed):
    rule, takes = generated_rule(random.Random(seed), 3)  # noqa: S311
    routes = imported(tmp_path, [labelled(f"routers.a.rule={rule}")]).apps[0].entry["routes"]
    wanted = [(host, path) for host in ("a.org", "b.org") for path in ("/a", "/b", "/c") if takes(host, path)]
    assert sorted((each["host"], each["path"]) for each in routes) == wanted


WEB, PUBLIC = "web: {build: .}", "web: {build: ., ports: ['80:81']}"
NGINX = "front: {image: nginx, ports: ['80:80'], volumes: ['./nginx.conf:/etc/nginx/conf.d/a.conf:ro']}"
# The services, values of the entries, and a part of what is shown.
CASES = {
    "a middleware of the proxy": (
        [
            labelled(RULE, "routers.a.middlewares=zip"),
            "proxy: {image: traefik, ports: ['80:80', '8080:8080'], labels: [traefik.http.middlewares.zip.compress=1]}",
        ],
        {"web.routes": [route()]},
        "1. proxy: Nothing leads to its port 8080.",
    ),
    "a Traefik without labels": ([WEB, "proxy: {image: traefik, ports: ['80:80']}"], {}, "leads to its port 80."),
    "the sites of nginx": (
        [WEB, NGINX],
        {"front.routes": ["/", route(host="www.shop.org")], "web.strategy": None},
        "1. front: Its site api.localhost needs a public name",
    ),
    "a proxy outside the file": ([PUBLIC, "api: {build: ., expose: [81]}"], {}, "1. api: It has a port, and nothing in"),
    "a published database": (["db: {image: mysql, ports: ['3306:3306']}"], {}, "1. db: Nothing leads to its port 3306"),
    "an idle port of HTTPS": ([WEB, NGINX.replace("'80:80'", "'80:80', '443:443'")], {}, "  2. Point these names"),
    "keys without an effect here": (
        ["job: {image: x, security_opt: ['no-new-privileges:true'], deploy: {resources: {reservations: {cpus: 1}}}}"],
        {},
        NOTHING,
    ),
    "a worker": ([PUBLIC, "job: {build: .}"], {"job.singleton": True, "web.strategy": None}, NOTHING),
    "several workers": (["job: {build: ., scale: 2}"], {"job.singleton": None}, NOTHING),
    "a private server": (
        ["web: {build: ., ports: ['80:81'], environment: [A=http://rooms:81]}", "rooms: {build: .}"],
        {"rooms.strategy": "stop_first"},
        "rooms, with at most 512 MiB. It stops for each release.",
    ),
    "a volume of a site": (["web: {build: ., ports: ['80:81'], volumes: ['db:/db']}"], {"web.stateful": True}, ""),
    "a volume that another reads": (
        ["web: {build: ., ports: ['80:81'], volumes: ['up:/up']}", "job: {build: ., volumes: ['up:/up:ro']}"],
        {"web.strategy": "stop_first", "web.stateful": None},
        "",
    ),
    "a frontend that only waits": (
        ["web: {build: ., ports: ['80:81'], depends_on: [api]}", "api: {build: ., ports: ['82:82']}"],
        {"web.uses": None, "api.uses": None, "web.order": 1},
        "",
    ),
    "the name of an image": (
        ["web: {build: ., ports: ['80:81'], environment: [IMAGE_OF_API=api]}", "api: {build: ., ports: ['82:82']}"],
        {"web.uses": None},
        "",
    ),
    "a health command without a timeout": (
        ["job: {build: ., healthcheck: {test: check}}"],
        {"job.health_command_seconds": 30},
        NOTHING,
    ),
    "one with a long timeout": (
        ["job: {build: ., healthcheck: {test: check, timeout: 5m}}"],
        {"job.health_command_seconds": 120},
        "had 300 s",
    ),
}


@pytest.mark.parametrize(("services", "wanted", "shown"), CASES.values(), ids=CASES)
def test_cases(tmp_path, services, wanted, shown):
    check(imported(tmp_path, services), wanted, shown)


def test_the_paths_of_a_caddy_become_routes(tmp_path):
    caddyfile = """shop.org {
        handle_path /api/* { reverse_proxy api:82 }
        reverse_proxy /up api:82
        handle {
            reverse_proxy web:81
        }
    }"""
    caddy = "front: {image: caddy, ports: ['80:80'], volumes: ['./Caddyfile:/etc/caddy/Caddyfile']}"
    stack = imported(tmp_path, [WEB, "api: {build: .}", caddy], {"Caddyfile": caddyfile})
    wanted = {"front": None, "web.routes": [route()], "api.routes": [route("/api/", strip=True), route("/up", exact=True)]}
    check(stack, wanted, NOTHING)


@pytest.mark.parametrize(("more", "is_changed"), [("", True), ("RUN sed -i s/a/b/ /etc/nginx/a.conf", False)])
def test_a_built_nginx_passes_the_edges_scheme_on(tmp_path, more, is_changed):
    files = {"Dockerfile": f"FROM nginx\nCOPY a.conf /etc/nginx/\n{more}", "a.conf": "set X-Forwarded-Proto $scheme;\n"}
    stack = imported(tmp_path, [PUBLIC], files)
    check(stack, {}, NOTHING if is_changed else "a.conf has `X-Forwarded-Proto $scheme`")
    template = jinja2.Template(stack.apps[0].entry.get("files", {}).get("/etc/nginx/a.conf", ""))
    text = template.render(inventory_dir=".", lookup=lambda _plugin, path, rstrip: files[path.rpartition("/")[2]])
    assert text == "set X-Forwarded-Proto $http_x_forwarded_proto;\n" * is_changed


def test_a_site_below_a_private_domain_of_the_project_is_a_route(tmp_path):
    stack = imported(tmp_path, [NGINX], {"nginx.conf": "server_name shop.lan www.shop.lan;"}, domain="shop.lan")
    check(stack, {"front.routes": ["/", route(host="www.shop.lan")]}, "1. Point these names")


def test_a_skipped_proxy_leaves_its_visitors_without_a_way_in(tmp_path):
    check(imported(tmp_path, [WEB, NGINX], skip=["front"]), {}, "front: Nothing leads to its port 80.")


def test_several_hosts_do_not_multiply_a_server_in_silence(tmp_path):
    stack = imported(tmp_path, CASES["a private server"][0], hosts=3)
    check(stack, {"rooms.hosts": "one_host", "web.hosts": "app"}, NOTHING)


def test_a_shared_volume_stays_one_directory_and_an_anonymous_one_stays_apart(tmp_path):
    both = "image: x, volumes: ['media:/media', /cache]"
    stack = imported(tmp_path, [f"web: {{{both}, ports: ['80:81']}}", f"tasks: {{{both}, command: work}}"], hosts=3)
    wanted = {"web.hosts": "one_host", "tasks.hosts": "one_host", "tasks.volumes.media.from": "web"}
    check(stack, wanted)
    apps = {each.app: spec.parse(each.app, each.entry, set(spec.KEYS) - {"routes"})[0] for each in stack.apps}
    assert [each["from"] for each in apps["tasks"]["volumes"].values()] == ["web", "tasks"]
    assert list(sharing.volume_problems(apps, dict.fromkeys([*apps, "volume_backup"], ["a1"]))) == []


@pytest.mark.parametrize(
    ("kind", "variables", "option"),
    [
        ("redis", "URL: 'redis://{}'", "channels"),
        ("neo4j", "NEO4J_URI: 'bolt://{}', NEO4J_USER: neo4j, NEO4J_PASSWORD: hush-graph", "graph"),
    ],
)
def test_the_clients_of_two_servers_do_not_meet_in_the_platforms(tmp_path, kind, variables, option):
    services = []
    for name in ("one", "two"):
        services += [f"{name}: {{image: {name}, environment: {{{variables.format(name + 'db')}}}}}"]
        services += [f"{name}db: {{image: {kind}}}"]
    stack = imported(tmp_path, services)
    assert [list(each.entry.get("uses", ())) for each in stack.apps] == [[kind], ["twodb"], []]
    assert option not in stack.apps[0].entry["uses"][kind]
    both = {f"{name}.uses.{kind}.{option}": "shared" for name in ("one", "two")}
    check(imported(tmp_path, services, to_platform=["twodb"]), both)
    check(imported(tmp_path, services[:2], users={kind: ["blog"]}), {"one.uses": {"onedb": {}}}, "with blog")
    # The entry that the import replaces is no stranger.
    assert list(imported(tmp_path, services[:2], users={kind: ["one"]}).apps[0].entry["uses"]) == [kind]


def test_what_compose_ran_on_purpose_is_written_as_meant(tmp_path):
    fill = "fill: {image: x, command: [envsubst, '--only=$$NAME'], environment: {NAME: a}}"
    stack = imported(tmp_path, [fill, "beat: {image: y, command: celery beat, deploy: {replicas: 2}}"])
    check(stack, {"fill.command": "envsubst '--only=$NAME'", "beat.singleton": False})


def test_builds_with_one_context_call_only_what_their_own_files_name(tmp_path):
    services = [f"{name}: {{build: {{dockerfile: {name}/Dockerfile}}, expose: [81]}}" for name in ("one", "two", "six")]
    files = {f"{name}/Dockerfile": f"FROM python\nCOPY {name} /app" for name in ("one", "two", "six")}
    files.update({"one/a.py": "get('http://two:81')", "two/a.py": "get('http://six:81')", "six/a.py": "'http://one:81'"})
    check(imported(tmp_path, services, files), {"one.uses": {"two": {}}, "two.uses": {"six": {}}})


def test_an_override_file_tells_which_service_a_local_port_means(tmp_path):
    api = "api: {image: x, environment: ['FRONTEND=http://localhost:5173', 'OTHER=http://localhost:82']}"
    override = {"compose.override.yml": "services: {web: {ports: ['5173:81']}}"}
    stack = imported(tmp_path, [labelled("routers.a.rule=Host(`app.localhost`)"), api], override)
    check(stack, {"api.env.FRONTEND": f"https://app.{DOMAIN}"}, "OTHER still names this machine")


URL = "URL=postgres://a:b@db/shop"


@pytest.mark.parametrize(
    ("variables", "files", "image", "cause"),
    [
        (f"{URL}, TEST_DATABASE=shop_test", {}, "postgres", "TEST_DATABASE of web names a further database"),
        (f"'{URL}?schema=tenant'", {}, "postgres", "needs its options"),
        (URL, {"config/database.yml": "  migrations_paths: db/queue"}, "postgres", "databases, in config/database.yml"),
        (URL, {"a.py": "run(f'CREATE DATABASE {name}')"}, "postgres", "creates databases, in a.py"),
        ("A=redis://db/0, B=redis://db/1", {}, "redis", "several users or numbered databases"),
        (f"'{URL}?sslmode=disable&schema=public', RESET_DB=true, SITE_NAME=shop2", {}, "postgres", ""),
        (f"{URL}, OLD_DB_HOST=old.example.org, OLD_DB_NAME=old", {}, "postgres", ""),
        ("A=redis://db/1, B=redis://db/1", {}, "redis", ""),
    ],
)
def test_a_server_is_replaced_only_if_its_clients_get_all_that_they_name(tmp_path, variables, files, image, cause):
    services = [f"web: {{build: ., environment: [{variables}]}}", f"db: {{image: {image}}}"]
    tool = "adminer: {image: adminer, depends_on: [db]}"
    check(imported(tmp_path, [*services, tool], files), {"db.stateful": bool(cause) or None}, cause)
    assert cause in "".join(report.tasks(imported(tmp_path, services, files, to_platform=["db"])))


@pytest.mark.parametrize(("tag", "needs_a_person"), [("18-alpine", True), ("16", False), ("latest", False)])
def test_both_versions_of_a_replaced_server_are_named(tmp_path, tag, needs_a_person):
    stack = imported(tmp_path, [f"web: {{build: ., environment: [{URL}]}}", f"db: {{image: 'postgres:{tag}'}}"])
    step = f"postgres:{tag} becomes the platform's postgresql 17"
    check(stack, {"db": None}, step)
    assert (step in report.tasks(stack)[0]) == needs_a_person


@pytest.mark.parametrize("kind", [kind for kind, known in stores.KINDS.items() if known.version])
def test_the_versions_are_those_of_the_images(kind):
    version = re.escape(stores.KINDS[kind].version)
    dockerfile = (REPOSITORY / "images" / kind / "Dockerfile").read_text()
    assert re.search(rf"(FROM \w+:|_VERSION=|postgresql-){version}\b", dockerfile)


def test_five_notes_are_shown_with_the_ways_in_first_and_the_report_has_the_rest(tmp_path):
    services = [f"a{number}: {{image: x, key_{number}: 1}}" for number in range(6)]
    services += ["db: {image: mysql, ports: ['3306:3306']}", "web: {build: none, ports: ['127.0.0.1:80:80']}"]
    stack = imported(tmp_path, services)
    shown = report.for_terminal(stack)
    assert re.findall(r"(?m)^  (\d)\. (\w+)", shown) == list(zip("12345", ["Visitors", "web", "a0", "a1", "a2"], strict=True))
    assert "The report has 3 more." in shown
    items = accounting.account(reader.read(tmp_path / "compose.yaml", None, {}), stack)
    assert "8. a5: Not translated: key_5." in report.for_file(stack, items, "compose.yaml")


@pytest.mark.parametrize("hosts", [["a1"], ["a1", "a2", "a3"]], ids=len)
@pytest.mark.parametrize("file", PROJECTS, ids=lambda file: file.parent.name)
def test_no_import_leaves_open_what_its_applications_share_or_run_twice(file, hosts):
    target = Target(file.parent, "app", stores.KINDS, ["app", *stores.KINDS], host_count=len(hosts))
    stack = translation.translate(reader.read(file, None, {}), target, Choices())
    apps, placed = {}, {"volume_backup": hosts}
    for each in stack.apps:
        apps[each.app] = app = spec.parse(each.app, each.entry, set(spec.KEYS) - {"routes", "image"})[0]
        app["image"] = each.entry.get("image")
        placed[each.app] = hosts[:1] if app["stateful"] or app["hosts"] == target.one_host else hosts
    found = [*sharing.volume_problems(apps, placed), *sharing.scheduler_problems(apps, placed)]
    for check_uses in (sharing.database_problems, sharing.common_problems):
        found += check_uses(apps, PROVIDERS, lambda _service: True)
    for each in stack.apps:
        found += cautions(apps[each.app], each.entry, "Etc/UTC", datetime.date(2026, 1, 1))
    assert apps and [str(problem) for problem in found] == []
