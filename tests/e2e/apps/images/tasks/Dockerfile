# SPDX-License-Identifier: GPL-3.0-or-later
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir redis==6.4.0
COPY tasks.py /app/
ENTRYPOINT ["python", "/app/tasks.py"]
