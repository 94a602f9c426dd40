# SPDX-License-Identifier: GPL-3.0-or-later
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir "celery[redis]==5.5.3" minio==7.2.18 "psycopg[binary]==3.2.10" grpcio==1.76.0 grpcio-health-checking==1.76.0
RUN mkdir -p /app/themes /var/lib/shop && echo plain > /app/themes/default.css && ln -s default.css /app/themes/current.css
COPY mirror.py /app/
WORKDIR /app
VOLUME /var/lib/shop
CMD ["python", "mirror.py"]
