# SPDX-License-Identifier: GPL-3.0-or-later
# Datasette as PyPI has it. It serves the rows of an SQLite database in a volume.
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir datasette==0.65.7 && mkdir /templates
ENV PYTHONUNBUFFERED=1
CMD ["datasette", "/data/shop.db", "--host=0.0.0.0", "--port=8080", "--template-dir=/templates"]
