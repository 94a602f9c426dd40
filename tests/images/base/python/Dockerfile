# SPDX-License-Identifier: GPL-3.0-or-later
# What `python:3.13-slim-trixie` is, from Debian's packages: `python`, `python3` and `pip` install without further ado.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends python3 python3-venv python3-pip \
    && rm -rf /var/lib/apt/lists/* /usr/lib/python3*/EXTERNALLY-MANAGED && ln -s /usr/bin/python3 /usr/local/bin/python
ENV PYTHONDONTWRITEBYTECODE=1
CMD ["python3"]
