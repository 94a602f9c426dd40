# SPDX-License-Identifier: GPL-3.0-or-later
"""A real proxy sends a file of another release only to a visitor whom the application lets in."""

import edge_servers
import jinja2
import proxied_release
import pytest
from plays import write_files
from shop_releases import Answer

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not edge_servers.IMAGE, reason="needs EDGE_IMAGE")]

OLD, OWN, SCRIPT = "main.0a1b2c3d.js", "main.9f8e7d6c.js", "old()"


@pytest.fixture(scope="module")
def proxies(tmp_path_factory):
    folder = tmp_path_factory.mktemp("assets")
    folder.chmod(0o755)
    write_files(folder, {"lists/new": f"{OWN}\n", f"files/{OLD}": SCRIPT, f"files/{OWN}": SCRIPT})
    template = jinja2.Template((proxied_release.PROXY / "admission.lua.j2").read_text())
    write_files(folder, {"admission.lua": template.render(__app_settings={"assets": True})})
    files = (proxied_release.PROXY / "assets.lua", folder / "admission.lua")
    programs = [f"--volume={file}:/etc/platform/{file.name}:ro" for file in files]
    with proxied_release.container(*programs, f"--volume={folder}:/assets:ro", "--env=PLATFORM_IMAGE=new") as made:
        yield made


@pytest.mark.parametrize("unknown", [Answer(404), Answer(200, "<html>", "text/html")], ids=["404", "one page"])
@pytest.mark.parametrize("refusal", [Answer(401), Answer(403), Answer(302, location="/login")], ids=[401, 403, 302])
def test_the_login_applies(proxies, unknown, refusal):
    def release(request):
        return Answer(200) if request.path == "/up" else unknown if request.cookie == "session=ann" else refusal

    def get(name, **headers):
        proxied.connection.request("GET", f"/static/{name}", headers=headers)
        with proxied.connection.getresponse() as answer:
            return answer.status, answer.read().decode()

    with proxied_release.running(proxies, release, assets=True) as proxied:
        assert get(OLD) == get(OLD, Cookie="session=eve") == refusal[:2]
        assert get(OLD, Cookie="session=ann") == (200, SCRIPT)
        assert get(OWN, Cookie="session=ann") == unknown[:2]
