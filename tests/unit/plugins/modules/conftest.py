# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable-next=unused-import
from module_fixtures import authority, run_module, stranger  # noqa: F401
