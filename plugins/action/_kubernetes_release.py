# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Does for an application in a cluster what the module release does on a host.

It uses server-side apply, and removes the objects that a release no longer has.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import FAIL, UNKNOWN
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import REFUSED, ClusterError
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import CURRENT
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import client_certificate, ownership
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import image_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import REGISTRY_VARIABLES, Applications, access_of, former_clusters
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import clusters_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import STEP_COMMANDS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.playbook_options import names_in
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import access, former, objects
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.namespace import Cluster
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.releases import Member, Result, Wanted, api_of, deployed

STATES = ["staged", "before_deploy", "active", "reverted", "retired", "restricted", "proven", "reported", "removed", "leftovers"]
STATES += ["stopped", "noted", *STEP_COMMANDS, "command"]
# The keys of an application's record that a cluster stores.
NOTED = ("data_name", "origin", "data", "accounts")
ARGUMENTS = {
    "state": {"type": "str", "choices": STATES, "default": "staged"},
    "tier": {"type": "str", "default": ""},
    "cluster": {"type": "str", "default": ""},
    "release": {"type": "str", "default": ""},
    "recorded": {"type": "bool", "default": False},
    "restarted": {"type": "str", "default": ""},
    "set": {"type": "str", "default": ""},
    "argv": {"type": "list", "elements": "str"},
}


class ActionModule(ActionBase):
    """Works in the controller's process, so no secret becomes an argument of a module."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(ARGUMENTS, required_if=[("state", "command", ["argv"])])
        self._applications = Applications(task_vars or {}, self._templar)
        self._present = clusters = plain(clusters_of(self._applications.inventory)[0])
        if args["state"] in ("leftovers", "removed"):
            clusters = {**plain(former_clusters(self._applications.inventory)), **clusters}
        name = args["cluster"] or self._cluster_of(args["tier"])
        if name not in clusters:
            raise AnsibleActionFail(f"tier is {args['tier']!r} and cluster is {name!r}. Accepted is an application on a cluster of platform_kubernetes.")
        try:
            of_all = {"leftovers": self._leftovers, "noted": self._note}.get(args["state"])
            found = of_all(clusters[name]) if of_all else self._act(args, clusters[name])
        except ClusterError as error:
            # A cluster that cannot be asked says nothing against a release.
            verdict = FAIL if error.code == REFUSED else UNKNOWN
            found = {"failed": True, "verdict": verdict, "msg": f"Cluster {name}: {error} ({error.code})"}
        return {**result, **found}

    def _cluster_of(self, tier: str) -> str:
        return str((self._applications.catalog.get(tier, {}).get("remote") or {}).get("name", ""))

    def _leftovers(self, cluster: Cluster) -> Result:
        is_former = cluster["name"] not in self._present
        states = former.states_in(cluster, self._present.values()) if is_former else deployed(api_of(cluster), cluster)
        rows = []
        for name, state in states.items():
            if self._cluster_of(name) != cluster["name"]:
                place = {"name": name, "cluster": cluster["name"], "networks": cluster["networks"]}
                rows.append({**place, "uses": state["uses"], "warning": state.get("warning", "")})
        for warning in filter(None, (row["warning"] for row in rows)):
            self._display.warning(warning)
        records = {name: state.get("record", {}) for name, state in states.items()}
        return {"changed": False, "leftovers": rows, "records": records, "refusals": self._refusals(records)}

    def _refusals(self, records: t.Mapping[str, ownership.Values]) -> list[str]:
        """Why the inventory would let applications of a cluster go on without their data."""
        if not any(records.values()):
            return []
        applications = self._applications
        wanted = {name: applications.wanted(name, None) for name in applications.outlines}
        # The applications on hosts are known too, so that none of them counts as new.
        unknown: ownership.Values = {}
        others = {host: dict.fromkeys(report["apps"], unknown) for host, report in applications.reports.items()}
        allowed = names_in(applications.inventory.value("leave_data", ""))
        found = ownership.problems({**others, "": records}, wanted, allowed)
        return [f"{problem.variable} {problem.problem}. {problem.fix} ({problem.code})" for problem, _host in found]

    def _note(self, cluster: Cluster) -> Result:
        api, changed = api_of(cluster), False
        for name in () if self._task.check_mode else self._applications.outlines:
            if self._cluster_of(name) == cluster["name"]:
                wanted = self._applications.wanted(name, None)
                changed |= Member(api, cluster, name).note(plain({key: wanted[key] for key in NOTED}))
        return {"changed": changed}

    def _act(self, args: dict[str, t.Any], cluster: Cluster) -> Result:
        state, tier, dry = args["state"], str(args["tier"]), bool(self._task.check_mode)
        member = Member(api_of(cluster), cluster, tier)
        if state == "staged":
            if refusals := self._refusals({tier: member.state.get("record", {})}):
                raise ClusterError(REFUSED, " ".join(refusals))
            found = member.stage(self._wanted(member), args["restarted"])
            # A real run reports the change when it makes it.
            return {**found, "changed": found["state"] != CURRENT and (dry or bool(self._task.diff))}
        if state == "removed":
            return member.remove(dry)
        if state == "reported" or dry:
            return member.report()
        if state == "stopped":
            return member.stop()
        if state == "restricted":
            return member.restrict()
        if state == "before_deploy":
            return member.before_deploy(self._wanted(member))
        if state in STEP_COMMANDS:
            return member.step_command(state, args["release"])
        if state == "command":
            return member.command(plain(args["argv"]))
        if state == "active":
            return member.activate(args["release"], None if args["recorded"] else self._wanted(member), args["restarted"])
        return member.revert(args["release"]) if state == "reverted" else member.retire() if state == "retired" else member.record_known_good(args["set"])

    def _wanted(self, running: Member) -> Wanted:
        api, tier = running.api, running.app
        value, member = self._applications.inventory.value, self._applications.member(tier)
        cluster = access.with_listeners(api, running.cluster)
        member = dataclasses.replace(member, app=access.with_scheme(member.app, api.get("Service", running.name)))
        builder = objects.Builder(member, cluster, value("__app_kubernetes_proxy_files", {}), value("platform_time_zone", "Etc/UTC"))
        registries = {image_of(reference).registry for reference in (member.image.reference, member.proxy_image) if reference}
        logins = {name: login for name, login in access_of({each: value(each, "") for each in REGISTRY_VARIABLES}).logins.items() if name in registries}
        tls, routed = {"ca.crt": value("__platform_authorities", "") + "\n"}, builder.inbound and bool(member.app["routes"])
        if builder.inbound:
            certificates = [client_certificate.public(seed, access.EDGE) for seed in dict.fromkeys(self._applications.seeds())]
            tls["proxy.pem"] = value("__app_kubernetes_certificate", "") or ""
            tls[access.EDGE_CERTIFICATES] = "".join(certificates)
            tls[access.ADMITS] = access.admitted(api.get("Secret", f"{running.name}-tls"), certificates, routed)
        live, unrestricted = objects.live_objects(cluster, tier, tls, logins), routed and tls[access.ADMITS] == access.ANYONE
        return Wanted(*plain([builder.release(), live, self._applications.catalog[tier]["uses"], unrestricted]))
