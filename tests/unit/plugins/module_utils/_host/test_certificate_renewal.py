# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renewal on a host, with real certificates and files, and a clock that the test sets."""

from __future__ import annotations

import datetime
import os
import pathlib
import sys
import time

import pytest
import yaml
from cryptography import x509

from ansible_collections.novacorrente.platform.plugins.module_utils._base import certificate_series, manifests
from ansible_collections.novacorrente.platform.plugins.module_utils._base.certificate_series import Series, stored_series
from ansible_collections.novacorrente.platform.plugins.module_utils._base.https import Answer
from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.manifests import path_state
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, decode_payload, encode_payload
from ansible_collections.novacorrente.platform.plugins.module_utils._host import public_certificates as public
from ansible_collections.novacorrente.platform.plugins.module_utils._host.certificate_renewal import (
    Renewal,
    claim,
    recorded_problems,
    rollout_is_active,
    save_series,
    state_path,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._host.certificate_users import Member, RenewalError, register_service, write_json
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki import certificates
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.renewal import earlier_certificate
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.reserve import DAY, MOST, Terms, leaf_of, successors

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "plugin_utils" / "_pki"))
from test_certificates import PASSPHRASE, make_ca  # noqa: E402

NOW = time.time()
TERMS = Terms(90, 30, 730)
CA, CA_KEY = make_ca(days=3650, now=datetime.datetime.now(datetime.UTC))
WANTED = certificates.Wanted.of(["data1"], ["192.0.2.31"], ["serverAuth"])


class Host:
    """One service uses a certificate, and notes each reload in a file."""

    def __init__(self, folder):
        pem = certificates.issue("data1", WANTED, CA, CA_KEY, 90, PASSPHRASE, datetime.datetime.now(datetime.UTC))
        certificate = certificates.load_first(pem, "leaf")
        first = leaf_of(certificate, certificates.load_key(certificates.private_keys(pem)[0], PASSPHRASE), 0)
        later = successors(certificate, TERMS.schedule(first.expires, NOW, NOW + 3650 * DAY), CA, CA_KEY)
        self.file, self.reloads, self.broken = folder / "tls.pem", folder / "reloads", folder / "broken"
        self.rendered = TreeFile(str(self.file)[1:], f"{first.certificate}\n{first.key}\n".encode(), "0600")
        self.file.write_bytes(self.rendered.content)
        claim()
        save_series(Series("one", "registry", str(TERMS), [first, *later]))
        write_json(state_path("settings.json"), {"root": str(folder / "root"), "series": ["one"], "public": {}})
        reload = ["sh", "-c", f"test ! -e {self.broken} && echo >> {self.reloads}"]
        register_service(manifests.STATE, "registry", [self.rendered], [{"paths": ["tls"], "command": reload, "holds": None}])

    def on_day(self, day):
        return Renewal(NOW + day * DAY).run(order=False, asked=False)


@pytest.fixture
def host(tmp_path, monkeypatch):
    monkeypatch.setattr(certificate_series, "STATE", str(tmp_path / "state"))
    monkeypatch.setattr(manifests, "STATE", str(tmp_path / "manifests"))
    return Host(tmp_path)


def test_a_host_has_a_valid_certificate_with_its_key_for_two_years(host):
    for day in range(0, 731, 10):
        assert host.on_day(day).problems == []
        leaf = x509.load_pem_x509_certificate(host.file.read_bytes())
        assert leaf.not_valid_before_utc.timestamp() < NOW + day * DAY < leaf.not_valid_after_utc.timestamp() - 29 * DAY
        assert certificates.issued_by(leaf, CA) and certificates.stated(leaf) == WANTED
        assert not leaf.extensions.get_extension_for_class(x509.BasicConstraints).value.ca
        assert certificates.serialization.load_pem_private_key(host.file.read_bytes(), None).public_key() == leaf.public_key()
    assert len(host.reloads.read_text()) == 12


def test_the_controller_sees_no_change_and_brings_no_older_certificate(host):
    before = path_state(str(host.file))
    assert host.on_day(200).renewed == ["registry"]
    assert host.file.read_bytes() != host.rendered.content
    assert path_state(str(host.file)) == before
    assert decode_payload(encode_payload([host.rendered]))[0].content == host.file.read_bytes()


@pytest.mark.parametrize("today", [0, 1, 100])
def test_a_valid_certificate_comes_back_after_the_clock_was_a_year_ahead(host, today):
    host.on_day(today)
    valid = host.file.read_bytes()
    host.on_day(today + 365)
    assert host.file.read_bytes() != valid
    host.reloads.unlink()
    assert host.on_day(today).renewed == ["registry"]
    assert host.file.read_bytes() == valid and host.reloads.exists()


@pytest.mark.parametrize("day", [59.99, -30, -20000])
def test_a_clock_that_is_set_back_brings_no_older_certificate_without_need(host, day):
    """The current one is valid already, or none of them is."""
    host.on_day(61)
    renewed = host.file.read_bytes()
    host.on_day(day)
    assert host.file.read_bytes() == renewed


def test_a_reload_that_fails_is_reported_and_repeated(host):
    host.broken.touch()
    host.on_day(61)
    assert "service registry has not loaded its renewed certificate" in recorded_problems(NOW + 61 * DAY)[0]
    host.broken.unlink()
    assert host.on_day(61).problems == [] and host.reloads.read_text() == "\n"


def test_a_reload_step_that_fails_holds_up_no_other(tmp_path, monkeypatch):
    monkeypatch.setattr(Member, "containers", lambda _self, label: ["running"] if "service=" in label else [])
    steps = [{"service": "cache", "host_command": ["false"]}, {"service": "sentinel", "host_command": ["touch", "reloaded"]}]
    write_json(str(tmp_path / "current/.record"), {"reload": steps})
    with pytest.raises(RenewalError, match="cache: false failed"):
        Member(str(tmp_path)).reload()
    assert (tmp_path / "current/reloaded").exists()


def test_the_end_of_the_reserve_and_a_dead_timer_are_reported(host):
    assert "has no successor" in host.on_day(1100).problems[0]
    assert 'certificate="registry"' in pathlib.Path(state_path("metrics/certificates.prom")).read_text()
    assert "were last checked" in recorded_problems(NOW + 1102 * DAY)[0]


def test_a_replaced_series_is_kept_until_nothing_uses_it(host, tmp_path):
    write_json(state_path("settings.json"), {"root": str(tmp_path / "root"), "series": [], "public": {}})
    assert host.on_day(61).renewed == ["registry"] and stored_series()
    host.file.write_text("another certificate")
    host.on_day(62)
    assert stored_series() == []


def test_what_a_dead_rollout_left_delays_renewal_for_an_hour_only(tmp_path):
    assert not rollout_is_active(str(tmp_path), time.time())
    Journal(str(tmp_path)).begin("drain", "haproxy", "test")
    assert rollout_is_active(str(tmp_path), time.time())
    assert not rollout_is_active(str(tmp_path), time.time() + 3700)


@pytest.mark.parametrize(
    ("expires", "ca_expires", "first_due", "end"),
    [(90, 3650, 60, 1110), (-400, 3650, 0, 1110), (900, 3650, 0, 1110), (90, 200, 60, 200)],
    ids=["new", "expired", "shortened", "the CA expires"],
)
def test_the_schedule(expires, ca_expires, first_due, end):
    schedule = TERMS.schedule(expires * DAY, 0, ca_expires * DAY)
    assert (schedule[0][0], schedule[-1][1]) == (first_due * DAY, end * DAY)
    assert schedule[-1][1] >= TERMS.until(0, ca_expires * DAY)


def test_a_shorter_lifetime_restarts_no_server_before_its_certificate_ends():
    assert Terms(90, 7, 365, restarts=True).schedule(900 * DAY, 0, 3650 * DAY) == [(893 * DAY, 983 * DAY)]


def test_short_lifetimes_give_a_bounded_reserve():
    assert len(Terms(0.004, 0.003, 730).schedule(0, 0, 3650 * DAY)) <= MOST


DEFAULTS = pathlib.Path(public.__file__).parents[3] / "roles/tls/defaults/main.yml"


def settings(**more):
    return public.Settings(**{"tier": "edge", "directory": "a", "names": [], "servers": [], "addresses": [], "renew_days": 30, "terms_agreed": True, **more})


@pytest.mark.parametrize(
    ("directory", "lifetime", "left", "due"),
    [("a", 90, 31, False), ("a", 90, 29, True), ("staging", 90, 89, True), ("a", 45, 16, False), ("a", 45, 14, True), ("a", 6, 5, False), ("a", 6, 1, True)],
)
def test_when_a_public_certificate_is_due(directory, lifetime, left, due):
    assert public.is_due(public.Order("pem", directory, (left - lifetime) * DAY, left * DAY), settings(), 0) is due


@pytest.mark.parametrize(("lifetime", "margin"), [(90, 30), (64, 21.3), (45, 15), (6.5, 3.25)])
def test_by_default_the_lifetime_decides_when_a_public_certificate_is_due(lifetime, margin):
    default = settings(renew_days=yaml.safe_load(DEFAULTS.read_text())["tls_acme_renew_days"])
    order = public.Order("pem", "a", -lifetime * DAY, 0)
    assert [public.is_due(order, default, -left * DAY) for left in (margin + 0.1, margin - 0.1)] == [False, True]


@pytest.mark.parametrize(
    ("minutes_ago", "asked", "allowed"),
    [([], False, True), ([5], False, False), ([5], True, True), ([16], False, True), ([40, 20], False, False), ([3, 2, 1], True, False)],
)
def test_failed_orders_stay_within_the_rate_limit(minutes_ago, asked, allowed):
    assert public.may_try([-60 * minutes for minutes in minutes_ago], 0, asked) is allowed


def test_an_edge_takes_over_the_certificate_that_the_controller_has_ordered(host, tmp_path):
    stored = certificates.issue("data1", WANTED, CA, CA_KEY, 90, PASSPHRASE, datetime.datetime.now(datetime.UTC))
    (tmp_path / "platform.pem").write_bytes(stored)
    (tmp_path / "directory.url").write_text("a\n")
    (tmp_path / "edge/live/tls/private").mkdir(parents=True)
    (tmp_path / "edge/live/tls/private/tls.key").touch()
    edge = public.PublicCertificates(str(tmp_path), settings(names=["data1"], servers=["data1", "other"]))
    edge.adopt(**earlier_certificate(str(tmp_path / "platform.pem"), PASSPHRASE))
    edge.install(lambda: None)
    assert os.listdir(tmp_path / "edge/live/public") == ["data1"]
    shown = (tmp_path / "edge/live/public/data1/tls.pem").read_bytes()
    assert certificates.load_first(shown, "shown") == certificates.load_first(stored, "stored")
    assert certificates.serialization.load_pem_private_key(shown, None).public_key() == certificates.load_first(stored, "stored").public_key()
    assert not public.is_due(public.load_order("data1"), edge.settings, NOW)
    public.PublicCertificates(str(tmp_path), settings()).install(lambda: None)
    assert os.listdir(tmp_path / "edge/live/public") == []


def test_a_wildcard_covers_one_label():
    assert public.needed(["a.org", "*.a.org", "www.a.org", "x.y.a.org"]) == ["a.org", "*.a.org", "x.y.a.org"]


@pytest.mark.parametrize(
    ("found", "obstacle"),
    [(set(), "no A record"), ({"192.0.2.1"}, ""), ({"192.0.2.2"}, ""), ({"127.0.1.1"}, ""), ({"192.0.2.1", "192.0.2.3"}, "points to 192.0.2.3,")],
    ids=["none", "NAT", "load balancer", "the host's own name", "one of two is elsewhere"],
)
def test_whether_dns_points_here(monkeypatch, found, obstacle):
    monkeypatch.setattr(public, "resolve", {"a.org": found, "nat": {"192.0.2.1"}}.get)
    monkeypatch.setattr(public, "resolve_ipv6", lambda _name: set())
    answers = {"192.0.2.2": None, "192.0.2.3": Answer(error="silence")}
    monkeypatch.setattr(public.PublicCertificates, "wrong_answer", lambda _self, _name, address: answers[address])
    said = public.PublicCertificates("/srv", settings(addresses=["nat"])).obstacle("a.org")
    assert obstacle in said and bool(said) == bool(obstacle)


@pytest.mark.parametrize(("answer", "stops"), [(None, False), (Answer(error="silence"), False), (Answer(404), True)])
def test_an_aaaa_record_stops_an_order_if_another_server_answers_there(monkeypatch, answer, stops):
    monkeypatch.setattr(public, "resolve", lambda _name: {"192.0.2.1"})
    monkeypatch.setattr(public, "resolve_ipv6", lambda _name: {"2001:db8::9"})
    monkeypatch.setattr(public.PublicCertificates, "wrong_answer", lambda *_arguments: answer)
    said = public.PublicCertificates("/srv", settings(addresses=["own"])).obstacle("a.org")
    assert bool(said) == ("AAAA record points to 2001:db8::9" in said) == stops
