# SPDX-License-Identifier: GPL-3.0-or-later
FROM debian:trixie-slim
RUN mkdir -p /usr/share/man/man1 && apt-get update \
    && apt-get install -y --no-install-recommends openjdk-21-jdk-headless libpostgresql-jdbc-java && rm -rf /var/lib/apt/lists/*
COPY Notes.java /app/
RUN javac /app/Notes.java
ARG VERSION=1
ENV VERSION=$VERSION
CMD ["java", "-XX:MaxRAMPercentage=50", "-cp", "/app:/usr/share/java/postgresql.jar", "Notes"]
