# SPDX-License-Identifier: GPL-3.0-or-later
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir pymongo==4.15.3 redis==6.4.0 neo4j==5.28.2 minio==7.2.18
COPY notes.py /app/
CMD ["python", "/app/notes.py"]
