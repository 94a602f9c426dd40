# SPDX-License-Identifier: GPL-3.0-or-later
from celery import Celery
from django.apps import apps

# It reads CELERY_BROKER_URL.
app = Celery("shop")


@app.task
def store(text: str) -> None:
    apps.get_model("shop", "Note").objects.create(text=text)
