# SPDX-License-Identifier: GPL-3.0-or-later
"""The store and the backup program of a random history. It follows programs/backup/replacement.py and point_return.py.

The data are a set of the numbers of writes, and of the versions whose migration has touched them.
"""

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

    def change(self, data):
        self.data = self.log[time.time()] = frozenset(data)

    def at(self, moment):
        return self.log[max(each for each in self.log if each <= moment)]

    def of_point(self, name):
        return self.at(next((each["time"] for each in self.points if each["name"] == name), 0))

    def exchange(self, data):
        """Returns whether it is complete."""
        self.epoch, self.is_half = self.epoch + 1, self.trouble == "breaks"
        self.change(() if self.is_half else data)
        return not self.is_half

    def answer(self, command):
        if "restoring.json" in command:
            return printed({STORE: {}} if self.is_half else {})
        if "platform-backup " not in command:
            return printed({})
        before, _program, rest = command.partition("platform-backup ")
        words = shlex.split(rest)
        if words[0] == "point":
            request = json.loads(words[1].removeprefix("--request="))
            return getattr(self, f"point_{request.pop('do')}")(**request)
        if words[0] == "restore":
            moment = self.undo[words[-1]] if "--point" in words else float(words[words.index("--to") + 1])
            return self.restore(moment, before.partition("ATTEMPT=")[2].strip())
        return {}

    def restore(self, moment, attempt):
        if self.trouble == "refused":
            return {"failed": True, "msg": "Nothing was changed."}
        self.undo.setdefault(attempt, time.time())
        if not self.exchange(self.at(moment)):
            return {"failed": True, "msg": "It is partly restored."}
        return {"stdout": f"To undo it: corrente restore {STORE} --point {attempt} "}

    def add(self, point):
        now = time.time()
        self.points.insert(0, {**point, "began": now, "time": now, "problems": []})
        return self.points[0]

    def point_make(self, point, seconds):
        return printed(self.add(point))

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
