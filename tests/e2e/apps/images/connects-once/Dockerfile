# SPDX-License-Identifier: GPL-3.0-or-later
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir psycopg2-binary==2.9.10 PyMySQL==1.1.2
COPY serve.py /app/
CMD ["python", "/app/serve.py"]
