# shellcheck shell=dash
# Managed by novacorrente.platform, role app. Gives HAProxy a renewed certificate without a reload, which would make it forget its checks.
set -eu
file=/live/tls/private/proxy.pem
ask() { /.platform/busybox nc 127.0.0.1 8406; }
{ echo "set ssl cert $file <<"; /.platform/busybox grep . "$file"; echo; } | ask
echo "commit ssl cert $file" | ask | /.platform/busybox grep Success
