# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificate that clients are shown, where the operator gives one.

Private to this collection.
"""

from __future__ import annotations

import datetime
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import listing, show


def check_edge_certificate(findings: Findings, hosts: Hosts, now: datetime.datetime) -> None:
    """Certificate and key of each host that has one of the operator's. What the role ``tls`` makes is empty here."""
    for host, values in hosts.items():
        certificate, key = (str(values.get(name) or "") for name in ("edge_certificate", "edge_certificate_key"))
        for variable, problem, accepted in _problems(certificate, key, str(values.get("platform_domain")), now) if certificate else ():
            findings.add(
                "EDGE_CERTIFICATE",
                f"{variable} {problem}.",
                host,
                variable=variable,
                value=show(values.get(variable), True),
                accepted=accepted,
                fix="Give edge_certificate and edge_certificate_key as the authority issued them, the certificate first and its chain after it.",
            )


def _problems(pem: str, key: str, domain: str, now: datetime.datetime) -> t.Iterator[tuple[str, str, str]]:
    """Variable, what is wrong with it, what is accepted."""
    try:
        from cryptography import x509
        from cryptography.hazmat.primitives import serialization

        from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import issued_by, stated
    except ImportError:
        # The check of the private CA says so.
        return
    try:
        certificate, *chain = x509.load_pem_x509_certificates(pem.encode())
        names = stated(certificate).names
    except ValueError:
        yield "edge_certificate", "cannot be read", "certificates in PEM form"
        return
    begin, end = certificate.not_valid_before_utc, certificate.not_valid_after_utc
    if not begin <= now <= end:
        yield "edge_certificate", f"is valid from {begin:%Y-%m-%d %H:%M} to {end:%Y-%m-%d %H:%M} UTC only", "a certificate that is valid now"
    if not names & {domain, f"*.{domain.partition('.')[2]}"}:
        yield "edge_certificate", f"is for {listing(sorted(names)) or 'no name'}", f"a certificate for platform_domain, {domain}"
    # No public authority signs with its root, and what it issues is in public logs. Which root of their own the hosts trust is not known here.
    public = any(isinstance(extension.value, x509.PrecertificateSignedCertificateTimestamps) for extension in certificate.extensions)
    if not any(issued_by(certificate, issuer) for issuer in chain) if chain else public:
        yield "edge_certificate", "lacks the certificate of the authority that issued it", "the certificate, followed by its chain"
    try:
        fits = serialization.load_pem_private_key(key.encode(), None).public_key() == certificate.public_key()
    except (ValueError, TypeError):
        yield "edge_certificate_key", "cannot be read", "a private key in PEM form, without a passphrase"
        return
    if not fits:
        yield "edge_certificate_key", "belongs to another certificate", "the key of edge_certificate"
