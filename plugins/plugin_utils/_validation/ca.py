# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The private CA: its certificate, its key, and the passphrase of that.

Private to this collection.
"""

from __future__ import annotations

import datetime
import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.local_files import read_optional
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import quantity, show

CA_SOON = datetime.timedelta(days=30)


def check_ca(
    findings: Findings, certificate: bytes, key: bytes | None, passphrase: str | None, now: datetime.datetime, directory: str, hosts: t.Iterable[str] = ()
) -> None:
    """The CA's certificate, and its key with the passphrase."""
    path = f"{directory}/ca.crt"
    fields: dict[str, t.Any] = {"variable": "platform_pki_dir", "value": show(path)}
    try:
        from cryptography import x509
        from cryptography.hazmat.primitives import serialization

        from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import private_keys
    except ImportError:
        fix = "Install the requirements: pip install -r requirements.txt."
        findings.add("CA_UNREADABLE", "The Python package cryptography is not installed on the controller.", hosts, fix=fix, **fields)
        return
    renew = f'Restore {directory} from its backup, or begin with a new CA, which takes the platform down for minutes: "A lost CA" in the README of role tls.'
    rotate = "playbooks/ca_rotation.yml replaces the CA while everything runs."
    try:
        # While the CA is replaced, the file holds the certificates of both, that of the one which issues first.
        cert, *others = x509.load_pem_x509_certificates(certificate)
    except ValueError as error:
        findings.add("CA_UNREADABLE", f"{path} is not a certificate: {error}", hosts, accepted="a certificate in PEM form", fix=renew, **fields)
        return
    begin, end = cert.not_valid_before_utc, cert.not_valid_after_utc
    if now > end:
        message = f"The private CA's certificate expired on {end:%Y-%m-%d %H:%M} UTC."
        findings.add("CA_EXPIRED", message, hosts, accepted="a certificate that is valid now", fix=renew, **fields)
    elif now < begin:
        message = f"The private CA's certificate is valid only from {begin:%Y-%m-%d %H:%M} UTC; the controller's clock says {now:%Y-%m-%d %H:%M}."
        fix = "Set the controller's clock, or make a new CA."
        findings.add("CA_NOT_YET_VALID", message, hosts, accepted="a certificate that is valid now", fix=fix, **fields)
    elif end - now < CA_SOON:
        message = f"The private CA's certificate expires on {end:%Y-%m-%d} ({quantity((end - now).days, 'day')} left)."
        findings.add("CA_EXPIRES_SOON", message, hosts, accepted="30 or more days", fix=rotate, **fields)
    if not _may_sign(x509, cert):
        message = f"{path} is not the certificate of a CA that may sign certificates."
        accepted = "basic constraints CA:TRUE and key usage keyCertSign"
        findings.add("CA_NOT_A_CA", message, hosts, accepted=accepted, fix=renew, **fields)
    if key is None:
        message = f"{directory}/ca.key is missing: certificates can be used, but none can be issued or renewed."
        fix = f"Restore ca.key from its backup. If it is lost, {rotate}"
        findings.add("CA_KEY_MISSING", message, hosts, accepted="the CA's encrypted key beside its certificate", fix=fix, **fields)
        return
    fields["value"] = show(f"{directory}/ca.key")
    if b"ENCRYPTED" not in key:
        message = f"{directory}/ca.key is not encrypted."
        fix = f"Encrypt it with platform_ca_passphrase: openssl pkcs8 -topk8 -v2 aes-256-cbc -in {directory}/ca.key -out {directory}/ca.key.new, then rename."
        findings.add("CA_KEY_PLAIN", message, hosts, accepted="an encrypted PKCS#8 key in PEM form", fix=fix, **fields)
        return
    if not passphrase:
        return
    try:
        # While the CA is replaced (playbooks/ca_rotation.yml), the file holds the keys of both.
        private = [serialization.load_pem_private_key(item, passphrase.encode()) for item in private_keys(key) or [key]]
    except (ValueError, TypeError):
        message = f"platform_ca_passphrase does not open {directory}/ca.key."
        fix = "Put the passphrase that the CA was made with into the vault, or restore the key that belongs to this one."
        fields.update(variable="platform_ca_passphrase", value=show(passphrase, True))
        findings.add("CA_PASSPHRASE", message, hosts, accepted="the passphrase that the key was encrypted with", fix=fix, **fields)
        return
    form = (serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    if not {item.public_key().public_bytes(*form) for item in [cert, *others]} & {item.public_key().public_bytes(*form) for item in private}:
        message = f"{directory}/ca.key does not belong to {path}."
        fix = "Restore both files from the same backup. Where a replacement of the CA was interrupted, run playbooks/ca_rotation.yml again."
        findings.add("CA_KEY_MISMATCH", message, hosts, accepted="the key of the certificate", fix=fix, **fields)


def _may_sign(x509: t.Any, cert: t.Any) -> bool:
    try:
        if not cert.extensions.get_extension_for_class(x509.BasicConstraints).value.ca:
            return False
        return bool(cert.extensions.get_extension_for_class(x509.KeyUsage).value.key_cert_sign)
    except x509.ExtensionNotFound as error:
        # A missing key usage restricts nothing, missing basic constraints make no CA.
        return bool(error.oid == x509.oid.ExtensionOID.KEY_USAGE)


def check_ca_files(findings: Findings, hosts: dict[str, t.Any]) -> None:
    directories: dict[tuple[str, str | None], list[str]] = {}
    for host, values in hosts.items():
        if isinstance(values.get("platform_pki_dir"), str):
            directories.setdefault((values["platform_pki_dir"], values.get("platform_ca_passphrase")), []).append(host)
    now = datetime.datetime.now(datetime.UTC)
    for (directory, passphrase), names in directories.items():
        try:
            certificate = read_optional(os.path.join(directory, "ca.crt"))
            key = read_optional(os.path.join(directory, "ca.key"))
        except OSError as error:
            fields = {"variable": "platform_pki_dir", "value": show(directory), "accepted": "files that the controller's user may read"}
            findings.add("CA_UNREADABLE", f"The private CA cannot be read: {error}", names, fix="Correct owner and mode of the files.", **fields)
            continue
        if certificate is not None:
            check_ca(findings, certificate, key, passphrase if isinstance(passphrase, str) else None, now, directory, names)
