# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificate by which pods know the edge. Pure.

It follows from platform_app_secret, so it is not stored and does not expire. The platform's CA does not sign it:
pods would then admit every other holder of a client certificate, and those servers would admit the edge.
"""

from __future__ import annotations

import datetime
import hmac

from cryptography import x509
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.x509.oid import NameOID

BEGIN, END = (datetime.datetime(year, 1, 1, tzinfo=datetime.UTC) for year in (2020, 9999))


def key_of(seed: str, client: str) -> Ed25519PrivateKey:
    return Ed25519PrivateKey.from_private_bytes(hmac.digest(seed.encode(), f"TLS client/{client}".encode(), "sha256"))


def public(seed: str, client: str) -> str:
    """Always the same text, since Ed25519 signs without randomness."""
    key, name = key_of(seed, client), x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, client)])
    unsigned = (
        x509.CertificateBuilder(name, name, key.public_key(), 1, BEGIN, END)
        # By these OpenSSL tells two of the same name apart.
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(key.public_key()), critical=False)
    )
    return unsigned.sign(key, None).public_bytes(serialization.Encoding.PEM).decode()


def with_key(seed: str, client: str) -> str:
    form = (serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return public(seed, client) + key_of(seed, client).private_bytes(*form).decode()
