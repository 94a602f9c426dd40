# SPDX-License-Identifier: GPL-3.0-or-later
"""A host follows its ACME server's advice on when to renew. The server is on loopback, and answers as RFC 9773 says."""

import datetime
import http.server
import json
import threading

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.novacorrente.platform.plugins.module_utils._base import certificate_series
from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso
from ansible_collections.novacorrente.platform.plugins.module_utils._host import public_certificates as public
from ansible_collections.novacorrente.platform.plugins.module_utils._host import renewal_info

DAY, BEGIN = 86400, 1_800_000_000
# The example in section 4.1 of the RFC.
KEY, SERIAL = bytes.fromhex("69885B6B87464041E1B37B847BA0AE2CDE01C8D4"), 0x87654321
NAME = "aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE"


def certificate(begins):
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name.from_rfc4514_string("CN=a.org")
    dates = [datetime.datetime.fromtimestamp(begins + days * DAY, datetime.UTC) for days in (0, 64)]
    builder = x509.CertificateBuilder(name, name, key.public_key(), SERIAL, *dates)
    builder = builder.add_extension(x509.AuthorityKeyIdentifier(KEY, None, None), critical=False)
    return builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()


def window(start, end):
    return {"suggestedWindow": {"start": iso(BEGIN + start * DAY), "end": iso(BEGIN + end * DAY)}}


class Issuer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.paths.append(self.path)
        body = self.server.answers.get(self.path)
        self.send_response(200 if body else 404)
        self.send_header("Retry-After", "21600")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


@pytest.fixture
def issuer(tmp_path, monkeypatch):
    """Its `renews(day)` runs the host's check, and says whether that has ordered a certificate."""
    monkeypatch.setattr(certificate_series, "STATE", str(tmp_path))
    with http.server.HTTPServer(("127.0.0.1", 0), Issuer) as server:
        url = f"http://127.0.0.1:{server.server_port}"
        server.paths, server.answers = [], {"/directory": {"renewalInfo": f"{url}/info"}}
        edge = public.PublicCertificates("/srv", public.Settings("edge", f"{url}/directory", ["a.org"], [], [], 0))
        edge.adopt(["a.org"], certificate(BEGIN), edge.settings.directory)
        monkeypatch.setattr(edge, "obstacle", lambda _name: "")

        def renews(day):
            monkeypatch.setattr(edge, "obtain", lambda _name: certificate(BEGIN + day * DAY))
            return bool(edge.order_due(BEGIN + day * DAY, False)[0])

        server.renews = renews
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield server
        server.shutdown()


def test_a_certificate_that_will_be_revoked_is_replaced_once(issuer):
    issuer.answers[f"/info/{NAME}"] = window(41, 43)
    assert not issuer.renews(10)
    issuer.answers[f"/info/{NAME}"] = window(9, 10)
    assert not issuer.renews(10.2) and issuer.paths == ["/directory", f"/info/{NAME}"]
    assert issuer.renews(10.3)
    assert not issuer.renews(10.4)


def test_the_advice_stays_while_the_server_fails(issuer):
    issuer.answers[f"/info/{NAME}"] = window(20, 21)
    assert not issuer.renews(10)
    issuer.answers.clear()
    assert [issuer.renews(day) for day in (19.9, 21)] == [False, True]


@pytest.mark.parametrize("answer", [None, ["list"], {"suggestedWindow": {"start": 1}}, window(2, 1), window(70, 71)])
def test_without_usable_advice_the_last_third_counts(issuer, answer):
    issuer.answers[f"/info/{NAME}"] = answer
    assert [issuer.renews(day) for day in (42, 43)] == [False, True]


@given(st.datetimes(datetime.datetime(2000, 1, 1)), st.integers(-720, 720), st.sampled_from(["seconds", "auto"]))
def test_a_time_is_read_with_any_offset_and_fraction(local, minutes, precision):
    moment = local.replace(tzinfo=datetime.timezone(datetime.timedelta(minutes=minutes)))
    stamp = moment.isoformat(timespec=precision).replace("+00:00", "Z")
    assert renewal_info.seconds_of(stamp) == moment.replace(microsecond=0).timestamp()
