# SPDX-License-Identifier: GPL-3.0-or-later
"""From OSV's bucket, here on the loopback, to the stand-in for each version of the scanner."""

import hashlib
import http.server
import os
import pathlib
import subprocess
import tempfile
import types

import advisories
import pytest
from osv_scanner import CACHES, OsvScanner
from people import served

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import image_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import REGISTRY_VARIABLES, access_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan import databases
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan.policy import Policy
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan.programs import Programs
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan.scanner import Scanner

IMAGE = image_of("example.org/shop@sha256:" + "a" * 64)
LIBRARY = {"ecosystem": "PyPI", "name": "example-library", "version": "1.0"}
FINDING = "TEST-4 in example-library 1.0 (CVSS 9.8, fixed in 2.0)"


@pytest.fixture
def stored(tmp_path):
    return advisories.write_database(tmp_path) / "osv-scanner/PyPI/all.zip"


@pytest.fixture
def bucket(stored, monkeypatch):
    state = types.SimpleNamespace(content=stored.read_bytes(), status=200, answers=[])

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            etag = f'"{hashlib.sha256(state.content).hexdigest()}"'
            status = 304 if self.headers["If-None-Match"] == etag else state.status
            state.answers.append(status)
            self.send_response(status if self.path == "/PyPI/all.zip" else 404)
            self.send_header("ETag", etag)
            self.end_headers()
            self.wfile.write(state.content if status == 200 else b"")

    with served(Handler) as port:
        monkeypatch.setattr(databases, "SOURCE", f"http://127.0.0.1:{port}")
        monkeypatch.setenv("no_proxy", "*")
        yield state


@pytest.fixture
def scanner(tmp_path, stored, monkeypatch):
    def make(program=None, update=False):
        monkeypatch.setattr(subprocess, "run", program or OsvScanner("2.2.2", [LIBRARY]))
        access = access_of(dict.fromkeys(REGISTRY_VARIABLES, ""))
        programs = Programs(pathlib.Path(tempfile.mkdtemp(dir=tmp_path)), access, "amd64")
        return Scanner(programs, Policy("high", False, True, []), [], [], tmp_path / "reports", tmp_path, 7, update)

    return make


def problems(scanner):
    return scanner.check(IMAGE)["problems"]


@pytest.mark.parametrize("version", CACHES)
def test_each_version_finds_the_databases(scanner, version):
    assert problems(scanner(OsvScanner(version, [LIBRARY]))) == [FINDING]


def test_the_scanner_loads_only_advisories_about_the_images_packages(tmp_path, scanner):
    others = [advisories.advisory(name, "PyPI", name, advisories.CRITICAL) for name in ("other", "Example_Library")]
    advisories.write_database(tmp_path, {"PyPI": [*others, *advisories.ADVISORIES["PyPI"]]})
    program = OsvScanner("2.2.2", [LIBRARY])
    assert (problems(scanner(program)), program.loaded) == ([FINDING], ["Example_Library", "TEST-4"])


def test_a_package_that_cannot_be_looked_up_needs_no_database_and_does_not_count(scanner):
    local = {"ecosystem": "", "name": "local", "version": ""}
    assert problems(scanner(OsvScanner("2.6.0", [local, LIBRARY]))) == [FINDING]
    assert problems(scanner(OsvScanner("2.6.0", [local])))[0].startswith("NO-PACKAGES")


def test_a_missing_database_hides_no_other_finding(scanner):
    program = OsvScanner("2.6.0", [{**LIBRARY, "ecosystem": "Go"}, LIBRARY])
    assert problems(scanner(program)) == ["there is no readable database for its Go packages", FINDING]


def test_a_scanner_that_looks_elsewhere_passes_no_image(scanner, monkeypatch):
    monkeypatch.setitem(CACHES, "next", ("ANOTHER_VARIABLE", "osv"))
    (problem,) = problems(scanner(OsvScanner("next", [LIBRARY])))
    assert problem == "it could not be scanned: osv-scanner has not read the database for PyPI"


def test_an_unchanged_database_is_fresh_and_is_asked_for_once_in_a_run(scanner, bucket, stored):
    assert problems(scanner(update=True)) == [FINDING]
    os.utime(stored, (0, 0))
    run = scanner(update=True)
    assert (problems(run), problems(run), bucket.answers) == ([FINDING], [FINDING], [200, 304])


def test_a_damaged_database_is_refused_and_fetched_again(scanner, bucket, stored):
    stored.unlink()
    assert problems(scanner(update=True)) == [FINDING]
    stored.write_bytes(bucket.content.replace(b"example-library", b"example-librarx"))
    assert problems(scanner()) == ["there is no readable database for its PyPI packages"]
    assert problems(scanner(update=True)) == [FINDING]


@pytest.mark.parametrize(("status", "cause"), [(503, "HTTP Error 503"), (200, "BadZipFile")])
def test_after_a_failed_update_the_stored_database_counts_until_it_is_stale(scanner, bucket, stored, status, cause):
    bucket.status, bucket.content = status, bucket.content[:100]
    run = scanner(update=True)
    assert problems(run) == [FINDING] and cause in run.updates["PyPI"]
    os.utime(stored, (0, 0))
    assert "days old" in problems(scanner(update=True))[0]
    assert list(stored.parent.iterdir()) == [stored]
