# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup, a recovery point, a restore, and an undo or a recovery, while an application writes to six stores.

The seed is the date, unless STORES_TEST_SEED sets it.
It needs POSTGRESQL_TEST_IMAGE, and the images for `from store_servers import MinIO, MongoDB, Neo4j, Redis`.
"""

import dataclasses
import math
import os
import random
import time

import postgresql_servers
import pytest
from six_stores import DATA, site_in

from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso

pytestmark = [
    pytest.mark.servers,
    pytest.mark.skipif(not postgresql_servers.IMAGE or os.geteuid(), reason="needs POSTGRESQL_TEST_IMAGE and root"),
]


@dataclasses.dataclass
class Moment:
    """It has all items of ``least``, and none beyond ``most``. ``point`` is set if a rollout has made it."""

    time: float
    least: set
    most: set
    point: dict | None = None


class Sequence:
    def __init__(self, site, seed):
        self.site, self.chance = site, random.Random(seed)
        # What all stores had when the application last started, and the first item that it has written since.
        self.whole, self.first = set(), 0
        # The items that a pause has cut in two.
        self.torn = set()
        self.moments, self.undo = [], None
        site.start()

    def live(self):
        return self.whole | set(self.site.acknowledged[self.first :])

    def note(self, work):
        time.sleep(self.chance.uniform(0.5, 1.5))
        least, point = self.live(), work()
        most = self.live() | self.torn | {len(self.site.acknowledged)}
        self.moments.append(Moment(math.ceil(time.time()), least, most, point))
        time.sleep(1)

    def go_on(self, moment=None):
        """Checks the stores while the application is stopped, and starts it."""
        items = self.site.items()
        assert self.site.collections() == ["shop.items"]
        some, every = set.union(*items.values()), set.intersection(*items.values())
        torn = sorted(some - every - self.torn)
        assert len(torn) <= (1 if moment else 0), f"The stores disagree on {len(torn)} items: {torn[:9]}"
        if moment:
            assert moment.least <= every and some <= moment.most, "The stores are not at the moment."
        else:
            assert every >= self.live(), "An acknowledged write is lost."
        self.torn, self.whole, self.first = self.torn | set(torn), every, len(self.site.acknowledged)
        self.site.start()

    def follow_up(self):
        self.note(lambda: self.backed_up(self.site.ask("after-restore", *DATA)))
        assert self.site.databases() == ["shop"]

    def backed_up(self, answer):
        assert answer["lines"] == ["The restored data are backed up."]
        for store in self.site.ask("points").values():
            assert not store["restored"] and "restored" not in store["copies"][0]

    def do_backup(self):
        self.note(self.site.back_up)
        self.site.stop()
        self.go_on()

    def do_point(self):
        self.note(self.site.make_point)
        self.site.stop()
        self.go_on()

    def do_restore(self):
        """Half of the recovery points are restored as a rollback does it."""
        moment = self.chance.choice(self.moments)
        if moment.point and self.chance.random() < 0.5:
            self.undo = self.site.roll_back(moment.point)
        else:
            self.undo = self.site.restore(f"corrente restore --app shop --to {iso(moment.time)}")
        self.go_on(moment)
        self.follow_up()

    def do_undo(self):
        wanted, printed = self.undo
        for undo in printed if isinstance(printed, list) else [printed]:
            self.undo = self.site.restore(undo) if isinstance(undo, str) else self.site.roll_back(undo)
            lost = {tier: sorted(wanted[tier] ^ items)[:9] for tier, items in self.site.items().items()}
            assert not any(lost.values()), f"The undo is not exact: {lost}"
            self.whole, self.first = set.intersection(*wanted.values()), len(self.site.acknowledged)
            self.go_on()
        self.follow_up()

    def do_recovery(self):
        """The list of recovery points and undos is lost with the backup host."""
        self.moments, self.undo = [moment for moment in self.moments if not moment.point], None
        assert "from before the restore" not in self.site.recover("--together")
        self.go_on(self.moments[-1])
        self.follow_up()


def test_the_stores_agree_after_each_step(tmp_path):
    """The seed chooses the pauses, the moment and the way of the restore, and the last step."""
    seed = int(os.environ.get("STORES_TEST_SEED") or time.strftime("%Y%m%d", time.gmtime()))
    print(f"To repeat this run, set STORES_TEST_SEED={seed}", flush=True)
    with site_in(tmp_path) as site:
        sequence = Sequence(site, seed)
        last = sequence.chance.choice(["undo", "undo", "recovery", "restore"])
        for step in ("backup", "point", "restore", last):
            began = time.monotonic()
            getattr(sequence, f"do_{step}")()
            print(f"{step} in {time.monotonic() - began:.0f} s, to {len(sequence.whole)} items", flush=True)
        site.stop()
        print(f"{len(site.acknowledged) / site.seconds:.1f} items a second, pauses of {site.pauses} s")
