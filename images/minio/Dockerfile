# SPDX-License-Identifier: GPL-3.0-or-later
# MinIO's server from its Go module: upstream is archived and publishes no images any more.
# Go compiles for another architecture without emulation.
ARG MINIO_RELEASE=RELEASE.2026-02-12T20-18-48Z
FROM --platform=${BUILDPLATFORM:-linux} golang:1.26-trixie AS build
ARG TARGETARCH
ARG MINIO_MODULE=v0.0.0-20260212201848-7aac2a2c5b7c
ARG MINIO_VERSION=2026-02-12T20:18:48Z
ARG MINIO_RELEASE
ARG MINIO_COMMIT=7aac2a2c5b7c
ENV GOARCH=$TARGETARCH CGO_ENABLED=0 GOFLAGS=-trimpath GOTOOLCHAIN=auto
# One layer without module and build caches: they are 2 GB and serve nothing once the server is built.
RUN cmd=github.com/minio/minio/cmd \
    && go install -ldflags "-s -w -X $cmd.Version=$MINIO_VERSION -X $cmd.ReleaseTag=$MINIO_RELEASE -X $cmd.CommitID=$MINIO_COMMIT -X $cmd.ShortCommitID=$MINIO_COMMIT -X $cmd.CopyrightYear=2026" \
        "github.com/minio/minio@$MINIO_MODULE" \
    && mv "$(find /go/bin -name minio)" /minio && go clean -cache -modcache

FROM debian:trixie-slim
# curl for the health check.
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl && rm -rf /var/lib/apt/lists/*
COPY --from=build /minio /usr/local/bin/minio
ARG MINIO_RELEASE
LABEL novacorrente.version=$MINIO_RELEASE
ENTRYPOINT ["minio"]
CMD ["server"]
