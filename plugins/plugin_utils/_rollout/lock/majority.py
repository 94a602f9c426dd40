# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the platform's lock on several hosts. A run holds it while a majority name that run, so two never do."""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t

from ....module_utils._desired import stored
from ..._base.lock_hosts import majority
from . import holder

Answer = dict[str, t.Any]
# A holder stops after so many heartbeats without a majority. Others wait twice as long before they take over.
MISSED = 5
# These options store something, so every host has to get them.
NOTES = ("checkout", "summary", "desired", "intention")
CUT_OFF = (
    "This run has not reached a majority of the lock hosts for {seconds:.0f} s. It stops now, because another run may "
    "take over. Run it again when the hosts answer."
)
LOST = (
    "This run has lost the lock of the platform: another run has taken it over, or it was released by hand. It stops "
    "now. See `corrente releases` for what has happened meanwhile, and run it again."
)


@dataclasses.dataclass(frozen=True)
class Lock:
    """Locks the hosts in ``roots``, which has their platform_root. ``ask`` runs the module rollout_lock on one.

    The hosts that are ``off`` count, and are not asked. With one lock host, the answers are that host's own.
    """

    roots: t.Mapping[str, str]
    ask: t.Callable[[str, Answer], t.Mapping[str, t.Any]]
    off: t.Container[str] = ()

    @property
    def asked(self) -> list[str]:
        return [host for host in self.roots if host not in self.off] or list(self.roots)

    @property
    def needed(self) -> int:
        return majority(len(self.roots))

    def call(self, given: t.Mapping[str, t.Any]) -> Answer:
        """Takes, renews or releases the lock. ``given`` are the module's options."""
        state = given.get("state", "taken")
        if state in ("released", "left"):
            holder.note_of(given.get("run", "")).unlink(missing_ok=True)
        answer = self.on(self.asked[0], given) if len(self.roots) == 1 else self.on_several(state, given)
        if state == "taken" and "since" in answer:
            # With a full disk, the run learns of a lost lock only at its next check.
            with contextlib.suppress(OSError):
                holder.note_of(answer["run"]).touch()
        return answer

    def on_several(self, state: str, given: t.Mapping[str, t.Any]) -> Answer:
        if state == "taken":
            return self.take({**given, "lock_hosts": dict(self.roots)})
        return self.renew(given) if state == "renewed" else self.release(given)

    def on(self, host: str, given: t.Mapping[str, t.Any]) -> Answer:
        return holder.ask_for_lock(lambda options: self.ask(host, options), {**given, "root": self.roots[host]})

    def take(self, given: Answer) -> Answer:
        answers: dict[str, Answer] = {}
        held: list[str] = []
        for host in self.asked:
            answer = answers[host] = self.on(host, given)
            if is_granted(answer) and not held:
                # A process that holds the lock gets it again, under the name that it has.
                given["run"] = answer["run"]
            if is_granted(answer) and answer["run"] == given["run"]:
                held.append(host)
            elif answer.get("refused") and not held and not self.is_outvoted(answer):
                return answer
        others = {host: answer for host, answer in answers.items() if host not in held}
        refusals = [answer for answer in others.values() if answer.get("refused")]
        if len(held) >= self.needed and all(map(self.is_outvoted, refusals)):
            for host, answer in others.items():
                if not answer.get("failed"):
                    self.on(host, {**given, "dead": answer.get("held_by", answer)["run"], "outvoted": True})
            return granted([answers[host] for host in held], held[0])
        for host in held:
            if answers[host].get("changed"):
                self.on(host, {"state": "released", "run": given["run"]})
        return refusals[0] if refusals else self.too_few(others, "Nothing was changed.")

    def is_outvoted(self, refusal: Answer) -> bool:
        """Tells whether that holder needs a majority of the same hosts. One of an older release has only this host."""
        return bool(refusal["held_by"].get("lock_hosts") == sorted(self.roots))

    def renew(self, given: t.Mapping[str, t.Any], everywhere: bool = False) -> Answer:
        """Renews the lock on as few hosts as it needs, since one that has gone off costs a timeout."""
        confirmed, others = [], {}
        for host in self.asked:
            answer = self.on(host, given)
            if is_granted(answer):
                confirmed.append(answer)
            else:
                others[host] = answer
            if len(confirmed) >= self.needed and not everywhere and not any(map(given.get, NOTES)):
                break
        if len(confirmed) >= self.needed:
            return confirmed[0]
        refusals = [answer for answer in others.values() if answer.get("refused")]
        if len(self.asked) - len(refusals) < self.needed:
            return refusals[0]
        return self.too_few(others, "This run stops, because another one could take over.")

    def release(self, given: t.Mapping[str, t.Any]) -> Answer:
        """Releases the lock. What stays on a minority of the hosts keeps nobody out."""
        answers = [self.on(host, given) for host in self.asked]
        done = [answer for answer in answers if not answer.get("failed")]
        if len(done) < self.needed:
            return next(answer for answer in answers if answer.get("failed"))
        return {**done[0], "changed": any(answer.get("changed") for answer in done)}

    def too_few(self, others: t.Mapping[str, Answer], consequence: str) -> Answer:
        causes = [f"{host} is off." for host in self.roots if host not in self.asked]
        for host, answer in others.items():
            causes.append(f"{host} does not answer." if answer.get("lost") else f"{host}: {answer.get('msg')}")
        need = f"The platform's lock needs {self.needed} of the hosts {', '.join(self.roots)}."
        return {"failed": True, "msg": " ".join([need, *causes, consequence, "Bring the hosts back, and run again."])}

    def keep(self, run: str, seconds: float, ends: t.Callable[[float], bool]) -> str:
        """Renews it until the run has released it, or has ended. ``ends`` waits for that end for the given seconds.

        Returns why the run has to stop at once, or nothing. A single lock host may be away, as when it is rebooted.
        """
        # The clock of the wall, since the other one stands still while a laptop sleeps.
        confirmed = time.time()
        while not ends_within(seconds, ends):
            asked = time.time()
            answer = self.renew({"state": "renewed", "run": run}, everywhere=True)
            if answer.get("refused"):
                return LOST if holder.note_of(run).exists() else ""
            if is_granted(answer):
                confirmed = asked
            elif len(self.roots) > 1 and time.time() - confirmed > MISSED * seconds:
                return CUT_OFF.format(seconds=time.time() - confirmed)
        return ""


def ends_within(seconds: float, ends: t.Callable[[float], bool]) -> bool:
    """Waits in short steps, so that the wait is over as soon as a laptop wakes."""
    due = time.time() + seconds
    while not ends(min(seconds, 1)):
        if not time.time() < due <= time.time() + seconds:
            return False
    return True


def is_granted(answer: Answer) -> bool:
    return not answer.get("failed") and not answer.get("refused")


def granted(answers: t.Sequence[Answer], keeper: str) -> Answer:
    """Merges the answers of all hosts. One that was off has missed the deployments since then."""
    newest = max(answers, key=lambda answer: answer.get("deployed_at", 0))
    took_over = next((answer for answer in answers if answer.get("taken_over")), answers[0])
    found = {**answers[0], "keeper": keeper, "deployed": newest.get("deployed", {})}
    found["desired"] = stored.newest(*(answer.get("desired", {}) for answer in answers))
    return {**found, "taken_over": took_over.get("taken_over", {}), "msg": took_over.get("msg", "")}
