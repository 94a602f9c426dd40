---
# SPDX-License-Identifier: GPL-3.0-or-later
# The tests that may be skipped, as patterns of pytest's ids, each with its reason. Any other skip fails its part.
"molecule/host/tests/test_host.py::*clock*": The lab's hosts are containers, which have their machine's clock.
"molecule/default/tests/test_postgresql.py::*NOTSET*": inventories/prod has no PostgreSQL.
"tests/integration/test_stand_ins.py::test_a_stand_in_is_what*": Without micromamba, the official image is pulled.
"tests/unit/test_test_all.py::test_the_stated_minutes_fit*": The parts on loopback take longer than their share.
