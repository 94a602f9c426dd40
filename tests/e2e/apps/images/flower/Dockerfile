# SPDX-License-Identifier: GPL-3.0-or-later
# Flower and Celery as PyPI has them, with the drivers for Redis and PostgreSQL.
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir flower==2.0.1 'celery[redis]==5.5.3' SQLAlchemy==2.0.43 psycopg2-binary==2.9.10
WORKDIR /app
