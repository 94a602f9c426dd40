# SPDX-License-Identifier: GPL-3.0-or-later
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir pymongo==4.15.3
COPY visits.py /app/
VOLUME /data
ARG VERSION
ENV VERSION=$VERSION
CMD ["python", "/app/visits.py"]
