# SPDX-License-Identifier: GPL-3.0-or-later
FROM python:3.13-slim-trixie
RUN pip install --no-cache-dir django==5.2.7 gunicorn==23.0.0 whitenoise==6.11.0 "psycopg[binary]==3.2.10" dj-database-url==3.0.1 "celery[redis]==5.5.3"
WORKDIR /app
COPY shop shop/
# COPY keeps the modes of the files, which a strict umask makes private.
RUN chmod -R a+rX shop
ENV DJANGO_SETTINGS_MODULE=shop.settings PYTHONPATH=/app
RUN SECRET_KEY=build django-admin collectstatic --no-input
ARG VERSION=1
ENV VERSION=$VERSION
CMD ["gunicorn", "--bind=0.0.0.0:8000", "--threads=4", "django.core.wsgi:get_wsgi_application()"]
