# SPDX-License-Identifier: GPL-3.0-or-later
"""A Django site whose Celery worker adds numbers in PostgreSQL."""

import os
from importlib import metadata

import celery
from django import http, shortcuts, urls
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import connection

RELEASE = "release 1"
LOGIN = {key: os.environ[f"DB_{key}"] for key in ("HOST", "NAME", "USER", "PASSWORD")}
settings.configure(
    DEBUG=os.environ["DEBUG"] == "1",
    SECRET_KEY=os.environ["SECRET_KEY"],
    ALLOWED_HOSTS=os.environ["ALLOWED_HOSTS"].split(","),
    ROOT_URLCONF=__name__,
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", **LOGIN}},
    TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates", "DIRS": ["templates"]}],
)
application = get_wsgi_application()
tasks = celery.Celery(broker=os.environ["BROKER_URL"], backend=os.environ["BROKER_URL"])
tasks.conf.beat_schedule = {"tick": {"task": "book", "schedule": 5, "args": ["tick", 1]}}


@tasks.task(name="book")
def book(name, amount):
    with connection.cursor() as cursor:
        cursor.execute("CREATE TABLE IF NOT EXISTS bookings (name text PRIMARY KEY, amount int)")
        cursor.execute("INSERT INTO bookings VALUES (%s, %s) ON CONFLICT DO NOTHING", [name, amount])
    return RELEASE


def total(request):
    with connection.cursor() as cursor:
        cursor.execute("SELECT sum(amount) FROM bookings")
        return shortcuts.render(request, "total.html", {"total": cursor.fetchone()[0]})


urlpatterns = [
    urls.path("", lambda request: http.HttpResponse(f"{RELEASE} with {metadata.version('idna')}")),
    urls.path("book/<int:amount>", lambda request, amount: http.HttpResponse(book.delay("a", amount).get(20))),
    urls.path("total", total),
]
