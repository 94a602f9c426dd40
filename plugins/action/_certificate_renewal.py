# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import base64
import dataclasses
import json
import os
import time
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.certificate_series import Series
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import read_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import (
    PRIVATE_KEY,
    CertificateError,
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
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.reserve import Terms, identity_of, leaf_of, successors

Values = dict[str, t.Any]

ARGUMENTS = {
    "root": {"type": "path", "default": "/srv/platform"},
    "order": {"type": "bool", "default": False},
    "certificates": {"type": "list", "elements": "dict", "default": []},
    "ca": {"type": "dict", "default": {}},
    "lifetimes": {"type": "dict", "default": {}},
    "public": {"type": "dict", "default": {}},
}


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
            if pem and row["reserve"] and lifetimes["reserve_days"] and issued_by(load_first(pem, row["path"]), self.ca):
                days = leaf_days(row, lifetimes["days"], int(lifetimes["spread_days"]), lifetimes["reserve_days"])
                name = os.path.basename(row["path"]).removesuffix(".pem")
                renew_days = host_renew_days(row, lifetimes["renew_days"])
                terms = Terms(days, renew_days, lifetimes["reserve_days"], row["restart"])
                self.files[identity_of(load_first(pem, row["path"]))] = (name, pem, terms)

    def wanted(self) -> Values:
        found = {}
        for identity, (_name, _pem, terms) in self.files.items():
            found[identity] = {"terms": str(terms), "until": terms.until(self.now, self.ca.not_valid_after_utc.timestamp())}
        return found

    def sign(self, lacking: t.Mapping[str, float]) -> list[Values]:
        """``lacking`` has the expiry of the leaf that the host uses, or 0."""
        stored = read_file(self.paths["key"])
        if stored is None:
            raise KeyMissing(f"there is no CA key {self.paths['key']}. If it is lost, playbooks/ca_rotation.yml replaces the CA.")
        ca_key = load_ca_key(stored, self.paths["passphrase"], self.ca)
        found = []
        for identity, expires in lacking.items():
            name, pem, terms = self.files[identity]
            certificate = load_first(pem, name)
            first = leaf_of(certificate, load_key(private_keys(pem)[0], self.paths["passphrase"]), 0)
            schedule = terms.schedule(expires or first.expires, self.now, self.ca.not_valid_after_utc.timestamp())
            found.append(dataclasses.asdict(Series(identity, name, str(terms), [first, *successors(certificate, schedule, self.ca, ca_key)])))
        return found


def earlier_certificate(path: str, passphrase: str) -> Values | None:
    """The public certificate that an earlier release has ordered on the controller, for the hosts to take over."""
    pem = read_file(path) if path else None
    if pem is None:
        return None
    certificate = load_first(pem, path)
    key = leaf_of(certificate, load_key(private_keys(pem)[0], passphrase), 0).key
    directory = (read_file(os.path.join(os.path.dirname(path), "directory.url")) or b"").decode().strip()
    return {"names": sorted(stated(certificate).names), "pem": f"{PRIVATE_KEY.sub(b'', pem).decode().strip()}\n{key}\n", "directory": directory}


class ActionModule(ActionBase):
    """Asks the host which series lack successors, and signs only those."""

    def run(self, tmp: str | None = None, task_vars: Values | None = None) -> Values:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        try:
            answer = self._call({"order": True}, task_vars) if args["order"] else self._configure(args, task_vars)
        except CertificateError as exc:
            raise AnsibleActionFail(f"certificate_renewal: {exc}") from exc
        return {**result, **answer}

    def _call(self, arguments: Values, task_vars: Values | None) -> Values:
        return dict(self._execute_module(module_name="novacorrente.platform._certificate_renewal", module_args=arguments, task_vars=task_vars))

    def _configure(self, args: Values, task_vars: Values | None) -> Values:
        reserve, public = Reserve(args), dict(args["public"])
        earlier = earlier_certificate(public.pop("earlier", ""), args["ca"]["passphrase"])

        def send(series: list[Values]) -> Values:
            payload = base64.b64encode(json.dumps({"series": series, "public": public, "earlier": earlier}).encode()).decode()
            return self._call({"root": args["root"], "wanted": reserve.wanted(), "payload": payload}, task_vars)

        answer = send([])
        if not answer.get("lacking"):
            return answer
        try:
            series = reserve.sign(answer["lacking"])
        except KeyMissing as exc:
            return {**answer, "problems": [*answer["problems"], f"no successors of the certificates were signed, as {exc}"]}
        return send(series)
