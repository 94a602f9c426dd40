# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of a container's own files are data, and which folder is named for them."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._release import stray_files
from ansible_collections.novacorrente.platform.plugins.module_utils._release.stray_files import Written

NEVER = """
    /app/__pycache__/views.cpython-313.pyc /usr/local/lib/python3.13/json/__pycache__/tool.cpython-313.pyc
    /tmp/uploads/a.png /var/tmp/x /run/nginx.pid /var/run/apache2/apache2.pid /var/cache/nginx/client_temp/0001
    /var/lib/nginx/body/0000000001 /var/log/nginx/access.log /root/.cache/pip/http/a /home/node/.npm/_logs/debug
    /home/app/.bash_history /app/gunicorn.pid /app/debug.log /app/app.log.2027-01-08 /app/app.log.1.gz /app/nohup.out
    /app/celerybeat-schedule.db /app/.next/cache/images/a/1.webp /app/.next/server/app/blog/first.html
    /app/node_modules/.vite/deps/react.js /app/node_modules/multer/uploads/x /rails/tmp/pids/server.pid
    /rails/log/production.log /var/www/html/storage/framework/views/0a1b.php /var/www/html/storage/logs/laravel.log
    /var/www/html/bootstrap/cache/config.php /app/var/cache/prod/Container.php /var/lib/php/sessions/sess_1
    /usr/local/apache2/logs/httpd.pid /app/media/cache/ab/thumbnail.jpg /app/.mypy_cache/x.json /app/core.12
"""
ONLY_LATER = """
    /etc/nginx/conf.d/default.conf /etc/ssl/certs/ca-certificates.crt /etc/localtime /usr/share/nginx/html/env-config.js
    /usr/share/nginx/html/index.html /usr/share/nginx/html/config.json /usr/local/etc/php/conf.d/own.ini /app/.env
    /app/settings_local.py /app/Caddyfile /app/staticfiles/admin/img/icon.svg /app/static/staticfiles.json
    /app/staticfiles/media/logo.3f2a.png /app/staticfiles/ckeditor/plugins/upload/icon.png /rails/public/assets/a.woff2
    /usr/local/tomcat/webapps/ROOT/WEB-INF/classes/Main.class /var/www/html/wp-config.php
"""
ALWAYS = """
    /app/uploads/photo.jpg /app/media/2027/01/report.pdf /app/uploads/server.log /app/uploads/logs/a.txt
    /app/uploads/ana/temp/a.txt /app/static/uploads/page.html /app/db.sqlite3 /app/db.sqlite3-wal /app/config/own.db
    /app/todos.json /app/notes.txt /srv/pictures/0a1b /data/index/000003.log /rails/storage/ab/cd/abcd
    /var/www/html/storage/app/public/a.png /var/www/html/wp-content/uploads/2027/a.png /usr/src/app/files/a.csv
    /app/catalog/a.csv /app/blog /home/app/export.csv /invoice.pdf
"""


@pytest.mark.parametrize(
    ("path", "at_start", "later"),
    [
        *((path, False, False) for path in NEVER.split()),
        *((path, False, True) for path in ONLY_LATER.split()),
        *((path, True, True) for path in ALWAYS.split()),
    ],
)
def test_a_file_is_data_by_its_path_and_by_when_it_was_written(path, at_start, later):
    assert stray_files.is_data(Written(path, 10, at_start=True)) == at_start
    assert stray_files.is_data(Written(path, 10, at_start=False)) == later


@pytest.mark.parametrize(
    ("path", "counts"),
    [("/etc/shop/shop.ini", False), ("/usr/sbin/docker-init", False), ("/app/ready", False), ("/app/uploads/a", True)],
)
def test_an_empty_file_counts_only_among_uploads(path, counts):
    assert stray_files.is_data(Written(path, 0, at_start=False)) == counts


@pytest.mark.parametrize(
    ("path", "folder", "fits"),
    [
        ("/app/media/2027/01/a.png", "/app/media", True),
        ("/app/public/uploads/ana/a.png", "/app/public/uploads", True),
        ("/app/public/pictures/a.png", "/app/public/pictures", True),
        ("/app/data/db.sqlite3", "/app/data", True),
        ("/var/lib/shop/a/b", "/var/lib/shop", True),
        ("/home/app/files/a", "/home/app/files", True),
        ("/app/db.sqlite3", "/app", False),
        ("/home/app/a.csv", "/home/app", False),
        ("/a.csv", "/", False),
        ("/app/{{ name }}/a", "/app/{{ name }}", False),
    ],
)
def test_a_volume_is_advised_only_where_it_hides_no_program(path, folder, fits):
    with_files = {"/app", "/app/public", "/app/public/uploads", "/app/data"}
    assert stray_files.folder_for(path, with_files.__contains__) == (folder, fits)
