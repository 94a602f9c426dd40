# SPDX-License-Identifier: GPL-3.0-or-later
from module_fixtures import authority, run_module, stranger  # noqa: F401
