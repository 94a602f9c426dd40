# SPDX-License-Identifier: GPL-3.0-or-later
# Stands in for `python:3.13-slim-trixie`, with Debian's packages. pip may install outside a virtual environment.
FROM debian:trixie-slim
ENV PYTHON_VERSION=3.13.5 PATH=/usr/local/bin:$PATH
RUN apt-get update \
    && apt-get install -y --no-install-recommends "python3.13=$PYTHON_VERSION-*" python3 python3-venv python3-pip \
    && rm -rf /var/lib/apt/lists/* /usr/lib/python3*/EXTERNALLY-MANAGED \
    && for name in python python3 python3.13; do ln -s /usr/bin/python3.13 /usr/local/bin/$name; done \
    && for name in pip pip3; do cp /usr/bin/pip3 /usr/local/bin/$name; done
CMD ["python3"]
