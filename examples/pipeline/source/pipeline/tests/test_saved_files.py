# SPDX-License-Identifier: GPL-3.0-or-later
"""Files as Excel and government systems save them, through all four steps."""

from __future__ import annotations

import datetime
import http.server
import json
import pathlib
import threading
import typing as t
from decimal import Decimal

import duckdb
import pytest
from pipeline import alerts, events, steps
from pipeline.errors import RunFailed
from pipeline.settings import Settings
from source_files import workbook

THREE = "id;nome;valor\r\n1;Ana;10\r\n2;Bia;20\r\n3;Caio;30\r\n"
PEOPLE = [("id", "nome", "valor"), (1, "Ana", 10), (2, "Bia", 20), (3, "Caio", 30)]
KEY = "35240312345678000195550010000012341000012345"
SHORT_YEARS = "id;data\r\n1;05/03/24\r\n2;01/04/24\r\n3;25/11/24\r\n"
WINDOWS = "nome;obs\r\nJoão;Loja – Centro “nova”\r\n".encode("cp1252")
STORE = [("nome", "obs"), ("João", "Loja – Centro “nova”")]

# file -> content, options, and the table with its header
LOADED: dict[str, tuple[str | bytes, dict[str, t.Any], list[tuple[t.Any, ...]]]] = {
    "thousands-dot.csv": (
        "produto;quantidade\r\nParafuso;1.200\r\nPorca;850\r\nArruela;12.500\r\n",
        {"decimal_separator": ",", "types": {"quantidade": "INTEGER"}},
        [("produto", "quantidade"), ("Parafuso", 1200), ("Porca", 850), ("Arruela", 12500)],
    ),
    "two-digit-year.csv": (
        SHORT_YEARS,
        {"locale": "pt-BR", "types": {"data": "DATE"}},
        [("id", "data"), (1, datetime.date(2024, 3, 5)), (2, datetime.date(2024, 4, 1)), (3, datetime.date(2024, 11, 25))],
    ),
    "footer.csv": (THREE + "Fonte: ERP\r\n", {}, PEOPLE),
    "bom-array.json": ('\ufeff[{"nome":"João"},{"nome":"Zé"}]\n', {}, [("nome",), ("João",), ("Zé",)]),
    "comma-in-header.csv": ("produto;preço, R$\r\nA;1234,56\r\nB;87,25\r\n", {}, [("produto", "preço, R$"), ("A", 1234.56), ("B", 87.25)]),
    "declared-text.json": (
        f'[{{"codigo":"10-11-12","quando":"2024-03-05T23:30:00-03:00","dia":"05/03/24","qtd":"1.200","chave":{KEY}}}]\n',
        {"types": dict.fromkeys(("codigo", "quando", "dia", "qtd", "chave"), "VARCHAR")},
        [("codigo", "quando", "dia", "qtd", "chave"), ("10-11-12", "2024-03-05T23:30:00-03:00", "05/03/24", "1.200", KEY)],
    ),
    "titles.csv": ("Relatório de vendas;;\r\n;;\r\n" + THREE, {}, PEOPLE),
    "empty-rows.csv": (THREE + ";;\r\n;;\r\n", {}, PEOPLE),
    "codes.csv": ("conta;sexo\r\n1.1;F\r\n1.10;F\r\n", {}, [("conta", "sexo"), ("1.1", "F"), ("1.10", "F")]),
    "type-name-in-key.json": (
        '[{"a":{"Dados (JSON)":1,"m":1}},{"a":{"Dados (JSON)":2,"m":"t"}}]\n',
        {},
        [("a",), ({"Dados (JSON)": 1, "m": "1"},), ({"Dados (JSON)": 2, "m": "t"},)],
    ),
    "windows-1252.csv": (WINDOWS, {}, STORE),
    "windows-1252-called-latin-1.csv": (WINDOWS, {"encoding": "latin-1"}, STORE),
    "reais.csv": (
        "produto;valor;preco\r\nA;1.234,56;R$ 1.234,56\r\nB;87,25;-R$ 5,00\r\n",
        {"decimal_separator": ",", "types": {"valor": "DECIMAL(10,2)", "preco": "DECIMAL(10,2)"}},
        [("produto", "valor", "preco"), ("A", Decimal("1234.56"), Decimal("1234.56")), ("B", Decimal("87.25"), Decimal("-5.00"))],
    ),
    "workbook.xlsx": (workbook(Plan1=[("nome", "valor"), ("João", 1234.56)]), {}, [("nome", "valor"), ("João", 1234.56)]),
    "mixed-line-ends.csv": ("id;nome\r\n1;Ana\n2;Bia\r\n3;Caio\n", {}, [row[:2] for row in PEOPLE]),
}
# file -> content, options, and what the message says
REFUSED: dict[str, tuple[str, dict[str, t.Any], tuple[str, ...]]] = {
    "extra-field.csv": (THREE + "4;Rua A; 12;40\r\n", {"delimiter": ";", "header": True}, ("line 5", "4;Rua A; 12;40", "skip_footer")),
    "two-digit-year.csv": (SHORT_YEARS, {"types": {"data": "DATE"}}, ("line 2", "'05/03/24'", "locale", "dateformat")),
    "short-line.csv": (THREE.replace("Bia;20", "Bia"), {}, ("line 3", "'2;Bia'", "delimiter")),
    "rounding.csv": ("produto,qtd,preco\r\nA,2.5,5.899\r\n", {"types": {"qtd": "INTEGER"}}, ("line 2", "'qtd'", "'2.5'", "types")),
}


def document(path: pathlib.Path, content: str | bytes, options: dict[str, t.Any], **more: t.Any) -> dict[str, t.Any]:
    path.write_bytes(content.encode() if isinstance(content, str) else content)
    return {"tables": [{"name": "saved", "source": {"uri": f"file://{path}", "format": path.suffix[1:], "options": options}, **more}]}


@pytest.mark.parametrize("name", LOADED)
def test_the_file_reaches_gold_as_it_is_meant(make_context: t.Any, buckets: t.Any, tmp_path: pathlib.Path, name: str) -> None:
    content, options, expected = LOADED[name]
    context = make_context(document(tmp_path / name, content, options))
    steps.run(context)
    manifest = context.store.get_json(buckets.names["gold"], "saved/_manifest.json")
    context.store.download(buckets.names["gold"], manifest["object"], str(tmp_path / "gold.parquet"))
    gold = duckdb.read_parquet(str(tmp_path / "gold.parquet"))
    assert [tuple(gold.columns), *gold.fetchall()] == expected


@pytest.mark.parametrize("name", REFUSED)
def test_the_file_is_refused_and_gold_stays(make_context: t.Any, buckets: t.Any, tmp_path: pathlib.Path, name: str) -> None:
    content, options, words = REFUSED[name]
    steps.run(make_context(document(tmp_path / name, THREE, {})))
    before = buckets.state("silver", "gold")
    with pytest.raises(RunFailed) as caught:
        steps.run(make_context(document(tmp_path / name, content, options)))
    assert [word for word in words if word not in str(caught.value)] == []
    assert not caught.value.retryable
    assert buckets.state("silver", "gold") == before


def test_cells_reach_the_webhook_as_text(make_context: t.Any, tmp_path: pathlib.Path) -> None:
    content = "cliente;uf\r\n<!channel>;XX\r\n<https://example.invalid|Nota & fiscal>;XX\r\n"
    rules = [{"rule": "accepted_values", "column": "uf", "values": ["SP"]}]
    with pytest.raises(RunFailed) as caught:
        steps.run(make_context(document(tmp_path / "markup.csv", content, {}, key=["cliente"], silver={"rules": rules})))
    received: list[str] = []

    class Hook(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            received.append(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["text"])
            self.send_response(200)
            self.end_headers()

    with http.server.HTTPServer(("127.0.0.1", 0), Hook) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        settings = Settings.load({"ALERT_WEBHOOK_URL": f"http://127.0.0.1:{server.server_address[1]}/"}, store=False)
        assert alerts.send(settings.alerts, alerts.Alert.of("run", caught.value)) == {"webhook": True}
    assert "&lt;!channel&gt;" in received[0]
    assert "&lt;https://example.invalid|Nota &amp; fiscal&gt;" in received[0]
    assert "<" not in received[0]


def test_the_record_says_what_was_detected_and_counted(make_context: t.Any, queue_server: t.Any, tmp_path: pathlib.Path) -> None:
    content = ("Relatório;;\r\n;;\r\n" + THREE + "Fonte: ERP\r\n").encode("cp1252")
    for status in ("done", "unchanged"):
        with queue_server.admin() as connection:
            context = make_context(document(tmp_path / "report.csv", content, {}), connection)
            steps.run(context)
            step = json.loads(connection.hget(events.RUN.format(context.run_id), "step:saved:transform_with_duckdb"))
        assert step["status"] == status
        assert step["read"]["detected"].items() >= {"encoding": "windows-1252", "delimiter": ";", "header": True, "first_line": 3}.items()
        assert step["read"]["lines"] == {"read": 7, "header": 1, "skipped": 3, "loaded": 3}
        assert step["read"]["skipped"] == {"title": 1, "blank": 1, "footer": 1}
