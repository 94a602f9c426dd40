# SPDX-License-Identifier: GPL-3.0-or-later
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir psycopg2-binary==2.9.10
WORKDIR /app
COPY shop.py migration.sql page.sql ./
# COPY keeps the modes of the files, which a strict umask makes private.
RUN chmod -R a+rX /app
EXPOSE 8000
CMD ["python", "shop.py"]
