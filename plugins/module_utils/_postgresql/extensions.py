# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The SQL by which a superuser creates an extension for the owner of a database. Pure."""

from __future__ import annotations

from .settings import quoted

# The tables in extconfig hold the user's own rows, such as further reference systems of PostGIS. Dumps have these rows.
GRANT_TO_OWNER = """
SET search_path = pg_catalog, pg_temp;
DO $$
DECLARE
    owner regrole := (SELECT datdba FROM pg_database WHERE datname = current_database());
    item record;
BEGIN
    FOR item IN SELECT c.oid, relkind, relnamespace FROM pg_extension JOIN pg_class c ON c.oid = ANY (extconfig) LOOP
        EXECUTE format('GRANT USAGE ON SCHEMA %s TO %s', item.relnamespace::regnamespace, owner);
        EXECUTE format('GRANT SELECT, UPDATE, %s ON %s TO %s',
                       CASE item.relkind WHEN 'S' THEN 'USAGE' ELSE 'INSERT, DELETE' END, item.oid::regclass, owner);
    END LOOP;
END $$
"""
# The parts of PostGIS must be in one schema, which after an import may be another than public.
BESIDE_POSTGIS = """
SELECT set_config('search_path', extnamespace::regnamespace::text, false) FROM pg_extension WHERE extname = 'postgis';
"""


def creation(name: str) -> str:
    """The first schema of the path is where an extension goes, unless it names its own."""
    path = "SET search_path = public;" + (BESIDE_POSTGIS if name.startswith("postgis_") else "")
    return f"{path} CREATE EXTENSION IF NOT EXISTS {quoted(name)} CASCADE; {GRANT_TO_OWNER}"
