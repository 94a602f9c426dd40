# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes for MariaDB and RabbitMQ under writes, two services with one port, and a command that runs once."""

import time

import pytest
import yaml
from plays import write_files

from harness import compose_site, lab_hosts, support, user_project

pytestmark = pytest.mark.long
HOSTS, PASSWORD = {"services1": 231}, "hush-Recipe-7"
PAGE = {"build": "tools", "tmpfs": ["/var/www/html"], "stop_grace_period": "1s"}
SERVICES = {
    "client": {
        **PAGE,
        "command": "php -S 0.0.0.0:80 -t /shared",
        "ports": ["80:80"],
        "volumes": ["shared:/shared"],
        "environment": {"ONE": "http://one:8443", "TWO": "http://proxy:8443", "2FA_LABEL": "shop"},
        "depends_on": {"prepare": {"condition": "service_completed_successfully"}},
    },
    "prepare": {**PAGE, "entrypoint": ["sh", "-c", "echo run >> /shared/index.html"], "volumes": ["shared:/shared"]},
    "one": {**PAGE, "command": ["sh", "-c", "echo one > index.html; exec php -S 0.0.0.0:8443"]},
    "proxy": {**PAGE, "command": ["sh", "-c", "echo two > index.html; exec php -S 0.0.0.0:8443"]},
}
# Each transaction adds to two tables.
WRITER = """
$db = new mysqli('mariadb', 'shop', getenv('PASSWORD'), 'shop');
foreach (['a', 'b'] as $table) $db->query("CREATE OR REPLACE TABLE $table (n int PRIMARY KEY, pad blob)");
for ($n = 1; $n < 30000 && !file_exists('/tmp/stop'); $n++) {
    $db->begin_transaction();
    foreach (['a', 'b'] as $table) $db->query("INSERT INTO $table VALUES ($n, RANDOM_BYTES(1000))");
    $db->commit();
    usleep(10000);
}
echo $n - 1;
"""


def add_recipes(apps):
    for name in ("mariadb", "rabbitmq"):
        apps.update(yaml.safe_load((support.REPO / "examples" / name / "apps.yml").read_text())["platform_apps"])
        apps["client"]["uses"][name] = {}
    apps["client"]["secrets"] = {"PASSWORD": "{{ vault_mariadb_password }}"}


@pytest.fixture(scope="module")
def shop():
    with user_project.project("services", 1, "", HOSTS, resumable=True) as project:
        made = compose_site.Imported(project, HOSTS)
        if not project.inventory().exists():
            write_files(made.directory, {"compose.yaml": yaml.safe_dump({"services": SERVICES})})
            for folder, image in (("tools", "wordpress:6"), ("mariadb", "mariadb:1"), ("rabbitmq", "rabbitmq:1")):
                made.use_image(folder, image)
            made.init()
            made.edit(add_recipes)
            made.site.write(passwords={"vault_mariadb_password": PASSWORD, "vault_rabbitmq_password": PASSWORD})
        made.deploy()
        yield made


def sql(shop, statement):
    return shop.site.run_in("mariadb", "mariadb", "-N", "shop", "-e", statement)[1]


def amqp(shop, command):
    return shop.site.run_in("client", "sh", "-c", f"amqp-{command} --url=amqp://shop:$PASSWORD@rabbitmq")


@pytest.mark.parametrize("verb", ["exec", "run"])
def test_two_services_have_the_same_port(shop, verb):
    program = "readfile(getenv('ONE')); readfile(getenv('TWO')); echo getenv('2FA_LABEL');"
    assert shop.corrente(verb, "client", "--", "php", "-r", program).stdout.split() == [b"one", b"two", b"shop"]
    assert "platform-run" not in shop.site.on_host("docker network ls")


def test_the_command_has_run_once(shop):
    shop.deploy()
    assert shop.site.visit("/") == (200, "run\n")


def test_a_backup_under_writes_restores_whole_transactions_and_the_queue(shop):
    assert amqp(shop, "declare-queue --durable --queue=mail")[0] == 0
    assert amqp(shop, "publish --persistent --routing-key=mail --body=first")[0] == 0
    with shop.started("exec", "client", "--", "php", "-r", WRITER) as writer:
        support.wait_for("writes", lambda: sql(shop, "SELECT COUNT(*) > 200 FROM b") == "1", 120)
        before = int(sql(shop, "SELECT MAX(n) FROM b"))
        moment = shop.back_up()
        time.sleep(2)
        shop.site.run_in("client", "touch", "/tmp/stop")
        # Its one connection has outlasted the pause.
        last = int(writer.communicate(timeout=60)[0])
    assert amqp(shop, "get --queue=mail") == (0, "first")
    shop.corrente("restore", "volumes", "--to", moment, "--yes")
    (rows,) = set(sql(shop, "SELECT COUNT(*), MAX(n) FROM a; SELECT COUNT(*), MAX(n) FROM b").split())
    assert before <= int(rows) < last and sql(shop, "CHECK TABLE a, b EXTENDED").count("OK") == 2
    assert amqp(shop, "get --queue=mail") == (0, "first")


def test_the_queue_outlasts_a_release_and_a_power_cut(shop):
    assert amqp(shop, "publish --persistent --routing-key=mail --body=second")[0] == 0
    shop.use_image("rabbitmq", "rabbitmq:1", f"ENV RELEASE={time.time()}")
    shop.deploy("rabbitmq")
    lab_hosts.docker("restart", "--time=0", f"{support.LAB}-{shop.site.hosts[0]}")
    support.wait_for("the site", lambda: shop.site.visit("/")[0] == 200, 300, 3)
    support.wait_for("the queue", lambda: amqp(shop, "get --queue=mail") == (0, "second"), 300, 3)
    assert shop.site.run_in("client", "php", "-r", "readfile(getenv('TWO'));") == (0, "two")
