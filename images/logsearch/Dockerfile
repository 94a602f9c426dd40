# SPDX-License-Identifier: GPL-3.0-or-later
# VictoriaLogs from its Go module, at its path in victoriametrics/victoria-logs. The role logsearch copies it out.
# Go compiles for another architecture without emulation.
FROM --platform=${BUILDPLATFORM:-linux} golang:1.26-trixie AS build
ARG TARGETARCH
ENV GOARCH=$TARGETARCH CGO_ENABLED=0 GOFLAGS="-trimpath -gcflags=all=-dwarf=false" GOTOOLCHAIN=go1.27.3
# The images logsearch and tracereceiver share this layer.
RUN go build net/http
RUN go install -ldflags "-s -w" github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs@v1.52.2 \
    && mv "$(find /go/bin -name victoria-logs)" / && go clean -cache

FROM scratch
COPY --from=build /victoria-logs /victoria-logs-prod
ENTRYPOINT ["/victoria-logs-prod"]
