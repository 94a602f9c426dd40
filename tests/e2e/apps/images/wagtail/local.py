# SPDX-License-Identifier: GPL-3.0-or-later
"""What any site behind a proxy adds to the template's settings."""

import os

import dj_database_url

from .base import INSTALLED_APPS

if os.environ.get("DATABASE_URL"):
    DATABASES = {"default": dj_database_url.config()}
    INSTALLED_APPS.append("django.contrib.postgres")
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
# The template allows 10 MB.
WAGTAILDOCS_MAX_UPLOAD_SIZE = 50 * 1024 * 1024
