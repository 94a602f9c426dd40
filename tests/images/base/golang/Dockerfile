# SPDX-License-Identifier: GPL-3.0-or-later
# Stands in for `golang:1.26-trixie`, with the Go team's own build. Debian's Go only downloads and verifies it.
ARG VERSION=1.26.7
FROM debian:trixie-slim AS packages
ARG VERSION
RUN apt-get update && apt-get install -y --no-install-recommends golang-go
RUN cp -r "$(GOTOOLCHAIN=go$VERSION go env GOROOT)" /toolchain && chmod -R u+w /toolchain

FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends git && rm -rf /var/lib/apt/lists/* \
    && install -d -m 1777 /go /go/src /go/bin
COPY --from=packages /toolchain /usr/local/go
ARG VERSION
ENV GOLANG_VERSION=$VERSION GOTOOLCHAIN=local GOPATH=/go PATH=/go/bin:/usr/local/go/bin:$PATH
WORKDIR /go
