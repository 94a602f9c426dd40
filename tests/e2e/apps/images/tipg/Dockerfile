# SPDX-License-Identifier: GPL-3.0-or-later
# tipg as PyPI has it. It serves the tables of PostGIS as GeoJSON and as vector tiles.
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir tipg==1.6.1 uvicorn==0.35.0
