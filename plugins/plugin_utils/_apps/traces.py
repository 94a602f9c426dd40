# SPDX-License-Identifier: GPL-3.0-or-later
"""An application's variables for OpenTelemetry. Pure."""

from __future__ import annotations

import typing as t

ENDPOINTS = ("OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT")
Variables = t.Mapping[str, str]


def environment(shared: Variables, store: Variables, env: Variables, secrets: t.Container[str]) -> dict[str, str]:
    """The application's own variables win. One that names an endpoint relies on the SDKs' default exporter.

    ``store`` leads to the platform's trace store. Its CA would make an SDK refuse any other endpoint.
    """
    if shared and any(env.get(name) or name in secrets for name in ENDPOINTS):
        shared = {**shared, "OTEL_TRACES_EXPORTER": "otlp"}
    elif shared:
        shared = {**shared, **store}
    kept = {name: text for name, text in shared.items() if name not in secrets}
    return {**kept, **env}
