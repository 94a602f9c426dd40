# SPDX-License-Identifier: GPL-3.0-or-later
import os

import dj_database_url

SECRET_KEY = os.environ["SECRET_KEY"]
ALLOWED_HOSTS = [os.environ.get("SITE_HOST", "localhost")]
# The edge ends TLS, and replaces this header if a client sends it.
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
ROOT_URLCONF = "shop.urls"
INSTALLED_APPS = ["django.contrib.staticfiles", "shop"]
MIDDLEWARE = ["whitenoise.middleware.WhiteNoiseMiddleware"]
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
# A connection is checked before its use, since a restart of the database closes it.
DATABASES = {"default": dj_database_url.config(conn_max_age=60, conn_health_checks=True)}
STATIC_URL = "/static/"
STATIC_ROOT = "/app/staticfiles"
STORAGES = {"staticfiles": {"BACKEND": "whitenoise.storage.CompressedManifestStaticFilesStorage"}}
