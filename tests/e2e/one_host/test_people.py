# SPDX-License-Identifier: GPL-3.0-or-later
"""What a viewer reaches on the host, in a shell and by `ssh -L`, and that the manual's commands work for them."""

import base64
import json
import shlex
import ssl
import subprocess
import urllib.request

import pytest

pytestmark = pytest.mark.long
PASSWORD = "only-for-this-test-1"
VIEWER = {"CORRENTE_USER": "carla", "PLATFORM_VAULT_PASSWORD_FILE": "/nonexistent"}
# Prints those of the given addresses and ports that accept a connection.
CONNECT = """
import json, socket, sys
def accepts(place):
    try:
        socket.create_connection(tuple(place), 3).close()
    except OSError:
        return False
    return True
print(json.dumps(list(filter(accepts, json.loads(sys.argv[1])))))
"""
# Sends lines to Redis, and prints the last answer.
REDIS = """
import socket, ssl, sys
address, port, *lines = sys.argv[1:]
stream = socket.create_connection((address, port), 20)
if port == "6380":
    stream = ssl._create_unverified_context().wrap_socket(stream)
stream.sendall("".join(line + "\\r\\n" for line in lines).encode())
answers = stream.makefile()
print([answers.readline() for line in lines][-1])
"""


def add_private_application(apps):
    apps["private"] = {key: apps["other"][key] for key in ("build", "hosts", "port", "stop_seconds")}
    apps["other"]["uses"]["private"] = {}


def prepare(notes):
    key = notes.machine.succeed("ssh-keygen", "-y", "-f", notes.variables["ANSIBLE_PRIVATE_KEY_FILE"]).strip()
    people = [{"name": name, "role": role, "keys": [key]} for name, role in (("ana", "admin"), ("carla", "viewer"))]
    notes.site.write(people={"platform_people": people, "platform_people_passwords": {"carla": PASSWORD}})
    notes.edit(add_private_application)


def ssh(notes, person, *words, options=(), given=""):
    settings = ["BatchMode=yes", "ControlPath=none", "StrictHostKeyChecking=accept-new"]
    settings.append(f"UserKnownHostsFile={notes.machine.home}/known-to-people")
    login = ["-i", notes.variables["ANSIBLE_PRIVATE_KEY_FILE"], *options, f"{person}@{notes.site.address}"]
    command = ["ssh", *(f"-o{each}" for each in settings), *login, shlex.join(map(str, words))]
    return subprocess.run(command, input=given, capture_output=True, text=True, timeout=120, check=False)


def reached(notes, places, person, *before):
    done = ssh(notes, person, *before, "python3", "-c", CONNECT, json.dumps(places))
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def container(notes, app, service):
    labels = f"--filter label=novacorrente.app={app} --filter label=com.docker.compose.service={service}"
    return json.loads(notes.site.on_host(f"docker inspect $(docker ps --quiet {labels})"))[0]["NetworkSettings"]


def address_of(notes, app, service):
    return next(iter(container(notes, app, service)["Networks"].values()))["IPAddress"]


def test_a_viewer_reaches_no_container_no_proxy_and_no_inner_port(notes):
    proxy, host = address_of(notes, "other", "proxy"), notes.site.address
    (published,) = container(notes, "private", "proxy")["Ports"]["8443/tcp"]
    places = [[proxy, 6379], [proxy, 5432], [proxy, 8000], [f"::ffff:{proxy}", 6379]]
    places += [[address_of(notes, "private", "app"), 8000], [host, int(published["HostPort"])]]
    # The edge's status on loopback, Patroni and etcd.
    places += [["127.0.0.1", 8081], [host, 8008], [host, 2379]]
    assert reached(notes, places, "ana", "sudo") == reached(notes, places, "ana") == places
    assert reached(notes, places, "carla") == []


def test_a_viewer_cannot_forward_to_a_proxy(notes):
    forward = ["-W", f"{address_of(notes, 'other', 'proxy')}:6379"]
    assert ssh(notes, "ana", options=forward, given="PING\r\nQUIT\r\n").stdout.startswith("+PONG")
    refused = ssh(notes, "carla", options=forward, given="PING\r\nQUIT\r\n")
    assert (refused.stdout, "connect failed" in refused.stderr) == ("", True), refused.stderr


def test_redis_wants_the_viewers_password_and_lets_them_read(notes):
    def answer(*lines):
        return ssh(notes, "carla", "python3", "-c", REDIS, notes.site.address, 6380, *lines).stdout.split()[0]

    login = f"AUTH person_carla {PASSWORD}"
    assert [answer("SET a 1"), answer(login, "SET a 1"), answer(login, "EXISTS a")] == ["-NOAUTH", "-NOPERM", ":0"]


def test_the_commands_of_a_viewer_work(notes):
    assert notes.site.visit("/other/?seen-by-carla")[0] == 200
    assert "seen-by-carla" in notes.said("logs", "other", **VIEWER)
    assert "healthy" in notes.said("status", "other", **VIEWER)
    notes.corrente("releases", "other", **VIEWER)
    notes.corrente("blocked", **VIEWER)
    public = [[notes.site.address, 443], [notes.site.address, 22]]
    assert reached(notes, public, "carla") == public


def test_a_viewer_opens_monitoring(notes):
    with notes.started("-u", "carla", "open", "metrics", "--no-browser") as tunnel:
        url = tunnel.stdout.readline().decode().strip().replace("localhost", "127.0.0.1")
        login = {"Authorization": "Basic " + base64.b64encode(f"person_carla:{PASSWORD}".encode()).decode()}
        trust = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=notes.project.ca_file()))
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), trust)
        assert opener.open(urllib.request.Request(url, headers=login), timeout=60).status == 200
