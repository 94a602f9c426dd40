# SPDX-License-Identifier: GPL-3.0-or-later
# A small OpenTelemetry Collector, at its path in otel/opentelemetry-collector. The role tracestore copies it out.
# Go compiles for another architecture without emulation.
FROM --platform=${BUILDPLATFORM:-linux} golang:1.26-trixie AS build
ARG TARGETARCH
ENV GOARCH=$TARGETARCH CGO_ENABLED=0 GOFLAGS="-trimpath -gcflags=all=-dwarf=false" GOTOOLCHAIN=go1.27.3
# The images logsearch and tracereceiver share this layer.
RUN go build net/http
COPY go.mod main.go /build/
RUN go build -C /build -mod=mod -ldflags "-s -w" -o /otelcol . && rm -rf /go/pkg /root/.cache

FROM scratch
COPY --from=build /otelcol /otelcol
ENTRYPOINT ["/otelcol"]
