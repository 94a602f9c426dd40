# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The codes of findings: how grave each is, and whether an operator may accept it.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import re
import typing as t

ERROR = "error"
WARNING = "warning"


@dataclasses.dataclass(frozen=True)
class Code:
    """One kind of finding. C(acceptable) says whether an operator may take the risk through platform_accept_risks."""

    level: str
    acceptable: bool
    summary: str
    is_decision: bool = False


def _decision(acceptable: bool, summary: str) -> Code:
    """Returns an error that a platform can run with. A run that only brings back what ran shows it as a warning."""
    return Code(ERROR, acceptable, summary, is_decision=True)


def too_few_code(tier: str, noun: str) -> str:
    return f"{tier}_TOO_FEW_{noun}".upper().replace("-", "_")


def zone_loss_code(tier: str) -> str:
    return f"{tier}_ZONE_LOSS".upper().replace("-", "_")


def _tier_codes(noun: str, tiers: t.Iterable[str]) -> dict[str, Code]:
    codes = {}
    for tier in tiers:
        codes[too_few_code(tier, noun)] = Code(ERROR, True, f"The cluster {tier} does not survive the loss of a host.")
        codes[zone_loss_code(tier)] = _decision(True, f"The cluster {tier} does not survive the loss of a zone.")
    return codes


def code_of(code: str) -> Code | None:
    """An entry of CODES, or one of the two codes that every other tier has."""
    match = re.fullmatch(r"(\w+)_(?:TOO_FEW_(\w+)|ZONE_LOSS)", code)
    return CODES.get(code) or (_tier_codes(match[2] or "HOSTS", [match[1].lower()]).get(code) if match else None)


# Stable names: inventories refer to them, docs/validation.md lists them in this order, and so does a report.
CODES: dict[str, Code] = {
    "INVENTORY_UNPARSED": Code(ERROR, True, "An inventory source is missing or cannot be parsed, while another one has hosts."),
    "HOST_NAME_INVALID": Code(ERROR, False, "A host's name has characters that certificates and configuration files cannot hold."),
    "VARIABLE_PLACEHOLDER": Code(ERROR, True, "A variable still has the value `change-me`."),
    "VARIABLE_MISSING": Code(ERROR, False, "A required variable is not defined."),
    "VARIABLE_TYPE": Code(ERROR, False, "A value does not have the type that the role accepts."),
    "VARIABLE_VALUE": Code(ERROR, False, "A value is not among those that the role accepts."),
    "VARIABLE_TEMPLATE": Code(ERROR, False, "A variable cannot be resolved, mostly because it refers to an undefined one."),
    "VARIABLE_REMOVED": _decision(False, "A variable of an earlier version is set, and would have no effect."),
    "VARIABLE_UNKNOWN": Code(ERROR, True, "A variable has the prefix of a role, but no role knows it."),
    "VARIABLE_SIMILAR": _decision(True, "A variable that nobody knows is spelled almost like one of a role."),
    "VARIABLE_PASTED": _decision(True, "A value is in curly quotes, or has an invisible character at an end."),
    "PRESET_SETTING": Code(ERROR, True, "The example's program would refuse a setting of its preset."),
    "PRESET_NO_MATCH": _decision(True, "A preset's setting names a table, a file or an origin that is not there."),
    "FIRST_RUN_PENDING": Code(WARNING, False, "The first deployment has yet to create the secrets and the images."),
    "RISK_UNKNOWN": Code(ERROR, False, "platform_accept_risks names something that is not an acceptable code."),
    "TIER_INVALID": Code(ERROR, False, "platform_extra_tiers names a role that does not exist, or whose descriptor is not valid."),
    "GROUP_MISSING": Code(ERROR, False, "A group that the platform needs does not exist or is empty."),
    "SERVICE_UNUSED": Code(WARNING, True, "No application uses a store. It is not reported once it is accepted."),
    "GROUP_UNUSED": _decision(False, "A group has the name of a tier that runs only where a variable turns it on, and that is not set."),
    "ADDRESS_INVALID": Code(ERROR, False, "A host's address or the virtual address is not an IPv4 address, or a DNS name with one."),
    "ADDRESS_DUPLICATE": Code(ERROR, False, "Two hosts have the same address."),
    "VIP_IS_HOST_ADDRESS": Code(ERROR, False, "The virtual address is also the address of a host."),
    "VIP_OTHER_NETWORK": Code(WARNING, False, "The virtual address does not seem to be in the network of the edge hosts."),
    "VIP_LOCAL": Code(ERROR, False, "A setting needs a virtual address that other hosts reach, not the local one."),
    "VIP_CHANGED": Code(ERROR, True, "Several edge hosts would change their virtual address, or one would lose it."),
    "VIP_IN_USE": Code(ERROR, True, "Another machine answers at the new virtual address."),
    "VIP_NOT_DELIVERED": Code(ERROR, True, "The network does not let an edge host hold the new virtual address."),
    "SITE_ADDRESS_CLOSED": Code(ERROR, True, "An edge host's own address would be closed while visitors may use it."),
    # A runbook gives these settings while hosts are down.
    "SETTING_SUPERSEDED": Code(WARNING, False, "A setting for one host is in the way on three or more."),
    "NETWORK_INVALID": Code(ERROR, False, "A network is not in CIDR form."),
    "NETWORK_OVERLAP": Code(ERROR, True, "The containers' address pool overlaps with addresses in use."),
    "OPERATIONS_NETWORKS_EMPTY": _decision(True, "No network of operators is given, and the controller does not use the SSH tunnel."),
    "DOMAIN_INVALID": Code(ERROR, False, "The public name is no full host name, or Let's Encrypt cannot certify it."),
    "TIME_ZONE_UNKNOWN": Code(ERROR, False, "The time zone is not in the controller's time zone data base."),
    "PORT_CONFLICT": Code(ERROR, True, "Two tiers on one host want the same port."),
    "ZONE_UNKNOWN": Code(ERROR, False, "A host's zone is not among platform_zones."),
    "ZONE_MISSING": Code(ERROR, False, "Some hosts have a zone and others do not."),
    **_tier_codes("HOSTS", ("edge", "api", "worker", "scheduler")),
    **_tier_codes("NODES", ("minio", "redis", "neo4j")),
    **_tier_codes("MEMBERS", ("mongodb", "postgresql")),
    # Its nodes are fixed at the first start, and four of them cannot be spread evenly over three zones.
    "MINIO_ZONE_LOSS": Code(WARNING, False, "The cluster minio does not survive the loss of a zone."),
    "MINIO_DRIVES_UNEVEN": Code(ERROR, False, "MinIO nodes do not have the same drives."),
    "MINIO_ERASURE_SET": Code(ERROR, False, "MinIO's drives cannot be divided into erasure sets of 4 to 16 drives."),
    "MINIO_PARITY": Code(ERROR, False, "The parity does not fit the erasure set."),
    "MINIO_HOST_LOSS": Code(ERROR, True, "MinIO stops accepting writes when one host is lost."),
    "REDIS_EVEN": Code(ERROR, True, "The number of Sentinels is even."),
    "REDIS_MEMORY": Code(ERROR, True, "The data of a Redis server may take too much of its memory limit."),
    "REDIS_SEARCH": _decision(True, "Redis loads the search module, and no application is in database 0."),
    "POSTGRESQL_EVEN": Code(ERROR, True, "The number of members of PostgreSQL is even."),
    "POSTGRESQL_SETTING": Code(ERROR, False, "A size, a parameter or an account of PostgreSQL cannot be used."),
    "POSTGRESQL_EXTENSION": Code(ERROR, False, "PostgreSQL's image lacks an extension, or cannot get its packages."),
    "MONGODB_SET": Code(ERROR, False, "The members of MongoDB make a set that no server accepts, or of different names."),
    "MONGODB_EVEN": Code(ERROR, True, "The number of voting members of MongoDB is even."),
    "MONGODB_SLOW_VOTER": _decision(True, "A delayed member of MongoDB votes: with another one lost, majority writes wait for it."),
    "MONGODB_CACHE": Code(ERROR, True, "MongoDB's cache leaves too little of its memory limit."),
    "MONGODB_KEYFILE": Code(ERROR, False, "A key of MongoDB's key file is not one that servers accept, too weak, or not the same on all members."),
    "NEO4J_EDITION": Code(ERROR, False, "The members of Neo4j are not all of one edition."),
    "NEO4J_LICENSE": Code(ERROR, False, "Neo4j Enterprise is wanted without its licence being accepted."),
    "NEO4J_CLUSTER_SETTING": Code(ERROR, False, "A setting of a Neo4j cluster is given for the Community edition, which has none."),
    "NEO4J_NO_OUTBOX": Code(ERROR, False, "Two or more members of Neo4j Community have no outbox that keeps them equal."),
    "NEO4J_DIRECT_WRITER": Code(ERROR, False, "An application uses Neo4j, which has the outbox or several independent members."),
    "NEO4J_SINGLE": Code(WARNING, True, "Neo4j has a single member. Its restart is an outage, which the plan announces."),
    "NEO4J_MEMORY": Code(ERROR, True, "Neo4j's heap and page cache leave the rest of its memory limit too small."),
    "APP_KEY_UNKNOWN": Code(ERROR, False, "An application has a key that does not exist."),
    "APP_VALUE": Code(ERROR, False, "An application's name, or the value of a key, is not accepted."),
    "APP_NOT_BUILT": Code(ERROR, False, "An application has the key build, and the lock file has no image of it."),
    "APP_HOSTS": Code(ERROR, False, "An application's group has no hosts, or platform_apps differs between hosts."),
    "APP_USES": Code(ERROR, False, "An application uses a service that is absent, or with a wrong option."),
    "APP_EXTERNAL_TLS": _decision(False, "A service outside the platform is used without verified TLS."),
    "APP_REFERENCE": Code(ERROR, False, "An application has a reference to a value that does not exist."),
    "APP_ROUTE": Code(ERROR, False, "Two routes are equal, or there is no edge for a route."),
    "APP_PUBLIC_PLACEHOLDER": _decision(False, "A public application has a placeholder as a key or password."),
    "APP_PUBLIC_DEBUG": _decision(False, "A public application has a debugger or a development server."),
    "APP_PORT": Code(ERROR, False, "An application's host ports are taken."),
    "APP_VOLUME": Code(ERROR, False, "An application takes a volume from one that does not have it on its hosts."),
    "APP_DATA_LEFT": Code(ERROR, False, "An application would go on without data that it has now."),
    "APP_REPLACES_TIER": Code(ERROR, True, "An application would take the place of a tier that a role has deployed."),
    "APP_DUPLICATE": Code(ERROR, False, "A key is written twice, and the second one drops an application or a volume."),
    "APP_KEY_TWICE": _decision(False, "A key of platform_apps is written twice, and only the second one counts."),
    "APP_OUTSIDE": _decision(True, "What looks like an application is not indented below platform_apps."),
    "APP_UNQUOTED": Code(WARNING, False, "A text of an application has no quotes, and other readers of the file take it for a number or a boolean."),
    "APP_COMMAND": _decision(True, "A command has something that only a shell would understand."),
    "APP_HOST_NAME": Code(WARNING, False, "An application names a host that will not resolve, or a closed port."),
    "APP_SCHEDULE": Code(WARNING, False, "A job is due in an hour that the clocks skip."),
    "APP_TIME_ZONE": _decision(False, "A job has `TZ` and no `time_zone`, and would run by another clock."),
    "APP_SINGLETON": _decision(False, "An application starts a known scheduler, and two of it could run."),
    "APP_IMAGE_VOLUME": _decision(False, "An image declares a volume, which differs by host, is lost with a pod, or has no backup."),
    "APP_VOLUME_APART": _decision(False, "What looks like one volume is several directories."),
    "APP_VOLUME_NO_BACKUP": _decision(False, "An application has a volume, and the inventory has no group backup."),
    "APP_KEYS_SHARED": _decision(False, "Two applications share a numbered database, and do not say so."),
    "APP_KEYS_APART": _decision(False, "Two programs of the same code have separate numbered databases, and do not say so."),
    "APP_CHANNELS_SHARED": _decision(False, "Applications would share the channels of Redis, and do not say so."),
    "APP_GRAPH_SHARED": _decision(False, "Applications share the graph of Neo4j, and do not say so."),
    "APP_CLUSTER": Code(ERROR, False, "An application's cluster is not in platform_kubernetes, or that entry is wrong or incomplete."),
    "KUBERNETES_UNREACHABLE": Code(ERROR, False, "A cluster does not answer, or the kubeconfig does not have its context."),
    "KUBERNETES_FORBIDDEN": Code(ERROR, False, "A cluster refuses the login, or a right that a deploy needs."),
    "KUBERNETES_VERSION": Code(ERROR, False, "A cluster is older than the platform supports."),
    "KUBERNETES_API_MISSING": Code(ERROR, False, "A cluster does not serve the metrics, KEDA or the Gateway API that an application needs."),
    "KUBERNETES_GATEWAY": Code(ERROR, False, "A cluster does not have the Gateway or the listener that the inventory names."),
    "KUBERNETES_LEAVES_EDGE": _decision(True, "The edge would stop serving an application that moves to a Gateway."),
    "KUBERNETES_PLAIN_HTTP": _decision(True, "Routes may attach to a listener without TLS."),
    "KUBERNETES_PUBLIC_SERVICE": _decision(True, "An existing load balancer was not made internal."),
    "KUBERNETES_FIXED_NODES": Code(WARNING, True, "The edge depends on nodes that the cluster may replace."),
    "KUBERNETES_POD_NETWORK": Code(WARNING, True, "The firewalls of the hosts may not admit the pods."),
    "IMAGE_MISSING": Code(ERROR, False, "An image that a tier needs is not in platform_images."),
    "IMAGE_FORMAT": Code(ERROR, False, "An image is not a full reference."),
    "IMAGE_UNPINNED": Code(ERROR, False, "An image is named by tag and not by digest."),
    "IMAGE_NOT_FOUND": Code(ERROR, False, "An image is neither in a source that the registry is filled from, nor in the registry."),
    "IMAGE_ARCHITECTURE": Code(ERROR, True, "An image is built for another processor architecture than its host has."),
    "IMAGE_UNSEEN": Code(WARNING, False, "Another registry than the platform's does not tell whether it has an image."),
    "BACKUP_S3": Code(ERROR, False, "A repository for backups in S3 has no bucket or no keys."),
    "BACKUP_KEEP": Code(ERROR, False, "A period of `backup_keep` is negative."),
    "PROTECTION_OFF": Code(WARNING, False, "The inventory has not decided on a protection that new projects have."),
    "ALERTS_NO_CHANNEL": Code(WARNING, False, "No alert channel is set, so alerts reach nobody."),
    "MAIL_SETTINGS": _decision(True, "Some senders cannot use these settings of the mail server."),
    "BACKUP_SAME_HOST": Code(WARNING, False, "The only backup is on a host that also has the data."),
    "BACKUP_NO_ESCROW": Code(WARNING, False, "Nothing is in escrow, so that the password of the backups may be lost together with the platform."),
    "BACKUP_NO_AGE": Code(ERROR, False, "The controller has no `age`, so that nothing can be put into escrow."),
    "SECRET_MISSING": Code(ERROR, False, "A required secret is not defined."),
    "SECRET_TEMPLATE": Code(ERROR, False, "A secret has characters that Ansible reads as a template."),
    "SECRET_WEAK": Code(ERROR, False, "A secret is short, common or has too little variety."),
    "SECRET_FORMAT": Code(ERROR, False, "A secret has characters in it, or more of them, than its system takes."),
    "SECRET_REUSED": Code(ERROR, False, "Two secrets have the same value."),
    "SECRET_PLAIN": _decision(True, "A secret is stored in the inventory as plain text."),
    "SECRET_MISPLACED": _decision(True, "An application gets a secret that has the name of one of the platform."),
    "ACCESS_KEY_INVALID": Code(ERROR, False, "A MinIO access key is not one that MinIO accepts."),
    "CA_UNREADABLE": Code(ERROR, False, "The private CA's certificate or key cannot be read."),
    "CA_EXPIRED": Code(ERROR, False, "The private CA's certificate has expired."),
    "CA_NOT_YET_VALID": Code(ERROR, False, "The private CA's certificate is not valid yet."),
    "CA_EXPIRES_SOON": Code(WARNING, False, "The private CA's certificate expires in less than 30 days."),
    "CA_NOT_A_CA": Code(ERROR, False, "ca.crt is not the certificate of a CA, or may not sign certificates."),
    "CA_KEY_MISSING": Code(WARNING, False, "There is a CA certificate without its key, so nothing can be issued or renewed."),
    "CA_KEY_PLAIN": Code(ERROR, False, "The private CA's key is not encrypted."),
    "CA_KEY_MISMATCH": Code(ERROR, False, "The private CA's key belongs to another certificate."),
    "CA_PASSPHRASE": Code(ERROR, False, "platform_ca_passphrase does not open the private CA's key."),
    "EDGE_CERTIFICATE": Code(ERROR, False, "Clients would not accept the certificate that the operator gives the edge, or its key is another one's."),
    "CONTROLLER_PACKAGES": Code(ERROR, True, "The controller lacks a Python package, a program or a collection that the inventory's tiers need."),
    "SSH_TOO_MANY_KEYS": Code(WARNING, False, "The SSH agent offers more keys than a host accepts tries."),
    "HOST_KEYS_UNCHECKED": _decision(False, "The check of SSH host keys is off, so secrets go to whoever answers."),
    "HOST_UNREACHABLE": Code(ERROR, False, "A host cannot be reached over SSH."),
    "ROOT_LOGIN": Code(ERROR, False, "The SSH login is root, which a deployment closes."),
    "BECOME_FAILED": Code(ERROR, False, "The user on a host may not become root."),
    "PREFLIGHT_FAILED": Code(ERROR, False, "The check of a host could not run, mostly for want of Python."),
    "OS_UNSUPPORTED": Code(ERROR, True, "A host's operating system is not one that the platform is tested on."),
    "OS_UNTESTED": Code(WARNING, False, "A host runs Ubuntu 24.04 or 26.04, which is accepted but not tested."),
    "PACKAGE_TOO_OLD": Code(ERROR, True, "A new host's Docker, Compose, restic or database client is too old."),
    "ARCHITECTURE_UNSUPPORTED": Code(ERROR, True, "A host's processor architecture is not supported."),
    "PROCESSOR_WITHOUT_AVX": Code(ERROR, True, "A host of MongoDB has a processor that its server does not start on."),
    "KERNEL_BREAKS_MONGODB": _decision(True, "A host of MongoDB has a kernel from 6.19 to 7.0.13, on which MongoDB 8.0 and newer does not start."),
    "PYTHON_UNSUPPORTED": Code(ERROR, False, "A host's Python is too old."),
    "SYSTEMD_MISSING": Code(ERROR, False, "A host does not run systemd."),
    "DRY_RUN_WITHOUT_APT": Code(ERROR, False, "A host lacks python3-apt, which a dry run (--check) needs. A real run installs it."),
    "KERNEL_FEATURE_MISSING": Code(WARNING, False, "A host's kernel does not show a feature that Docker or the firewall needs."),
    "FIREWALL_FOREIGN": Code(ERROR, True, "Another firewall than the platform's is on, ufw or firewalld, and may drop what the platform needs."),
    "CONTAINER_SIGNAL_DENIED": Code(ERROR, True, "The processes of a container cannot signal each other."),
    "CONTAINER_CANNOT_REACH_HOST": Code(ERROR, True, "A container cannot connect to the services on its host."),
    "ENGINE_FOREIGN": Code(ERROR, True, "A host's Docker cannot be used, or it would lose some of its settings."),
    "CONTAINERS_FOREIGN": Code(ERROR, True, "A deployment would harm containers that are not the platform's."),
    "ADDRESS_NOT_ON_HOST": Code(ERROR, True, "A host does not have the address that the inventory gives it."),
    "DISK_FULL": Code(ERROR, True, "A file system has too little free space."),
    "INODES_FULL": Code(ERROR, True, "A file system has too few free inodes."),
    "HOST_SIZE_CHANGED": Code(WARNING, False, "A host no longer has the processors or the memory that the inventory records."),
    "MEMORY_TOO_SMALL": Code(ERROR, True, "A host has less memory than its members may use."),
    "PORT_TAKEN": Code(ERROR, True, "A port that a tier needs is held by a process that is not the platform's."),
    "ROOT_CHANGED": Code(ERROR, False, "platform_root has changed, and the data are still below the former one."),
    "TIER_LEFT": Code(ERROR, True, "A tier runs on a host that is no longer in its group."),
    "CLOCK_OFF": Code(ERROR, True, "A host's clock differs from the controller's."),
}
