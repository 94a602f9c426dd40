# SPDX-License-Identifier: GPL-3.0-or-later
# The lab's substitute for `golang:1.26-trixie`, with the version that Debian packages.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends golang-go git && rm -rf /var/lib/apt/lists/*
ENV GOPATH=/go PATH=/go/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
WORKDIR /go
