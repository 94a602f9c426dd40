# SPDX-License-Identifier: GPL-3.0-or-later
from django.db import models


class Note(models.Model):
    text = models.TextField()
