# SPDX-License-Identifier: GPL-3.0-or-later
# Celery as PyPI has it, with its built-in tasks only. It reads CELERY_BROKER_URL.
FROM python:3.13-slim-trixie
ARG VERSION
RUN pip install --no-cache-dir "celery[redis]==$VERSION" && mkdir /var/log/celery
CMD ["celery", "worker", "--concurrency=1", "--loglevel=INFO"]
