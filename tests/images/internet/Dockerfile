# SPDX-License-Identifier: GPL-3.0-or-later
# The servers with which tests/e2e/harness/internet.py stands in for DNS, Docker Hub and a provider's load balancer.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends dnsmasq-base docker-registry haproxy \
    && rm -rf /var/lib/apt/lists/*
