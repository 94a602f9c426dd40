# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module of the probe from wherever its files are stored: python3 run.py client|stop|report [ARGUMENT]"""

import os
import runpy
import sys
import types

if __name__ == "__main__":
    collection = sys.modules["platform_probe"] = types.ModuleType("platform_probe")
    collection.__path__ = [os.path.normpath(os.path.join(os.path.abspath(__file__), "../../.."))]
    runpy.run_module(f"platform_probe.programs.probe.{sys.argv.pop(1)}", run_name="__main__")
