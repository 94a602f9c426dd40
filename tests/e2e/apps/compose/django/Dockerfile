FROM python:3.13-slim-trixie
WORKDIR /srv/ledger
ENV PATH=/srv/ledger/.venv/bin:$PATH PYTHONDONTWRITEBYTECODE=1
RUN python -m venv .venv \
    && pip install --no-cache-dir Django==5.2.7 'celery[redis]==5.5.3' psycopg2-binary==2.9.10 gunicorn==23.0.0
COPY requirements.txt .
RUN pip install --no-cache-dir -r requirements.txt
COPY ledger.py .
