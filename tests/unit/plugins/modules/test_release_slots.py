# SPDX-License-Identifier: GPL-3.0-or-later
"""A member with two slots, on an engine that is played here: it serves all the time, and a run that was killed anywhere is finished by the next."""

from __future__ import annotations

import itertools
import json
import os
import pathlib
import shutil
import time
import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeError, TreeFile, encode_payload
from ansible_collections.novacorrente.platform.plugins.module_utils._desired import stored
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import App, Desired, ReleaseSet
from ansible_collections.novacorrente.platform.plugins.module_utils._release import starts
from ansible_collections.novacorrente.platform.plugins.module_utils._release.member import Release

ME = f"{os.getuid()}:{os.getgid()}"
DEFAULTS: dict[str, t.Any] = {
    "tier": "api", "owner": ME, "directories": [], "images": [], "validate": [], "reload": [], "services": ["api"], "slots": {"a": 8001, "b": 8002},
    "release": None, "set": None, "restarted_since": None, "wait_timeout": 1, "keep_releases": 3,
}  # fmt: skip
# What the name of a container begins with until it has taken the place of another one: that one's ID.
REPLACES = "0123456789ab_"


class Killed(BaseException):
    """Takes the place of SIGKILL."""


class Host:
    """As much of AnsibleModule and of Docker as a release uses. One service a project, which is healthy unless its Compose file says `bad`."""

    check_mode = False

    def __init__(self, root: pathlib.Path) -> None:
        self.root, self.params = root, DEFAULTS
        self.containers: dict[str, dict[str, t.Any]] = {}
        self.images: dict[str, list[str]] = {}
        self.lives = -1
        self.was_served = False
        self.read = ""  # the live file that the server has read last

    def step(self) -> None:
        """Between two steps a run can be killed, and clients look whether they are served."""
        served = any(c["well"] for c in self.containers.values())
        assert served or not self.was_served or not self.params["slots"], "nothing serves"
        self.was_served = served
        ports = [c["port"] for c in self.containers.values()]
        assert len(ports) == len(set(ports))
        if self.lives == 0:
            raise Killed
        self.lives -= 1

    def before(self, function: t.Callable[..., None]) -> t.Callable[..., None]:
        def stepped(*arguments: t.Any, **named: t.Any) -> None:
            self.step()
            function(*arguments, **named)

        return stepped

    def run_docker(self, *given: str, environment: dict[str, str] | None = None) -> docker.Answer:
        words = ["docker", *given]
        self.step()
        answer = self.compose(words, environment or {}) if words[1] == "compose" else self.engine(words)
        self.step()
        return docker.Answer(*answer)

    def engine(self, words: list[str]) -> tuple[int, str, str]:
        if words[1] == "logs":
            return 0, "\x1b[31m10:00:01 no such table\x1b[0m\n10:00:02 no such table\n", ""
        if starts.TEMPLATE in words:
            health = {name: {"Status": "healthy" if self.containers[name]["well"] else "unhealthy"} for name in words[6:]}
            return 0, "\n".join(json.dumps([f"/{name}", 0, {"Status": "running", "Health": each}]) for name, each in health.items()), ""
        if words[1] == "inspect":
            rows = [f"/{name} {time.strftime('%Y-%m-%dT%H:%M:%S', time.gmtime(c['started']))}.0Z" for name, c in self.containers.items() if c["started"]]
            return 0, "\n".join(rows), ""
        if words[1] == "stop":
            for name in words[2:]:
                self.containers[name].update(started=None, well=False)
            self.was_served = False
            return 0, "", ""
        if words[1] == "rm":
            for name in words[2:]:
                assert not self.containers.pop(name)["started"]
            return 0, "", ""
        if words[1:3] == ["image", "rm"]:
            for image in words[3:]:
                del self.images[image]
            return 0, "", ""
        if words[1] == "image":
            return 0, "\n".join(json.dumps([[image], self.images[image]]) for image in words[5:] if image in self.images), ""
        if words[1] == "pull":
            self.images[words[3]] = ["MONGO_VERSION=8.0.4"]
            return 0, "", ""
        assert words[1] == "ps", words
        rows = []
        for name, c in self.containers.items():
            project = name.removeprefix(REPLACES)
            labels = f"com.docker.compose.project={project},com.docker.compose.service=api,novacorrente.tier=api,novacorrente.release={c['release']}"
            state, status = ("running", "Up (healthy)" if c["well"] else "Up (unhealthy)") if c["started"] else ("created", "Created")
            rows.append(json.dumps({"Names": name, "State": state, "Status": status, "Labels": labels}))
        return 0, "\n".join(rows), ""

    def compose(self, words: list[str], environment: dict[str, str]) -> tuple[int, str, str]:
        project, folder, command = words[3], words[5], words[8]
        if command in ("rm", "down"):
            self.containers.pop(project, None)
            self.containers.pop(REPLACES + project, None)
        if command == "up":
            if REPLACES + project in self.containers:
                return 1, "", "the name is in use"
            release = os.path.basename(folder)
            if self.containers.get(project, {}).get("release") != release or not self.containers[project]["started"]:
                is_healthy = "bad" not in pathlib.Path(folder, "compose.yml").read_text()
                if project in self.containers:
                    # The new one is made before the old one goes.
                    self.containers[REPLACES + project] = {"release": release, "well": False, "port": "none yet", "started": None}
                    self.step()
                    del self.containers[project]
                    self.step()
                    del self.containers[REPLACES + project]
                self.containers[project] = {"release": release, "well": is_healthy, "port": environment.get("SLOT_PORT"), "started": self.now()}
        if command == "exec":
            live = (self.root / "api/live/tls.crt").read_text()
            if words[-1] == "check":
                return int(live == "broken"), "", live
            self.read = live
        return 0, "", ""

    def now(self) -> float:
        """The engine's answer has whole seconds here."""
        return float(int(time.time()))

    def call(self, state: str, **params: t.Any) -> dict[str, t.Any]:
        self.params = {**DEFAULTS, "slots": self.params["slots"], "root": str(self.root), **params}
        member = Release(t.cast(t.Any, self), stored.Fence(self.params["root"], self.params["tier"]))
        return t.cast(dict[str, t.Any], getattr(member, state)())

    def stage(self, content: str, **params: t.Any) -> dict[str, t.Any]:
        live = params.pop("live", "")
        files = [TreeFile("release/compose.yml", content.encode(), "0444"), *([TreeFile("live/tls.crt", live.encode())] if live else [])]
        return self.call("stage", payload=encode_payload(files), **params)

    def roll(self, content: str, **params: t.Any) -> str:
        """What a rollout does; returns the state that the member was in."""
        staged = self.stage(content, **params)
        if staged["state"] != "current":
            try:
                self.call("activate", **params)
            except TreeError:
                self.call("revert")
                raise
            self.call("retire")
        return str(staged["state"])


@pytest.fixture
def host(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Host:
    host = Host(tmp_path)
    monkeypatch.setattr(os, "rename", host.before(os.rename))
    monkeypatch.setattr(os, "unlink", host.before(os.unlink))
    monkeypatch.setattr(os, "fsync", lambda _handle: None)
    monkeypatch.setattr(docker, "run", host.run_docker)
    return host


def running(host: Host) -> dict[str, str]:
    return {project: c["release"] for project, c in host.containers.items()}


def test_a_release_starts_beside_the_old_one(host: Host):
    assert host.roll("one") == "new"
    one = running(host)["api"]
    assert host.roll("one") == "current"
    two = host.stage("two")
    assert (two["state"], two["slot"], two["starts_first"]) == ("changed", "a", True)
    assert host.call("activate")["slot"] == "b"
    assert running(host) == {"api": one, "api-b": two["release"]}
    assert host.stage("two")["reasons"][0] == f"an earlier run did not finish its switch from release {one}"
    assert host.call("retire")["changed"]
    assert running(host) == {"api-b": two["release"]}
    assert host.containers["api-b"]["port"] == "8002"
    assert "COMPOSE_PROJECT_NAME=api-b\nSLOT_PORT=8002" in (host.root / "api/current/.env").read_text()
    assert (host.roll("two"), host.call("retire")["changed"]) == ("current", False)


def test_another_release_takes_the_place_of_one_that_was_never_proven(host: Host):
    """A run was killed while it watched its canary. What ran before serves on, and is the way back of the next run too."""
    host.roll("one")
    one = running(host)["api"]
    host.stage("two")
    begun = host.call("activate")["begun"]
    assert int(begun) <= host.call("activate")["begun"] <= begun
    three = host.stage("three")["release"]
    assert host.call("activate")["slot"] == "b"
    assert running(host) == {"api": one, "api-b": three}
    host.call("revert")
    assert running(host) == {"api": one}


@pytest.mark.parametrize(("asked", "is_known"), [({"set": "s1"}, True), ({}, False)], ids=["a rollback", "a release"])
def test_an_interrupted_rollback_counts_as_not_begun(host: Host, asked: dict, is_known: bool):
    releases = []
    for number in (1, 2):
        host.roll(f"release {number}")
        releases.append(host.call("record_known_good", set=f"s{number}")["release"])
    host.call("activate", release=releases[0], **asked)
    assert host.call("report")["current"] == (releases[1] if is_known else "")


@pytest.mark.parametrize("retired", [False, True])
def test_the_way_back(host: Host, retired: bool):
    host.roll("one")
    one = running(host)["api"]
    host.stage("two")
    host.call("activate")
    if retired:
        host.call("retire")
    assert host.call("revert")["changed"]
    assert running(host) == {"api": one}
    assert not host.call("revert")["changed"]
    assert host.roll("one") == "current"


@pytest.mark.parametrize("slots", [DEFAULTS["slots"], None])
def test_only_what_was_activated_since_staging_is_taken_back(host: Host, slots: dict[str, int] | None):
    host.roll("one", slots=slots)
    host.roll("two", slots=slots)
    before = running(host)
    # A gate refused the member before it was touched.
    host.stage("two", slots=slots)
    assert not host.call("revert")["changed"]
    assert running(host) == before
    # A restart that the gate refused afterwards goes to the same release, not to the one before it.
    for c in host.containers.values():
        c["started"] -= 60
    host.roll("two", slots=slots, restarted_since=host.now() - 30)
    host.call("revert")
    assert list(running(host).values()) == list(before.values())


def test_a_rollback_that_was_refused_leaves_the_member_as_it_is(host: Host):
    """Nothing was staged for it, so that the mark of the last rollout is still there."""
    host.roll("one")
    one = running(host)["api"]
    host.roll("two")
    before = running(host)
    assert not host.call("revert", release=one)["changed"]
    assert running(host) == before
    host.call("activate", release=one)
    assert host.call("revert", release=one)["changed"]
    assert list(running(host).values()) == list(before.values())


def test_a_release_that_never_gets_healthy_disturbs_nobody(host: Host):
    host.roll("one")
    before = running(host)
    with pytest.raises(TreeError, match="did not become healthy: api-b is unhealthy") as refused:
        host.roll("bad")
    assert str(refused.value).splitlines()[1:] == ["Last lines of its log:", "10:00:02 no such table"]
    assert running(host) == before
    assert host.roll("one") == "current"


def test_a_restart_that_was_asked_for_goes_to_the_other_slot_once(host: Host):
    host.roll("one")
    host.containers["api"]["started"] -= 60
    asked = host.now() - 30
    assert host.stage("one", restarted_since=asked)["reasons"] == ["a restart was asked for"]
    assert host.roll("one", restarted_since=asked) == "changed"
    assert list(host.containers) == ["api-b"]
    assert host.roll("one", restarted_since=asked) == "current"


def test_an_older_release_is_activated_by_its_name(host: Host):
    host.roll("one")
    one = running(host)["api"]
    host.roll("two")
    answer = host.call("activate", release=one)
    assert (answer["release"], answer["current"], answer["slot"]) == (one, one, "a")
    host.call("retire")
    assert running(host) == {"api": one}
    assert host.call("report")["state"] == "current"
    with pytest.raises(TreeError, match=f"'r9' of tier 'api' is not on this host as a whole; there are: .*{one}"):
        host.call("activate", release="r9")


def test_releases_of_proven_sets_are_kept(host: Host):
    names = []
    for number in range(6):
        host.roll(f"release {number}", keep_releases=0)
        names.append(next(iter(running(host).values())))
        if number < 2:
            assert host.call("record_known_good", set=f"s{number}")["changed"]
            assert not host.call("record_known_good", set=f"s{number}")["changed"]
    host.call("activate", keep_releases=0)
    assert [entry["release"] for entry in host.stage("release 5")["proven"]] == [names[1], names[0]]
    host.roll("release 6", keep_releases=0)
    left = set(os.listdir(host.root / "api/releases"))
    assert {names[0], names[1]} <= left
    assert names[2] not in left


def test_a_renewed_certificate_takes_the_place_of_the_one_before_it_in_its_set(host: Host):
    """As long as the release before it is there to be compared with."""
    compose = "services:\n  api:\n    image: {}\n    labels:\n      novacorrente.ca: {}\n"
    expected = [{"s0": 0}, {"s1": 1, "s0": 0}, {"s1": 2, "s0": 0}, {"s3": 3, "s1": 2, "s0": 0}]
    releases: list[str] = []
    for number, (image, authority) in enumerate([("one", "a"), ("two", "a"), ("two", "b"), ("two", "c")]):
        host.roll(compose.format(image, authority * 64))
        releases.append(next(iter(running(host).values())))
        if number == 3:
            shutil.rmtree(host.root / "api/releases" / releases[2])
        known_good = host.call("record_known_good", set=f"s{number}")["proven"]
        assert {entry["set"]: releases.index(entry["release"]) for entry in known_good} == expected[number]


def test_images_go_with_the_last_release_that_has_them(host: Host):
    for number in range(5):
        host.roll(f"release {number}", keep_releases=0, images=["base@sha256:0", f"api@sha256:{number}"])
    assert sorted(host.images) == ["api@sha256:3", "api@sha256:4", "base@sha256:0"]


def test_a_member_that_was_never_staged_is_new(host: Host):
    assert [host.call("report")[key] for key in ("state", "release", "current", "proven")] == ["new", "", "", []]


def test_a_member_tells_which_server_a_proven_release_has(host: Host):
    # A way back asks whether that server can start on the data.
    host.roll("one", images=["mongodb@sha256:1"])
    host.call("record_known_good", set="s1")
    assert [known_good["version"] for known_good in host.call("report")["proven"]] == ["8.0.4"]
    host.images.clear()
    assert [known_good["version"] for known_good in host.call("report")["proven"]] == [""]


@pytest.mark.parametrize("content", ["one", "two"])
def test_live_files_that_a_gate_refuses_go_back_with_the_member(host: Host, tmp_path: pathlib.Path, content: str):
    """Also where the run was killed at any step, and the next one tries the same files."""
    params: dict[str, t.Any] = {"slots": None, "reload": [{"service": "api", "command": ["reload"]}]}
    for lives in itertools.count():
        host.root, host.containers, host.lives, host.was_served = tmp_path / str(lives), {}, -1, False
        host.root.mkdir()
        host.roll("one", live="good", **params)
        assert host.stage(content, live="bad", **params)["state"] == ("reload" if content == "one" else "changed")
        host.lives, killed = lives, False
        try:
            host.call("activate")
        except Killed:
            killed = True
        host.lives = -1
        if killed:
            host.stage(content, live="bad", **params)
            host.call("activate")
        assert host.read == "bad"
        assert host.call("revert")["changed"]
        assert host.read == "good", lives
        # A later way back is none of theirs.
        host.stage("one", live="better", **params)
        host.call("activate")
        host.stage("one", live="better", **params)
        assert not host.call("revert")["changed"]
        assert host.read == "better"
        if not killed:
            break
    assert lives > 2


def test_live_files_that_a_server_refuses_are_taken_back_before_it_reads_them(host: Host):
    params: dict[str, t.Any] = {"slots": None, "validate": [{"service": "api", "command": ["check"]}], "reload": [{"service": "api", "command": ["reload"]}]}
    host.roll("one", live="good", **params)
    host.stage("one", live="broken", **params)
    with pytest.raises(TreeError, match="refused by 'check' in service api .* and rolled back: broken"):
        host.call("activate")
    assert host.read == ""
    assert host.stage("one", live="good", **params)["reasons"] == ["an earlier run did not finish its reload"]
    host.call("activate")
    assert host.read == "good"


def test_what_happened_is_in_the_journal(host: Host):
    host.roll("one")
    host.roll("two")
    host.call("record_known_good", set="s1")
    assert host.call("revert")["changed"]
    events = [json.loads(line) for line in (host.root / "journal/journal.jsonl").read_text().splitlines()]
    assert [event["event"] for event in events] == ["activating", "activated", "activating", "activated", "retired", "proven", "reverted"]
    assert {event["tier"] for event in events} == {"api"}


def test_a_way_back_that_was_cut_short_is_not_forgotten(host: Host, tmp_path: pathlib.Path):
    # The release was healthy, and its gate refused it. Whoever tries it again has the same way back.
    cut = 0
    for lives in itertools.count():
        host.root, host.containers, host.lives, host.was_served = tmp_path / str(lives), {}, -1, False
        host.root.mkdir()
        host.roll("one", slots=None)
        one = running(host)["api"]
        host.roll("two", slots=None)
        host.lives = lives
        try:
            host.call("revert")
        except Killed:
            host.lives = -1
        else:
            break
        if (host.root / "api/switching").exists():
            cut += 1
            host.stage("two", slots=None)
            host.call("activate")
            host.call("revert")
            assert running(host) == {"api": one}, lives
    assert cut > 0


@pytest.mark.parametrize("after", ["two", "one", "three"])
@pytest.mark.parametrize("attempt", ["two", "bad", "restart", "back"])
def test_a_run_killed_at_any_step_is_finished_by_the_next(host: Host, tmp_path: pathlib.Path, attempt: str, after: str):
    """In every one of these the member serves at each step, which Host watches over."""
    for lives in itertools.count():
        host.root, host.containers, host.lives, host.was_served = tmp_path / str(lives), {}, -1, False
        host.root.mkdir()
        host.roll("one")
        if attempt == "back":
            host.roll("two")
        since = {}
        if attempt == "restart":
            host.containers["api"]["started"] -= 60
            since = {"restarted_since": host.now() - 30}
        host.lives, killed = lives, False
        try:
            if attempt == "back":
                host.call("revert")
            else:
                host.roll("one" if attempt == "restart" else attempt, **since)
        except TreeError:
            assert attempt == "bad"
        except Killed:
            killed = True
        host.lives = -1
        host.roll(after, **since)
        assert host.stage(after, **since)["state"] == "current", lives
        assert len(host.containers) == 1
        if not killed:
            break
    assert lives > 5


def test_staging_tells_the_version_in_the_image_once_that_is_there(host: Host):
    host.check_mode = True
    assert [host.stage("one", images=["mongo@sha256:1"])[key] for key in ("pulled", "version")] == [["mongo@sha256:1"], ""]
    host.check_mode = False
    assert [host.stage("one", images=["mongo@sha256:1"])[key] for key in ("pulled", "version")] == [["mongo@sha256:1"], "8.0.4"]
    assert [host.stage("one", images=["mongo@sha256:1"])[key] for key in ("pulled", "version")] == [[], "8.0.4"]
    assert host.stage("one")["version"] == ""


def test_staging_tells_the_version_that_the_member_runs(host: Host):
    assert host.stage("one", images=["mongo@sha256:1"])["current_version"] == ""
    host.roll("one", images=["mongo@sha256:1"])
    assert [host.stage("two")[key] for key in ("version", "current_version")] == ["", "8.0.4"]


FROM_IMAGE = {"image": "api", "volumes": [], "as_root": False, "open_volumes": False, "user": "", "assets": False}


@pytest.mark.parametrize(
    ("from_image", "has_data", "is_refused"),
    [(FROM_IMAGE, False, False), (FROM_IMAGE, True, True), (None, False, True)],
    ids=["an application", "an application where data are", "a role"],
)
def test_only_an_application_takes_over_from_another_user_and_only_without_data(host, from_image, has_data, is_refused):
    host.roll("one")
    if has_data:
        (host.root / "api/data").mkdir()
    host.params = {**host.params, "owner": "10100", "from_image": from_image}
    member = Release(host, stored.Fence(str(host.root), "api"))
    try:
        member.check_owner(member.seen([]))
    except TreeError as error:
        assert is_refused and f"runs as '{ME}'" in str(error)
    else:
        assert not is_refused


def fenced(host: Host) -> list[str]:
    return list(stored.fenced(str(host.root)))


def miss_a_rollout(host: Host, stopped: bool = True) -> None:
    """The lock host's clock is ahead of this host's."""
    later = time.time() + 60
    app = App(["a", "b"], set="S2", sets=[ReleaseSet("S2", {"b": "theirs"})], changed=later)
    stored.set_host_name(str(host.root), "a")
    stored.store(str(host.root), Desired(later, {"api": app}).as_dict())
    if stopped:
        host.engine(["docker", "stop", *host.containers])
    assert fenced(host) == ["api"] and host.call("report")["behind"]


@pytest.mark.parametrize("content", ["one", "two"])
@pytest.mark.parametrize(("stopped", "state"), [(True, "new"), (False, "changed")])
def test_a_deployment_ends_the_hold(host: Host, content: str, stopped: bool, state: str):
    host.roll("one")
    miss_a_rollout(host, stopped)
    assert host.stage(content)["reasons"][0] == "it has missed a rollout"
    assert host.roll(content) == state
    assert (fenced(host), host.roll(content)) == ([], "current")


def test_a_host_that_went_off_during_a_switch_needs_one_deployment(host: Host):
    host.roll("one")
    host.stage("two")
    host.call("activate")
    miss_a_rollout(host)
    host.stage("three")
    host.call("activate")
    assert host.stage("three")["state"] == "current"


def test_a_failed_deployment_does_not_bring_back_a_release_that_is_behind(host: Host):
    host.roll("one")
    miss_a_rollout(host)
    with pytest.raises(TreeError, match="stopped and not rolled back"):
        host.roll("bad")
    assert not any(c["started"] for c in host.containers.values()) and fenced(host) == ["api"]
    host.roll("two")
    assert (fenced(host), host.roll("two")) == ([], "current")


def test_only_a_rollback_to_a_set_starts_an_earlier_release_that_is_behind(host: Host):
    host.roll("one")
    one = running(host)["api"]
    miss_a_rollout(host)
    host.roll("two")
    with pytest.raises(TreeError, match="stopped and not rolled back"):
        host.call("activate", release=one)
    assert not any(c["started"] for c in host.containers.values()) and fenced(host) == ["api"]
    host.call("activate", release=one, set="S1")
    assert (running(host), fenced(host)) == ({"api": one}, [])
