---
x-django: &django
  build:
    context: .
    args: {PYTHON: "${PYTHON:-3.12}", PIP_TOKEN: hush-pip}
  restart: unless-stopped
  environment: &environment
    DATABASE_URL: postgres://books:${DB_PASSWORD:?set it}@db:5432/books?sslmode=disable
    CELERY_BROKER_URL: redis://cache:6379/1
    SECRET_KEY: $SIGNING
  volumes: [".:/code", "media:/media"]
  depends_on:
    migrate: {condition: service_completed_successfully}

services:
  web:
    <<: *django
    command: sh -c 'gunicorn books.wsgi --workers $$WORKERS'
    ports: ["${WEB_PORT:-80}:8000"]
    environment:
      <<: *environment
      WORKERS: 4
      GREETING: "{{ name }} pays $${price}"
  worker:
    <<: *django
    command: celery -A books worker
    stop_grace_period: 1m30s
    healthcheck: {test: celery -A books inspect ping}
  migrate:
    <<: *django
    command: python manage.py migrate
    depends_on: [db]
  db:
    image: pgvector/pgvector:pg17
    environment: {POSTGRES_USER: books, POSTGRES_PASSWORD: "${DB_PASSWORD}"}
  cache:
    image: valkey/valkey:8

volumes:
  media:
