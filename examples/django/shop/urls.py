# SPDX-License-Identifier: GPL-3.0-or-later
import os

from django.http import HttpRequest, HttpResponse, JsonResponse
from django.urls import path

from shop.models import Note
from shop.tasks import store


def notes(request: HttpRequest) -> HttpResponse:
    if request.method == "POST":
        store.delay(request.body.decode())
        return HttpResponse(status=202)
    return JsonResponse({"version": os.environ["VERSION"], "notes": list(Note.objects.values_list("text", flat=True))})


urlpatterns = [path("notes", notes)]
