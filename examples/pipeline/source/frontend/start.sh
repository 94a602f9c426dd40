#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Starts nginx with the image's own configuration, and passes REACT_APP_API_URL on to the page.
set -eu
url=${REACT_APP_API_URL:-}
url=${url%/}
if [ -n "$url" ] && ! printf %s "$url" | grep -Eqxz 'https?://[A-Za-z0-9._-]+(:[0-9]+)?(/[A-Za-z0-9._~-]+)*'; then
  echo "REACT_APP_API_URL: '${url##*@}' is not accepted; accepted: http(s)://host[:port][/path]" >&2
  exit 2
fi
cat >/tmp/api.conf <<END
sub_filter '</head>' '<meta name="api-url" content="$url" /></head>';
set \$api_sources "${url:+$url/ ws${url#http}/}";
END
exec nginx -g 'daemon off;'
