# SPDX-License-Identifier: GPL-3.0-or-later
# The libraries of the two applications in docs/reference/presets.md. The tests add the code of each release.
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir fastapi==0.165.0 uvicorn==0.54.0 'celery[redis]==5.5.3' pymongo==4.15.3 neo4j==6.4.1 \
    psycopg2-binary==2.9.10 prometheus-client==0.23.1
WORKDIR /app
