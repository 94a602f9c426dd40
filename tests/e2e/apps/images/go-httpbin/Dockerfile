# SPDX-License-Identifier: GPL-3.0-or-later
# A Go server as its module has it, in an image that holds nothing else: no shell, no libc, no /etc/passwd.
FROM golang:1.26-trixie AS build
# Both versions in one step, which compiles the standard library once.
RUN for version in 2.17.1 2.18.3; do \
      CGO_ENABLED=0 GOBIN=/out/$version go install -trimpath -ldflags='-s -w' github.com/mccutchen/go-httpbin/v2/cmd/go-httpbin@v$version || exit; \
    done

FROM scratch
ARG VERSION
# The server exits at once where this is no duration.
ARG MAX_DURATION=60s
COPY --from=build /out/$VERSION/go-httpbin /go-httpbin
# /env shows the variables whose names begin with HTTPBIN_ENV_.
ENV HTTPBIN_ENV_VERSION=$VERSION MAX_DURATION=$MAX_DURATION
ENTRYPOINT ["/go-httpbin"]
