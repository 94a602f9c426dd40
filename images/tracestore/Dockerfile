# SPDX-License-Identifier: GPL-3.0-or-later
# Zipkin from Maven Central, at its path in openzipkin/zipkin. It has no Java: the role tracestore copies it out.
FROM debian:trixie-slim AS build
# The same line as in images/neo4j, so that both share the layer.
RUN mkdir -p /usr/share/man/man1 && apt-get update && apt-get install -y --no-install-recommends ca-certificates maven openjdk-21-jdk-headless
WORKDIR /zipkin
RUN mvn --batch-mode --quiet dependency:copy -Dartifact=io.zipkin:zipkin-server:3.6.1:jar:exec -DoutputDirectory=. \
    && jar xf zipkin-server-*.jar BOOT-INF && rm -rf zipkin-server-*.jar /root/.m2

FROM scratch
COPY --from=build /zipkin /zipkin
CMD ["zipkin"]
