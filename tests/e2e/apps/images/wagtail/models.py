# SPDX-License-Identifier: GPL-3.0-or-later
"""The template's home page has no content, so the site adds one type of page."""

from django.db import models
from wagtail.fields import RichTextField
from wagtail.models import Page


class HomePage(Page):
    pass


class Article(Page):
    body = RichTextField(blank=True)
    html = models.TextField(blank=True)
    code = models.TextField(blank=True)

    content_panels = [*Page.content_panels, "body", "html", "code"]  # noqa: RUF012
