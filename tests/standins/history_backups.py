# SPDX-License-Identifier: GPL-3.0-or-later
"""The store and the backup program of a random history.

It follows replacement.py, point_return.py and recovering.py in programs/backup, and programs/ops/db.py.
The data are a set of the numbers of writes, and of the versions whose migration has touched them.
"""

import base64
import datetime
import json
import shlex
import time

STORE = "mongodb"


def printed(value):
    return {"stdout": json.dumps(value)}


class Backups:
    def __init__(self):
        self.data, self.is_half = frozenset(), False
        # It counts the exchanges of the data.
        self.epoch = 0
        # The data after each change, by time, and the recovery points, the newest first.
        self.log, self.points = {0: self.data}, []
        # By attempt, the time of its first safety copy.
        self.undo = {}
        # What goes wrong in the next exchange: it is `refused` before its first change, or it `breaks`.
        self.trouble = ""
        # What happens to the next recovery point: backups are `failing`, or it is `slow`. And the requests so far.
        self.point_trouble, self.requests = "", 0
        # The data of the newest backup, whether the store has lost them, and recovery.json, if there is that file.
        self.newest, self.is_lost, self.recovery = self.data, False, None
        # The dumps on the hosts' disks, by host and path, and the one that is loaded beside the data.
        self.dumps, self.loaded = {}, None

    def change(self, data):
        self.data = self.log[time.time()] = frozenset(data)
        self.newest = self.newest if self.is_half or self.is_lost else self.data

    def lose(self):
        self.dumps = {}
        self.data, self.is_half, self.is_lost, self.epoch = frozenset(), False, True, self.epoch + 1

    def at(self, moment):
        return self.log[max(each for each in self.log if each <= moment)]

    def of_point(self, name):
        return self.at(next((each["time"] for each in self.points if each["name"] == name), 0))

    def exchange(self, data):
        """Returns whether it is complete."""
        self.epoch, self.is_half = self.epoch + 1, self.trouble == "breaks"
        self.change(() if self.is_half else data)
        return not self.is_half

    def answer(self, command, given):
        if "recovery.json" in command:
            return self.on_notes(command, given)
        if "restoring.json" in command:
            return printed({STORE: {}} if self.is_half else {})
        if "platform-backup " not in command:
            return printed({})
        before, _program, rest = command.partition("platform-backup ")
        words = shlex.split(rest)
        if words[0] == "point":
            request = json.loads(words[1].removeprefix("--request="))
            return getattr(self, f"point_{request.pop('do')}")(**request)
        if words[0] == "restore" and "--recovery" in words:
            return self.recover(words[1 : words.index("--into-place")])
        if words[0] == "restore":
            return self.restore(self.moment_of(words), before.partition("ATTEMPT=")[2].strip())
        return {}

    def on_notes(self, command, given):
        if given:
            self.recovery = json.loads(given)
        elif "rm -f" in command:
            self.recovery = self.recovery if None in (self.recovery or {}).values() else None
        elif self.recovery is not None or "echo '{}'" in command:
            return printed(self.recovery or {})
        return {}

    def moment_of(self, words):
        if "--point" in words:
            return self.undo[words[-1]]
        return datetime.datetime.fromisoformat(words[words.index("--to") + 1]).timestamp()

    def recover(self, tiers):
        """Leaves the tiers alone that an earlier attempt has brought back."""
        if self.trouble == "refused":
            return {"failed": True, "msg": "Nothing was changed."}
        notes = self.recovery or {}
        if not notes.get(STORE):
            if not self.exchange(self.newest):
                return {"failed": True, "msg": "It is partly restored."}
            self.is_lost = False
        self.recovery = {**notes, **{tier: notes.get(tier) or time.time() for tier in tiers}}
        return {"stdout": "Restored."}

    def restore(self, moment, attempt):
        if self.trouble == "refused":
            return {"failed": True, "msg": "Nothing was changed."}
        self.undo.setdefault(attempt, time.time())
        if not self.exchange(self.at(moment)):
            return {"failed": True, "msg": "It is partly restored."}
        return {"stdout": f"To undo it: corrente restore {STORE} --point {attempt} "}

    def on_member(self, host, command):
        """Answers a step of an import. The trouble may also be a `bad dump`, or a `full` disk."""
        _program, verb, encoded = shlex.split(command)
        request = json.loads(base64.b64decode(encoded))
        if verb == "db_inspect":
            return printed("")
        if verb == "db_stage" and self.trouble != "bad dump" and (host, request["path"]) in self.dumps:
            self.loaded = self.dumps[host, request["path"]]
            return printed({"staged": None})
        if verb == "db_save" and self.trouble != "full":
            path = f"/saved/{time.time():.0f}.dump"
            self.dumps[host, path] = self.data
            return printed({"backup": path})
        loaded, self.loaded = self.loaded, None
        if verb == "db_exchange" and self.trouble == "refused":
            return printed({"unchanged": "The client has not started."})
        if verb == "db_discard" or (verb == "db_exchange" and self.exchange(loaded)):
            return printed({})
        return {"failed": True, "msg": f"{verb} has failed."}

    def add(self, point):
        now = time.time()
        self.points.insert(0, {**point, "began": now, "time": now, "problems": []})
        return self.points[0]

    def point_make(self, point, seconds, required, interval):
        self.requests += 1
        if self.point_trouble == "slow" and self.requests % 3:
            return printed({"working": f"{interval} s so far."})
        if self.point_trouble != "failing":
            return printed(self.add(point))
        failed = {**point, "data": {}, "began": time.time(), "time": time.time(), "problems": [f"{STORE}: FULL"]}
        self.points[:0] = [] if required else [failed]
        return printed(failed)

    def point_list(self):
        return printed({"points": self.points})

    def point_check(self, **_request):
        return printed({})

    point_try = point_check

    def point_return(self, point, aside, resumes):
        if self.trouble == "refused":
            return printed({"unchanged": "FULL"})
        is_repeated = resumes and self.points[0].get("returned_to") == point["name"]
        aside.setdefault("undo", self.points[0]["undo"] if is_repeated else aside["name"])
        is_known = any(each["name"] == aside["undo"] for each in self.points)
        self.add({**aside, "name": aside["name"] if is_known else aside["undo"], "returned_to": point["name"]})
        if not self.exchange(self.at(point["time"])):
            return {"failed": True, "stdout": "It is partly restored."}
        return printed({"undo": next(each for each in self.points if each["name"] == aside["undo"]), "days": 14})
