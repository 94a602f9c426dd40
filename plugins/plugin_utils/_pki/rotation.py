# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The replacement of a private CA, phase by phase.

Which phase it is in follows from two files, each written at once, so that a run killed at any moment is taken up where it was:

========  ======================  ==============
phase     certificates (trusted)  keys
========  ======================  ==============
none      old                     old (and new, where a run was killed as it began)
trust     old, new                old, new
leaves    new, old                old, new
forget    new                     old, new
none      new                     new
========  ======================  ==============

The first certificate is that of the CA which issues. Where the old key is lost, it is missing in each phase, and the old CA issues nothing meanwhile; LOST
stands before the new key, so that a key that belongs to another CA is not taken for one.

Private to this collection.
"""

from __future__ import annotations

import datetime
import typing as t

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import (
    CaKey,
    CertificateError,
    encrypted,
    load_key,
    private_keys,
    unsigned,
)

PHASES = ("none", "trust", "leaves", "forget")
# What each certificate's key is, by its place in the other file; -1 where it is lost.
ORDERS = {(0,): "none", (0, 1): "trust", (1, 0): "leaves", (1,): "forget", (-1,): "none", (-1, 0): "trust", (0, -1): "leaves"}
LOST = b"The key of the CA that this one replaces is lost.\n"


class Files(t.NamedTuple):
    """The content of ``ca.crt`` and ``ca.key``, and of a file that keeps the old CA once nothing trusts it any more."""

    certificates: bytes
    keys: bytes
    aside: bytes = b""


def phase_of(certificates: bytes, keys: bytes, passphrase: str) -> str:
    """The phase that the two files say."""
    order = _order(certificates, keys, passphrase)
    if order in ORDERS and (-1 not in order or not keys or keys.startswith(LOST)):
        return ORDERS[order]
    raise CertificateError("the certificates and keys of the CA are not what a rotation leaves. Restore both files from the same backup.")


def next_files(certificates: bytes, keys: bytes, passphrase: str, name: str, days: int, now: datetime.datetime) -> Files:
    """What the two files hold in the phase after this one. Keys are to be written first where they grow, last where they shrink."""
    phase = phase_of(certificates, keys, passphrase)
    found = [item.public_bytes(serialization.Encoding.PEM) for item in x509.load_pem_x509_certificates(certificates)]
    secret = private_keys(keys)
    lost = -1 in _order(certificates, keys, passphrase)
    if phase == "none":
        if len(secret) == (0 if lost else 1):
            secret.append(new_key(passphrase))
        return Files(found[0] + authority(load_key(secret[-1], passphrase), name, days, now), (LOST if lost else b"") + b"".join(secret))
    if phase == "trust":
        return Files(found[1] + found[0], keys)
    if phase == "leaves":
        # Without an old key that was the last phase: nothing is left to be put aside.
        return Files(found[0], keys, found[1] + b"".join(secret[:-1]))
    return Files(certificates, secret[1])


def new_key(passphrase: str) -> bytes:
    return encrypted(ec.generate_private_key(ec.SECP384R1()), passphrase)


def authority(key: CaKey, name: str, days: int, now: datetime.datetime) -> bytes:
    """A CA's certificate, signed by itself. Its name ends with the beginning of its key's identifier: two CAs of one name are hard to tell apart."""
    identifier = x509.SubjectKeyIdentifier.from_public_key(key.public_key()).digest.hex()
    return self_signed(key, f"{name[:55]} {identifier[:8]}", days, now)


def self_signed(key: CaKey, subject: str, days: int, now: datetime.datetime) -> bytes:
    certificate = (
        unsigned(subject, key, {"key_cert_sign", "crl_sign"}, now)
        .issuer_name(x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, subject)]))
        .not_valid_after(now + datetime.timedelta(days=days))
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .sign(key, hashes.SHA256())
    )
    return certificate.public_bytes(serialization.Encoding.PEM)


def _order(certificates: bytes, keys: bytes, passphrase: str) -> tuple[int, ...]:
    """Which key, by its place in its file, each certificate belongs to; -1 for none."""
    try:
        found = x509.load_pem_x509_certificates(certificates)
    except ValueError as exc:
        raise CertificateError("the CA's certificate is not in PEM form.") from exc
    public: list[t.Any] = [load_key(item, passphrase).public_key() for item in private_keys(keys)]
    if len(public) > 2:
        return ()
    return tuple(public.index(item.public_key()) if item.public_key() in public else -1 for item in found)
