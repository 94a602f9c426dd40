# SPDX-License-Identifier: GPL-3.0-or-later
# Wagtail as PyPI has it: the project of `wagtail start`, with the user, the port and the command of that project's Dockerfile.
FROM python:3.13-slim-trixie
ARG VERSION
RUN pip install --no-cache-dir "wagtail==$VERSION" 'Django>=6,<6.1' gunicorn==25.1.0 'dj-database-url>=3,<4' 'psycopg[binary]>=3.2,<4'
RUN useradd wagtail && install -d -o wagtail -g wagtail /app
EXPOSE 8000
ENV PYTHONUNBUFFERED=1 PORT=8000
WORKDIR /app
USER wagtail
RUN wagtail start mysite .
COPY --chown=wagtail:wagtail local.py mysite/settings/local.py
COPY --chown=wagtail:wagtail models.py home/models.py
COPY --chown=wagtail:wagtail article.html home/templates/home/article.html
RUN python manage.py makemigrations home && python manage.py collectstatic --noinput --clear && rm -f db.sqlite3
CMD set -xe; python manage.py migrate --noinput; gunicorn mysite.wsgi:application
