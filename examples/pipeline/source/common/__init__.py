# SPDX-License-Identifier: GPL-3.0-or-later
"""Code that the API and the pipeline share. Each app's folder links to this one, so an app runs from its own folder."""
