# SPDX-License-Identifier: GPL-3.0-or-later
# Neo4j Community from Maven Central, laid out as the official image is, as far as the role neo4j uses that: NEO4J_HOME, `neo4j`,
# `neo4j-admin` and `cypher-shell` in PATH, bash and wget. Where a registry answers, `neo4j:5.26-community` (or -enterprise) takes its place in platform_images.
ARG NEO4J_VERSION=5.26.30
FROM debian:trixie-slim AS build
# Java's packages want a folder that a slim image lacks.
RUN mkdir -p /usr/share/man/man1 && apt-get update && apt-get install -y --no-install-recommends ca-certificates maven openjdk-21-jdk-headless
COPY pom.xml /build/pom.xml
ARG NEO4J_VERSION
WORKDIR /build
# The shell needs another Netty than the server, so it has a folder of its own, with links to the jars that they share.
RUN copy="mvn --batch-mode --quiet dependency:copy-dependencies -DincludeScope=runtime -Dneo4j.version=$NEO4J_VERSION" \
    && $copy -Dprogram=neo4j -DoutputDirectory=home/lib && $copy -Dprogram=cypher-shell -DoutputDirectory=home/shell \
    && cd home/shell && for jar in *.jar; do if [ -e "../lib/$jar" ]; then ln -sf "../lib/$jar" .; fi; done
# For neo4j_apoc. Maven Central lacks the newest patch releases of APOC, so the first of the series is made to fit:
# it needs Guava, its own Commons Lang would hide the server's newer one, and it would load an incomplete Hadoop.
WORKDIR /build/apoc
RUN copy="mvn --batch-mode --quiet dependency:copy" \
    && $copy -DoutputDirectory=../home/lib -Dartifact=com.google.guava:guava:33.3.1-jre \
    && $copy -DoutputDirectory=../home/lib -Dartifact=com.google.guava:failureaccess:1.0.2 \
    && $copy -DoutputDirectory=. "-Dartifact=org.neo4j.procedure:apoc-core:${NEO4J_VERSION%.*}.0:jar:core" \
    && jar --extract --file apoc-core-*.jar && rm -r apoc-core-*.jar org/apache/commons/lang3 && mkdir ../home/labs \
    && jar --create --manifest META-INF/MANIFEST.MF --file "../home/labs/apoc-${NEO4J_VERSION%.*}.0-core.jar" . \
    && rm -f ../home/lib/hadoop-common-*.jar ../home/shell/hadoop-common-*.jar

FROM debian:trixie-slim
# wget for the health check, as in the official image.
RUN mkdir -p /usr/share/man/man1 && apt-get update && apt-get install -y --no-install-recommends openjdk-21-jre-headless procps wget && rm -rf /var/lib/apt/lists/*
ARG NEO4J_VERSION
# The platform reads the server's version from NEO4J_TARBALL, as in the official image.
ENV NEO4J_HOME=/var/lib/neo4j NEO4J_EDITION=community LANG=C.UTF-8 \
    NEO4J_TARBALL=neo4j-community-$NEO4J_VERSION-unix.tar.gz
ENV PATH=$NEO4J_HOME/bin:$PATH
COPY --from=build /build/home $NEO4J_HOME
COPY bin $NEO4J_HOME/bin
WORKDIR $NEO4J_HOME
# COPY keeps the modes of the files, which a strict umask makes private.
RUN chmod -R 755 bin && ln -s neo4j bin/neo4j-admin && mkdir conf plugins import \
    && groupadd --gid 7474 neo4j && useradd --uid 7474 --gid 7474 --home-dir "$NEO4J_HOME" neo4j \
    && install -d -m 777 -o neo4j -g neo4j /data /logs && ln -s /data /logs .
VOLUME /data /logs
EXPOSE 7474 7473 7687
USER 7474:7474
ENTRYPOINT ["neo4j"]
CMD ["console"]
