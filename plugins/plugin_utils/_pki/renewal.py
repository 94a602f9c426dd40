# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a host what it needs to renew its certificates: their successors, and the settings of the public ones."""

from __future__ import annotations

import base64
import dataclasses
import json
import os
import time
import typing as t

from ...module_utils._base.certificate_series import Series
from ...module_utils._base.tree import read_file
from .certificates import (
    PRIVATE_KEY,
    KeyMissing,
    host_renew_days,
    issued_by,
    leaf_days,
    load_ca_key,
    load_first,
    load_key,
    private_keys,
    stated,
)
from .reserve import Terms, identity_of, leaf_of, successors

Values = dict[str, t.Any]


class Reserve:
    """The leaves of one host that it renews itself, by the identity of their series."""

    def __init__(self, args: Values) -> None:
        self.now, self.paths = time.time(), args["ca"]
        self.files: dict[str, tuple[str, bytes, Terms]] = {}
        authority = read_file(self.paths["certificate"])
        # In check mode there may be no CA and no leaves yet.
        if authority is None:
            return
        self.ca = load_first(authority, self.paths["certificate"])
        lifetimes = {name: float(value) for name, value in args["lifetimes"].items()}
        for row in args["certificates"]:
            pem = read_file(row["path"])
            is_renewed = row["reserve"] and lifetimes["reserve_days"]
            if pem and is_renewed and issued_by(load_first(pem, row["path"]), self.ca):
                days = leaf_days(row, lifetimes["days"], int(lifetimes["spread_days"]), lifetimes["reserve_days"])
                name = os.path.basename(row["path"]).removesuffix(".pem")
                renew_days = host_renew_days(row, lifetimes["renew_days"])
                terms = Terms(days, renew_days, lifetimes["reserve_days"], row["restart"])
                self.files[identity_of(load_first(pem, row["path"]))] = (name, pem, terms)

    def wanted(self) -> Values:
        found, expires = {}, self.ca.not_valid_after_utc.timestamp() if self.files else 0
        for identity, (_name, _pem, terms) in self.files.items():
            found[identity] = {"terms": str(terms), "until": terms.until(self.now, expires)}
        return found

    def sign(self, lacking: t.Mapping[str, float]) -> list[Values]:
        """``lacking`` has the expiry of the leaf that the host uses, or 0."""
        stored = read_file(self.paths["key"])
        if stored is None:
            advice = "If it is lost, playbooks/ca_rotation.yml replaces the CA."
            raise KeyMissing(f"there is no CA key {self.paths['key']}. {advice}")
        ca_key = load_ca_key(stored, self.paths["passphrase"], self.ca)
        found = []
        for identity, expires in lacking.items():
            name, pem, terms = self.files[identity]
            certificate = load_first(pem, name)
            first = leaf_of(certificate, load_key(private_keys(pem)[0], self.paths["passphrase"]), 0)
            schedule = terms.schedule(expires or first.expires, self.now, self.ca.not_valid_after_utc.timestamp())
            leaves = [first, *successors(certificate, schedule, self.ca, ca_key)]
            found.append(dataclasses.asdict(Series(identity, name, str(terms), leaves)))
        return found


def earlier_certificate(path: str, passphrase: str) -> Values | None:
    """The public certificate that an earlier release has ordered on the controller, for the hosts to take over."""
    pem = read_file(path) if path else None
    if pem is None:
        return None
    certificate = load_first(pem, path)
    key = leaf_of(certificate, load_key(private_keys(pem)[0], passphrase), 0).key
    directory = (read_file(os.path.join(os.path.dirname(path), "directory.url")) or b"").decode().strip()
    chain = PRIVATE_KEY.sub(b"", pem).decode().strip()
    return {"names": sorted(stated(certificate).names), "pem": f"{chain}\n{key}\n", "directory": directory}


def configure(args: Values, call: t.Callable[[Values], Values]) -> Values:
    """Asks the host which series lack successors, and signs only those. Raises CertificateError.

    ``call`` runs the module _certificate_renewal there.
    """
    reserve, public = Reserve(args), dict(args["public"])
    earlier = earlier_certificate(public.pop("earlier", ""), args["ca"]["passphrase"])

    def send(series: list[Values]) -> Values:
        payload = base64.b64encode(json.dumps({"series": series, "public": public, "earlier": earlier}).encode())
        return call({"root": args["root"], "wanted": reserve.wanted(), "payload": payload.decode()})

    answer = send([])
    if not answer.get("lacking"):
        return answer
    try:
        series = reserve.sign(answer["lacking"])
    except KeyMissing as error:
        problem = f"no successors of the certificates were signed, as {error}"
        return {**answer, "problems": [*answer["problems"], problem]}
    return send(series)
