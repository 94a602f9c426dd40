# SPDX-License-Identifier: GPL-3.0-or-later
from main import sql

sql("CREATE TABLE IF NOT EXISTS forecasts (name text PRIMARY KEY)")
