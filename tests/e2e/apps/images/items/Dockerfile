# SPDX-License-Identifier: GPL-3.0-or-later
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir pymongo==4.15.3 neo4j==5.28.2
WORKDIR /app
COPY items.py /app/
EXPOSE 8000
CMD ["python", "items.py"]
