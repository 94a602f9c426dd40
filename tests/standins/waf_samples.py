# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests for tests of the web application firewall. The samples only look like attacks: none does anything where it gets through."""

from __future__ import annotations

import typing as t
import urllib.parse


class Sample(t.NamedTuple):
    """``rules`` is what the numbers of its category begin with."""

    rules: int
    value: str = ""
    method: str = "GET"
    headers: t.Mapping[str, str] = {}
    name: str = "q"

    @property
    def query(self) -> str:
        return urllib.parse.urlencode({self.name: self.value})


SAMPLES = {
    "method": Sample(911, method="PROPFIND"),
    "scanner": Sample(913, headers={"User-Agent": "nikto"}),
    "protocol": Sample(920, "a\0b"),
    "response splitting": Sample(921, "a\r\nContent-Length: 0"),
    "local file": Sample(930, "../../example"),
    "remote file": Sample(931, "http://192.0.2.1/example"),
    "command": Sample(932, "$(true)"),
    "php": Sample(933, "<?php ?>"),
    "node.js": Sample(934, "String.fromCharCode(97)"),
    "script": Sample(941, "<script></script>"),
    "sql": Sample(942, "1' OR '1'='1"),
    "session fixation": Sample(943, "example", name="phpsessid"),
    "java": Sample(944, "java.lang.Runtime"),
}
PORTUGUESE = [
    "A produção de São João d'El-Rei subiu 12,5% em relação ao 1º trimestre; a previsão é de R$ 1.234,56 por mês.",
    "Atenção: não há exceções — veja o relatório “Manutenção & Operação” (págs. 3–7), às 14h30.",
    "AÇÃO, ÓRGÃO, ÚLTIMO, ÊXITO, ÍNDICE, À VISTA, lingüiça, Müller, 25 °C, 3 m², ½ e ¼ do total, 2ª via.",
    "Se o estoque for < 10 ou > 500, avise o time.\nDepois, selecione a região onde há falta d'água e ordene por data!",
]
