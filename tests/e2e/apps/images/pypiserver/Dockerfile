# SPDX-License-Identifier: GPL-3.0-or-later
# A Python web application as PyPI has it. It runs as root, and exits at once on SIGTERM.
FROM python:3.13-slim-trixie
ARG VERSION
RUN pip install --no-cache-dir "pypiserver==$VERSION" waitress==3.0.2
# The template of the first page. One with an unknown variable gives status 500, while /health passes.
ARG PAGE="pypiserver {{VERSION}}"
RUN mkdir /packages && echo "$PAGE" > /etc/welcome.html
CMD ["pypi-server", "run", "--port=8080", "--authenticate=.", "--passwords=.", "--welcome=/etc/welcome.html", "/packages"]
