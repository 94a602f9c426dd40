# SPDX-License-Identifier: GPL-3.0-or-later
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir psycopg2-binary==2.9.10
COPY album.py /app/
VOLUME /var/lib/album
ENTRYPOINT ["python", "/app/album.py"]
