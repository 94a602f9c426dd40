# SPDX-License-Identifier: GPL-3.0-or-later
"""WordPress with MariaDB behind nginx and PHP-FPM, from its Compose file."""

import base64
import json
import pathlib
import secrets
import shutil

import pytest
from playwright.sync_api import sync_playwright

from harness import compose_site, support, user_project, visitors
from harness.user_project import DOMAIN

pytestmark = pytest.mark.long
HOSTS, PASSWORD, LOGIN = {"blog1": 230}, "hush 'a' \\ $b", "Correct-Horse-7-Staples"
PREVIEWS = {"platform_preview_domain": "preview.lab.test", "platform_preview_logins": {"team": LOGIN}}
# Prints what comes back from each address. MariaDB speaks first.
KNOCK = """
$context = stream_context_create(['ssl' => ['verify_peer' => 0, 'verify_peer_name' => 0, 'alpn_protocols' => 'link']]);
foreach (array_slice($argv, 1) as $address) {
    $stream = @stream_socket_client($address, $code, $text, 3, STREAM_CLIENT_CONNECT, $context);
    $stream && fwrite($stream, "3306 0123456789abcdef\\n");
    echo $stream ? (str_contains(@fread($stream, 99), 'MariaDB') ? 'greeted ' : 'closed ') : 'unreachable ';
}
"""


@pytest.fixture(scope="module")
def blog():
    with user_project.project("blog", 1, "", HOSTS, resumable=True) as project:
        made = compose_site.Imported(project, HOSTS)
        if not project.inventory().exists():
            shutil.copytree(pathlib.Path(__file__).with_name("wordpress"), made.directory, dirs_exist_ok=True)
            for folder, image in (("web", "plain-nginx:1"), ("app", "wordpress:6"), ("db", "mariadb:1")):
                made.use_image(folder, image)
            made.init(DB_PASSWORD=PASSWORD)
        assert "hush" not in made.deploy()
        yield made


def sql(blog, statement):
    return blog.corrente("exec", "db", "--", "mariadb", "-N", "wordpress", "-e", statement).stdout.decode().strip()


def titles(blog, **request):
    return [post["title"]["rendered"] for post in blog.site.ask("/?rest_route=/wp/v2/posts", **request).json()]


def install_and_log_in(page):
    page.goto("/")
    if "install.php" in page.url:
        answers = {"weblog_title": "Harbour", "user_login": "ana", "admin_email": "ana@example.org", "pass1": LOGIN}
        for name, value in answers.items():
            page.fill(f"#{name}", value)
        page.click("#submit")
        page.get_by_text("WordPress has been installed").wait_for()
    page.goto("/wp-login.php", wait_until="networkidle")
    page.fill("#user_login", "ana")
    page.fill("#user_pass", LOGIN)
    page.click("#wp-submit")
    page.wait_for_url("**/wp-admin/")


def test_it_is_installed_and_used_in_a_browser(blog):
    options = ["--no-sandbox", "--no-proxy-server", "--ignore-certificate-errors"]
    options.append(f"--host-resolver-rules=MAP {DOMAIN} {blog.site.address}, MAP * ~NOTFOUND")
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path="/usr/bin/chromium", args=options)
        page, answers = browser.new_page(base_url=f"https://{DOMAIN}"), []
        page.set_default_timeout(90000)
        page.on("response", lambda answer: answers.append((answer.status, answer.url)))
        install_and_log_in(page)
        page.goto("/wp-admin/media-new.php?browser-uploader")
        page.set_input_files("#async-upload", support.REPO / "docs/images/rollout-report.png")
        page.click("#html-upload")
        page.wait_for_url("**/upload.php*")
        page.goto("/wp-admin/post-new.php")
        page.wait_for_function("window.wp?.data?.select('core/editor')?.getCurrentPostId()")
        post = {"title": "High tide", "content": "<p>At <b>noon</b>.</p>", "status": "publish"}
        page.evaluate("post => wp.data.dispatch('core/editor').editPost(post)", post)
        page.evaluate("wp.data.dispatch('core/editor').savePost()")
        page.goto("/")
        assert "At noon." in page.inner_text("main")
    assert [answer for answer in answers if answer[0] in (403, 429) or answer[0] >= 500] == []


def test_all_three_are_upgraded_without_a_failed_request(blog):
    release = secrets.token_hex(4)
    for folder, image in (("web", "plain-nginx:1"), ("app", "wordpress:6"), ("db", "mariadb:1")):
        blog.use_image(folder, image, f"ENV RELEASE={release}")
    with visitors.traffic(lambda _number: blog.site.visit("/?rest_route=/wp/v2/posts"), 2) as reads:
        blog.deploy()
    reads.assert_none_failed("nginx, PHP-FPM and MariaDB")
    assert all("High tide" in text for text in reads.answers.values())
    assert blog.site.ask("/").headers["X-Release"] == release
    assert [blog.site.run_in(name, "printenv", "RELEASE")[1] for name in ("web", "db")] == [release] * 2


def test_a_restore_brings_back_posts_and_uploads(blog):
    upload = blog.site.ask("/?rest_route=/wp/v2/media").json()[0]["source_url"].partition(DOMAIN)[2]
    picture = blog.site.ask(upload).body
    assert picture.startswith(b"\x89PNG")
    with visitors.traffic(lambda _number: blog.site.visit("/?rest_route=/wp/v2/posts"), 2) as reads:
        moment = blog.back_up()
    reads.assert_none_failed("a backup")
    sql(blog, "DELETE FROM wp_posts")
    blog.corrente("exec", "app-app", "--", "rm", "-r", "wp-content/uploads")
    assert titles(blog) == [] and blog.site.ask(upload).body != picture
    blog.corrente("restore", "volumes", "--to", moment, "--yes")
    assert "High tide" in titles(blog) and blog.site.ask(upload).body == picture
    blog.corrente("status")


def test_a_third_application_cannot_reach_the_database(blog):
    third = {"build": "app", "hosts": "app", "command": "sleep 9999", "stop_seconds": 1, "writable": ["/var/www/html"]}
    blog.edit(lambda apps: apps.update(third=third))
    # For the last test, which then needs no deployment of its own.
    blog.site.write(previews=PREVIEWS)
    blog.deploy()
    server, proxy = json.loads(blog.site.on_host("docker inspect db-app-1 db-proxy-1"))
    inner = server["NetworkSettings"]["Networks"]["db_default"]["IPAddress"]
    outer = "tls://{HostIp}:{HostPort}".format(**proxy["NetworkSettings"]["Ports"]["8443/tcp"][0])
    assert blog.site.run_in("app-app", "php", "-r", KNOCK, "db:3306")[1] == "greeted"
    seen = blog.site.run_in("third", "php", "-r", KNOCK, "db:3306", f"{inner}:3306", outer)[1]
    assert seen == "unreachable unreachable closed"


def test_the_drill_and_a_release_test_have_the_database(blog):
    report = blog.drill()
    assert all(f"{name} answers on the restored data" in report for name in ("web", "app-app", "db")), report
    blog.edit(lambda apps: apps["web"].update(probe=[{"path": "/?rest_route=/wp/v2/posts", "contains": "High tide"}]))
    blog.corrente("test-release", "web")


def test_a_preview_has_its_own_masked_database(blog):
    mask = ["mariadb", "wordpress", "-e", "UPDATE wp_posts SET post_title = 'Masked'"]
    blog.edit(lambda apps: (apps["web"].update(copies={"mask": False}), apps["db"].update(copies={"mask": mask})))
    blog.corrente("preview", "up", "one")
    login = {"Authorization": "Basic " + base64.b64encode(f"team:{LOGIN}".encode()).decode()}
    assert set(titles(blog, host="one.preview.lab.test", headers=login)) == {"Masked"}
    assert "High tide" in titles(blog)
    blog.corrente("preview", "down", "one")
