# SPDX-License-Identifier: GPL-3.0-or-later
"""Sequences of backups, recovery points, restores, undos and recoveries, while an application writes to six stores.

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
# It has backups, a recovery point, a restore and its undo.
KEPT = (4,)
RELEASE = "6e1bd402"


@dataclasses.dataclass
class Moment:
    """It has all items of ``least``, and none beyond ``most``. ``point`` is set if a rollout has made it."""

    time: float
    least: set
    most: set
    point: dict | None = None


class Sequence:
    def __init__(self, site, seed=0):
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

    def do_restore(self, moment=None):
        """Half of the recovery points are restored as a rollback does it."""
        moment = moment or self.chance.choice(self.moments)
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

    def next_step(self):
        weights = {"backup": 2, "point": 3, "restore": 4, "undo": 7 * bool(self.undo), "recovery": 1.5}
        return self.chance.choices(list(weights), list(weights.values()))[0]


@pytest.mark.parametrize("seed", [pytest.param(n, marks=[] if n in KEPT else pytest.mark.rare) for n in range(20)])
def test_the_stores_agree_after_each_step(tmp_path, seed):
    with site_in(tmp_path) as site:
        sequence = Sequence(site, seed)
        sequence.do_backup()
        for _number in range(5):
            step, began = sequence.next_step(), time.monotonic()
            getattr(sequence, f"do_{step}")()
            print(f"Seed {seed}: {step} in {time.monotonic() - began:.0f} s, to {len(sequence.whole)} items", flush=True)
        site.stop()
        print(f"Seed {seed}: {len(site.acknowledged) / site.seconds:.1f} items a second, pauses of {site.pauses} s")


@pytest.mark.rare
@pytest.mark.parametrize(
    ("fault", "steps", "finding"),
    [
        ("the_undo_ends_at_a_whole_second", "backup restore undo", "The undo is not exact"),
        ("each_store_has_an_undo_of_its_own", "backup restore undo", "The undo is not exact"),
        ("each_store_has_a_moment_of_its_own", "backup point restore", "The stores disagree"),
    ],
)
def test_a_fault_that_is_put_back_is_found(tmp_path, fault, steps, finding):
    with site_in(tmp_path) as site:
        site.fault, sequence = fault, Sequence(site)
        *before, last = steps.split()
        for step in before:
            getattr(sequence, f"do_{step}")()
        with pytest.raises(AssertionError, match=finding):
            sequence.do_undo() if last == "undo" else sequence.do_restore(sequence.moments[-1])


@pytest.mark.rare
def test_backups_and_points_of_the_last_release_are_restored(tmp_path):
    """They were made store by store, so the application is stopped meanwhile."""
    with site_in(tmp_path) as site:
        sequence, kept = Sequence(site), []
        site.commit = RELEASE
        for work in (site.back_up, site.make_point):
            time.sleep(2)
            site.stop()
            # Its backup of S3 has what was there two seconds before.
            time.sleep(4)
            # MongoDB's log can be replayed only after its first dump.
            if not kept:
                site.back_up()
                time.sleep(2)
            point, items = work(), sequence.live()
            kept.append(Moment(math.ceil(time.time()), items, items, point))
            time.sleep(2)
            site.start()
        site.commit = ""
        sequence.undo = site.roll_back(kept[1].point)
        sequence.go_on(kept[1])
        sequence.do_undo()
        sequence.do_restore(kept[0])
