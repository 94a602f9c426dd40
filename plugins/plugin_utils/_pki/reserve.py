# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sign the successors of a leaf certificate in advance, so that its host can renew it without any key that signs.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import datetime

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from ansible_collections.novacorrente.platform.plugins.module_utils._base.certificate_series import Leaf
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import CaKey, signed, stated

DAY = 86400
# Bounds the reserve of very short-lived certificates.
MOST = 200


@dataclasses.dataclass(frozen=True)
class Terms:
    """In days: how long a leaf lives, how much of that is left when it is replaced, and how far the reserve must reach.

    ``restarts`` says that its server has to restart for a new one.
    """

    days: float
    renew_days: float
    reserve_days: float
    restarts: bool = False

    def __str__(self) -> str:
        return f"{self.days:g} {self.renew_days:g} {self.reserve_days:g}"

    def until(self, now: float, ca_expires: float) -> float:
        """A reserve that ends before this is refilled."""
        return min(now + min(self.reserve_days, MOST / 2 * (self.days - self.renew_days)) * DAY, ca_expires)

    def schedule(self, expires: float, now: float, ca_expires: float) -> list[tuple[float, float]]:
        """When each successor of a leaf is due, and when it expires. They reach half as far again as they must, so that most runs add none."""
        goal = min(now + 1.5 * (self.until(now, ca_expires) - now), ca_expires)
        found: list[tuple[float, float]] = []
        if expires > now + 1.1 * self.days * DAY and not self.restarts:
            # The lifetime was shortened, which takes effect at once. That would restart all such servers together.
            expires = now
        while expires < goal or (not found and expires < ca_expires):
            due = max(expires - self.renew_days * DAY, now)
            expires = min(due + self.days * DAY, ca_expires)
            found.append((due, expires))
        return found


def identity_of(certificate: x509.Certificate) -> str:
    return certificate.fingerprint(hashes.SHA256()).hex()[:32]


def leaf_of(certificate: x509.Certificate, key: CaKey, due: float) -> Leaf:
    plain = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    text = certificate.public_bytes(serialization.Encoding.PEM).decode().strip()
    return Leaf(text, plain.decode().strip(), due, certificate.not_valid_after_utc.timestamp())


def successors(first: x509.Certificate, schedule: list[tuple[float, float]], ca: x509.Certificate, ca_key: CaKey) -> list[Leaf]:
    """Each has the names of the first and a key of its own, and is not valid until shortly before it is due."""
    common_name = str(first.subject.get_attributes_for_oid(NameOID.COMMON_NAME)[0].value)
    found = []
    for due, expires in schedule:
        key = ec.generate_private_key(ec.SECP256R1())
        begin, end = (datetime.datetime.fromtimestamp(moment, datetime.UTC) for moment in (due, expires))
        found.append(leaf_of(signed(common_name, stated(first), key, ca, ca_key, begin, end), key, due))
    return found
