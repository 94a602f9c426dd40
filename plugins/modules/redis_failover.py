#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: redis_failover
short_description: Have other members be the masters of Redis replications
version_added: 0.2.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - For each of O(masters) that O(member) is the master of, the Sentinels make a replica the master. Several change at the same time.
  - Once all replicas are in sync, the master holds back writes until the replicas have every byte, and until it follows the new master itself.
    No write that was acknowledged is lost. Clients that still talk to the old master are cut off then, as by a Sentinel, and ask who is the new one.
  - Ends when all Sentinels name the new master, it takes writes, and all servers that answer follow it in sync.
  - Where O(member) is not the master, or does not run, it is asked once and nothing else happens. One without others stays the master, and its
    stop is an outage.
  - Nothing is to be undone. Should this module be killed, the old master takes writes again by itself after 15 seconds.
attributes:
  check_mode:
    support: full
    description: Fails where no replica could take over.
  diff_mode:
    support: none
    description: There are no files or settings to compare.
options:
  member:
    description: Name of the member that must not be a master.
    type: str
    required: true
  masters:
    description: The replications that the Sentinels watch.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: What the Sentinels call the master.
        type: str
        required: true
      members:
        description: All servers of the replication.
        type: list
        elements: dict
        required: true
        suboptions:
          name:
            description: Name of the host in the inventory.
            type: str
            required: true
          address:
            description: Address as C(host:port), the one that it announces.
            type: str
            required: true
  sentinels:
    description: All Sentinels.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the host in the inventory.
        type: str
        required: true
      address:
        description: Address as C(host:port).
        type: str
        required: true
  username:
    description: A user of servers and Sentinels who may do everything.
    type: str
    default: admin
  password_file:
    description: Path of a file that holds the password of O(username), so that it is not among the arguments.
    type: path
    required: true
  ca_file:
    description: Path of the certificate authorities in PEM form that the certificates are verified against.
    type: path
    required: true
  notice:
    description:
      - Seconds for which the change is announced before writes are held back, by a subscription to the channel C(platform:hand-over).
      - The proxies of applications close their connections meanwhile, and hold new ones until there is a new master.
    type: float
    default: 0.0
    version_added: 0.3.0
  root:
    description: Directory under which all tiers are stored. Each change is written to the journal there, as C(failed_over).
    type: path
    required: true
notes:
  - No replica is in sync within a minute. Look at the replicas with M(novacorrente.platform.redis_gate). The master was left as it is.
  - C(NOGOODSLAVE) means that the Sentinels have no replica that they would make the master. Bring one back, and never delete the master for it.
  - The Sentinels do not agree in time. The member still refuses writes for some seconds at most. Ask M(novacorrente.platform.redis_gate).
requirements:
  - redis >= 5.0 (Python)
seealso:
  - module: novacorrente.platform.redis_gate
  - name: High availability with Redis Sentinel
    description: How a replica is chosen, and what becomes of the old master.
    link: https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/
"""

EXAMPLES = r"""
- name: Have other members be the masters of the cache and of the queue
  novacorrente.platform.redis_failover:
    member: "{{ inventory_hostname }}"
    masters:
      - {name: cache, members: "{{ groups['redis'] | novacorrente.platform.members(hostvars, 6379) }}"}
      - {name: queue, members: "{{ groups['redis'] | novacorrente.platform.members(hostvars, 6380) }}"}
    sentinels: "{{ groups['redis'] | novacorrente.platform.members(hostvars, 26379) }}"
    password_file: /srv/platform/redis/current/secrets/admin_password
    ca_file: /srv/platform/redis/live/tls/ca.crt
    root: /srv/platform
"""

RETURN = r"""
masters:
  description:
    - By its name each replication that O(member) was the master of, with C(old), C(new), and C(outage), the seconds in which no server took writes.
    - In check mode C(new) is empty, as the Sentinels choose.
  returned: success
  type: dict
  sample:
    queue: {old: data1, new: data3, outage: 1.312}
"""

import contextlib
import functools
import os
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ansible_collections.novacorrente.platform.plugins.module_utils._base.addresses import split
from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import module as gate
from ansible_collections.novacorrente.platform.plugins.module_utils._redis import fetch
from ansible_collections.novacorrente.platform.plugins.module_utils._redis.gate import MASTER, Limits, Snapshot, View, is_candidate, is_fit, trouble, view_of

if not fetch.REDIS_ERROR:
    from redis.exceptions import RedisError, ResponseError

# Seconds for which the old master holds back writes at most. It is told anew while the change lasts, so they count from the end of this module.
PAUSE = 15.0
# Seconds that replicas have for the last bytes, while no writes are made.
CATCH_UP = 3.0
# Seconds that the Sentinels have to make a replica the master. They give up after their failover-timeout, 10 s in role redis.
PROMOTION = 12.0
# Seconds until all replicas are in sync, before and after.
PATIENCE = 60.0
# Seconds until they are in a rehearsal, long before the member's turn. One that is late for a moment is no reason to refuse a rollout.
REHEARSAL = 10.0
POLL = 0.05
CHANNEL = "platform:hand-over"
PROBE_KEY = "platform:gate"
LIMITS = Limits()


class FailoverError(Exception):
    """The master was not changed, or not to its end; the text is for the user."""


class Failover:
    """Has another server than ``member`` be the master of the replication ``name``. ``members`` are addresses by name."""

    def __init__(self, name: str, member: str, members: t.Mapping[str, str], look: fetch.Look, notice: float = 0.0) -> None:
        self.notice = notice
        self.name = name
        self.member = member
        self.members = members
        self.look = look
        self.own = look.servers[member]
        self.new = ""

    def run(self, check: bool) -> dict[str, t.Any] | None:
        """None where there is nothing to give away, or nobody to take it. Raises FailoverError."""
        if len(self.members) == 1:
            return None
        own = self.look.server(self.member)
        if not own.answered and not own.refused:
            # One that hangs has nothing to give away once the Sentinels have replaced it.
            self.wait(self.unreplaced, PATIENCE)
        if own.role != MASTER:
            return None
        if check:
            self.wait(self.unready, REHEARSAL)
            return {"old": self.member, "new": self.new, "outage": 0.0}
        try:
            self.wait(self.unready, PATIENCE)
            with self.announced():
                begin = time.monotonic()
                self.pause()
                if not self.new:
                    self.hand_over()
                self.follow()
            self.wait(self.unwritable, PATIENCE)
            outage = time.monotonic() - begin
            self.wait(self.unsettled, PATIENCE)
        except (RedisError, OSError) as exc:
            raise FailoverError(fetch.plain(exc)) from exc
        return {"old": self.member, "new": self.new, "outage": round(outage, 3)}

    @contextlib.contextmanager
    def announced(self) -> t.Iterator[None]:
        """Proxies count the subscribers of a channel. That concerns this server only, and ends with this process."""
        with contextlib.closing(self.own.pubsub()) as subscription:
            if self.notice:
                subscription.subscribe(CHANNEL)
                subscription.get_message(timeout=CATCH_UP)
                time.sleep(self.notice)
            yield

    def pause(self) -> None:
        self.own.execute_command("CLIENT", "PAUSE", int(PAUSE * 1000), "WRITE")

    def hand_over(self) -> None:
        """Have the Sentinels change the master, once no replica misses anything. Where they do not, the old one goes on."""
        try:
            self.wait(self.behind, CATCH_UP)
            snapshot = self.look.fetch()
            fit = [sentinel.name for sentinel in snapshot.sentinels if is_fit(sentinel, view_of(snapshot))]
            try:
                # The one that leads the change tells clients of it last, and clients ask the first of the list first.
                self.look.sentinels[fit[-1]].execute_command("SENTINEL", "FAILOVER", self.name)
            except ResponseError as exc:
                # One that is under way already will do.
                if "INPROG" not in str(exc):
                    raise
            self.wait(self.unnamed, PROMOTION)
        finally:
            if not self.new:
                with contextlib.suppress(RedisError, OSError):
                    self.own.execute_command("CLIENT", "UNPAUSE")

    def follow(self) -> None:
        """Make the old master a replica, and have its clients look for the new one.

        A Sentinel does the same, but only 8 to 18 seconds later, and until then the old master must not take writes.
        """
        host, port = split(self.members[self.new])
        with self.own.pipeline(transaction=True) as pipeline:
            pipeline.execute_command("REPLICAOF", host, port)
            pipeline.execute_command("CONFIG", "REWRITE")
            pipeline.execute_command("CLIENT", "KILL", "TYPE", "normal")
            pipeline.execute_command("CLIENT", "KILL", "TYPE", "pubsub")
            pipeline.execute_command("CLIENT", "UNPAUSE")
            pipeline.execute()

    def see(self) -> tuple[Snapshot, View]:
        snapshot = self.look.fetch()
        return snapshot, view_of(snapshot)

    # What is waited for: each says what is missing.

    def unreplaced(self) -> str:
        _snapshot, view = self.see()
        return f"{self.member} does not answer, and the Sentinels have it as the master" if view.named == self.member else ""

    def unready(self) -> str:
        snapshot, view = self.see()
        if not view.named:
            return "the Sentinels name no master, or different ones"
        if view.named != self.member:
            # They made another the master, and this one has not heard of it: an earlier run may have been killed here.
            self.new = view.named if view.named in self.members else ""
            return "" if self.new else f"the Sentinels' master {view.named} is none of the members"
        replicas = [server for server in snapshot.servers if server.answered and server.name != self.member]
        for server in replicas:
            for _code, text in trouble(server, view, LIMITS):
                return f"{server.name} {text[0].lower()}{text[1:].rstrip('.')}"
        known = [sentinel for sentinel in snapshot.sentinels if is_fit(sentinel, view)]
        if not all(any(is_candidate(sentinel.replicas.get(server.name)) for server in replicas) for sentinel in known):
            return "the Sentinels have no replica that they would make the master"
        return ""

    def behind(self) -> str:
        self.pause()
        snapshot, _view = self.see()
        own = next(server for server in snapshot.servers if server.name == self.member)
        late = [server.name for server in snapshot.servers if server.answered and (server.offset < own.offset or not own.answered)]
        return f"{', '.join(late)} does not have all of the master's data" if late else ""

    def unnamed(self) -> str:
        self.pause()
        _snapshot, view = self.see()
        if view.named in ("", self.member) or view.named not in [master.name for master in view.masters]:
            return "the Sentinels have made no other server the master"
        self.new = view.named
        return ""

    def unwritable(self) -> str:
        try:
            self.look.servers[self.new].set(PROBE_KEY, "", px=1000)
        except (RedisError, OSError) as exc:
            return f"the new master {self.new} takes no writes: {fetch.plain(exc)}"
        return ""

    def unsettled(self) -> str:
        snapshot, view = self.see()
        for sentinel in snapshot.sentinels:
            if sentinel.answered and (sentinel.master != self.new or "failover_in_progress" in sentinel.flags):
                return f"the Sentinel of {sentinel.name} is not through with the change"
        if view.master is None:
            return f"{self.new} is not the only master"
        for server in snapshot.servers:
            for _code, text in trouble(server, view, LIMITS):
                return f"{server.name} {text[0].lower()}{text[1:].rstrip('.')}"
        return ""

    def wait(self, missing: t.Callable[[], str], seconds: float) -> None:
        """Until nothing is missing. Raises FailoverError with the last words."""
        deadline = time.monotonic() + seconds
        while True:
            text = missing()
            if not text:
                return
            if time.monotonic() >= deadline:
                raise FailoverError(f"after {seconds:g} s {text}")
            time.sleep(POLL)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "member": {"type": "str", "required": True},
            "masters": {"type": "list", "elements": "dict", "required": True, "options": {"name": {"type": "str", "required": True}, "members": gate.MEMBERS}},
            "sentinels": gate.MEMBERS,
            "username": {"type": "str", "default": "admin"},
            "password_file": {"type": "path", "required": True, "no_log": False},
            "ca_file": {"type": "path", "required": True},
            "notice": {"type": "float", "default": 0.0},
            "root": {"type": "path", "required": True},
        },
        supports_check_mode=True,
    )
    if fetch.REDIS_ERROR:
        module.fail_json(msg=missing_required_lib("redis >= 5.0"), exception=fetch.REDIS_ERROR)
    params = module.params
    if not os.path.isfile(params["ca_file"]):
        module.fail_json(msg=f"ca_file: {params['ca_file']} is no file.")
    try:
        with open(params["password_file"], encoding="utf-8") as stream:
            login = (params["username"], stream.read().strip())
    except OSError as exc:
        module.fail_json(msg=f"password_file: {params['password_file']} cannot be read: {exc.strerror}.")
    sentinels = {each["name"]: each["address"] for each in params["sentinels"]}
    work = {}
    for master in params["masters"]:
        members = {each["name"]: each["address"] for each in master["members"]}
        if params["member"] not in members:
            module.fail_json(msg=f"member: {params['member']!r} is none of the members of {master['name']}.")
        try:
            look = fetch.Look(members, sentinels, master["name"], login, login, params["ca_file"])
        except ValueError as exc:
            module.fail_json(msg=f"masters, sentinels: {exc}")
        work[master["name"]] = functools.partial(attempt, Failover(master["name"], params["member"], members, look, params["notice"]), module.check_mode)
    journal = Journal(params["root"])
    if not module.check_mode:
        journal.claim()
    found = together(work)
    done = {name: result for name, result in found.items() if isinstance(result, dict)}
    errors = [f"{name}: {result}." for name, result in found.items() if isinstance(result, str)]
    if not module.check_mode:
        for name, result in done.items():
            journal.note("failed_over", tier="redis", master=name, old=result["old"], new=result["new"], seconds=result["outage"])
    if errors:
        module.fail_json(msg=" ".join(errors), masters=done)
    if module.check_mode:
        said = [f"{params['member']} would give away {name}." for name in done]
    else:
        said = [f"{result['new']} is the master of {name}; {result['outage']:g} s without one." for name, result in done.items()]
    module.exit_json(changed=bool(done), msg=" ".join(said) or f"{params['member']} has nothing to give away.", masters=done)


def attempt(failover: Failover, check: bool) -> dict[str, t.Any] | str | None:
    """What came of it, or why not: one that fails must not hide the others."""
    try:
        return failover.run(check)
    except FailoverError as exc:
        return str(exc)


if __name__ == "__main__":
    main()
