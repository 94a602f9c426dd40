#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Audits a host with Lynis, ssh-audit and OpenSSL, or checks what it can reach.

The filter _audit_report evaluates the result. Lynis also refreshes the package lists.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _host_audit, short_description: Private, description: It may change.}"

import concurrent.futures
import json
import os
import pathlib

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._host.audit import (
    container_profile,
    listening_ports,
    lynis_report,
    reach,
    ssh_findings,
    tls_findings,
)


def profile_options(module: AnsibleModule) -> list[str]:
    default, detect = pathlib.Path("/etc/lynis/default.prf"), module.get_bin_path("systemd-detect-virt")
    if not default.exists() or not detect or module.run_command([detect, "--container"])[0]:
        return []
    profile = pathlib.Path(module.tmpdir, "container.prf")
    profile.write_text(container_profile(default.read_text(encoding="utf-8")), encoding="utf-8")
    return ["--profile", str(profile)]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "targets": {"type": "list", "elements": "str"},
            "address": {"type": "str", "default": "127.0.0.1"},
            "ssh_port": {"type": "int", "default": 22},
            "tls_ports": {"type": "list", "elements": "int", "default": []},
        },
        supports_check_mode=True,
    )
    params = module.params
    if params["targets"] is not None:
        with concurrent.futures.ThreadPoolExecutor(64) as pool:
            module.exit_json(changed=False, reached=dict(zip(params["targets"], pool.map(reach, params["targets"]))))
    lynis, ssh_audit = (module.get_bin_path(name, required=True) for name in ("lynis", "ssh-audit"))
    report = os.path.join(module.tmpdir, "report.dat")
    options = ["--cronjob", "--quiet", "--skip-plugins", "--report-file", report, *profile_options(module)]
    module.run_command([lynis, "audit", "system", *options], cwd="/")
    _code, answer, _errors = module.run_command([ssh_audit, "--json", "--skip-rate-test", "--port", str(params["ssh_port"]), params["address"]])
    try:
        with open(report, encoding="utf-8", errors="replace") as stream:
            index, findings = lynis_report(stream.read())
        findings += ssh_findings(json.loads(answer))
    except (OSError, ValueError, KeyError) as error:
        module.fail_json(msg=f"Lynis or ssh-audit has not finished its report: {error!r}. {answer[:200]}")
    findings += [finding for port in params["tls_ports"] for finding in tls_findings(params["address"], port)]
    listening = listening_ports(module.run_command(["ss", "--no-header", "--listening", "--tcp", "--numeric"], check_rc=True)[1])
    module.exit_json(changed=False, index=index, findings=findings, listening=listening)


if __name__ == "__main__":
    main()
