# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the nginx configuration that joins an application and its frontends in a preview. Pure.

A frontend's image has production's address of its API built in. So the router replaces production's host names in
answers. The API's become a path on the page's own host: the browser then sends the preview's login cookie with each
call, and needs no permission for another origin.
"""

from __future__ import annotations

import re
import typing as t

from .frontends import Site, Way

# Below it, a frontend's host name reaches the other host names of the application.
PREFIX = "/.preview/to"
# What can follow a host name in a URL. Without it, example.org would also match example.org.br.
ENDS = ("/", '\\"', "'", "`", "\\\\", "?", "<")
HEAD = """\
daemon off;
pid /tmp/nginx.pid;
error_log stderr error;
events {{}}
http {{
    access_log off;
    server_tokens off;
    client_max_body_size 0;
    underscores_in_headers on;
    large_client_header_buffers 4 {header_kib}k;
    server_names_hash_bucket_size 512;
    client_body_temp_path /tmp/client_body;
    proxy_temp_path /tmp/proxy;
    fastcgi_temp_path /tmp/fastcgi;
    uwsgi_temp_path /tmp/uwsgi;
    scgi_temp_path /tmp/scgi;
    proxy_http_version 1.1;
    proxy_buffering off;
    proxy_request_buffering off;
    proxy_buffer_size {header_kib}k;
    proxy_buffers 4 {header_kib}k;
    proxy_read_timeout 24h;
    # A browser would refuse a cookie for production's domain.
    proxy_cookie_domain ~. $host;
    sub_filter_once off;
    sub_filter_types text/css text/javascript application/javascript application/x-javascript application/json;
    map $http_upgrade $hop {{
        default upgrade;
        "" close;
    }}
    server {{
        listen unix:/sockets/router default_server;
        return 404;
    }}
"""
LOCATION = """\
        location ~ "^{pattern}" {{
            set $rest "";
            # A capture without a name would be escaped a second time.
            if ($request_uri ~ "^{removed}/?(?<raw>.*)$") {{ set $rest $raw; }}
            set $origin $http_origin;
            if ($origin = https://{page}) {{ set $origin https://{host}; }}
            proxy_pass http://{upstream}/$rest;
            proxy_set_header Host {host};
            proxy_set_header Origin $origin;
            proxy_set_header Upgrade $http_upgrade;
            proxy_set_header Connection $hop;
            # Names cannot be replaced in a compressed answer.
            proxy_set_header Accept-Encoding "";
{more}        }}
"""


def socket_names(apps: t.Sequence[str]) -> dict[str, str]:
    """Returns the gateway's socket of each application, as programs/copies/gateway.py names them."""
    return {app: f"frontend{number}" if number else "new" for number, app in enumerate(apps)}


def names_for(site: Site, sites: t.Sequence[Site], domain: str) -> list[str]:
    """Returns its names in production, and what api.${platform.domain} makes of them in a preview."""
    found = [name for name in site.originals if "*" not in name]
    below = [name.removesuffix(domain) for name in found if name.endswith(f".{domain}")]
    return [*found, *(start + each.host for start in below for each in sites)]


def locations_of(page: Site, site: Site, prefix: str, upstreams: t.Mapping[str, str], redirects: list[str]) -> str:
    """Returns the routes of ``site``, below ``prefix`` at the host name of ``page``."""
    more = list(redirects)
    if prefix:
        more.append(f'proxy_redirect "~^(?:https?://{re.escape(site.host)})?(/(?!/).*)$" https://$host{prefix}$1;')
        more.append(f'proxy_cookie_path "~^(/.+)$" {prefix}$1;')
    found, lines = "", "".join(f"            {line}\n" for line in more)
    # As in a preview without frontends, a path that no route takes reaches the application too.
    for way in [*site.ways, Way(site.app, "/", False, False)]:
        path = prefix + way.path.rstrip("/")
        pattern = re.escape(prefix + way.path) + "$" if way.exact else re.escape(path) + "(/|$)"
        removed = re.escape(path if way.strip else prefix)
        names = {"page": page.host, "host": site.host, "upstream": upstreams[way.app]}
        found += LOCATION.format(pattern=pattern, removed=removed, more=lines, **names)
    return found


def server_of(page: Site, sites: t.Sequence[Site], domain: str, upstreams: t.Mapping[str, str]) -> str:
    own = next(iter(upstreams))
    # A frontend's pages would not work below a prefix.
    below = [site for site in sites if site is not page and site.app == own]
    prefixes = {site.host: f"{PREFIX}/{site.host.partition('.')[0]}" for site in below}
    found, redirects = f"    server {{\n        listen unix:/sockets/router;\n        server_name {page.host};\n", []
    for site in sites:
        prefix = prefixes.get(site.host, "")
        target = page.host + prefix if prefix else site.host
        for name in [*names_for(site, sites, domain), *([site.host] if prefix else [])]:
            found += "".join(f'        sub_filter "//{name}{end}" "//{target}{end}";\n' for end in ENDS)
            redirects.append(f'proxy_redirect "~^https?://{re.escape(name)}([/?#].*)?$" https://{target}$1;')
    for site in below:
        found += locations_of(page, site, prefixes[site.host], upstreams, redirects)
    return found + locations_of(page, page, "", upstreams, redirects) + "    }\n"


def configuration(apps: t.Sequence[str], sites: t.Sequence[Site], domain: str, header_kib: int) -> str:
    """Returns nginx.conf. ``apps`` are the application and then its frontends. ``domain`` is production's."""
    upstreams = socket_names(apps)
    found = HEAD.format(header_kib=header_kib)
    found += "".join(f"    upstream {name} {{ server unix:/sockets/{name}; }}\n" for name in upstreams.values())
    return found + "".join(server_of(site, sites, domain, upstreams) for site in sites) + "}\n"
