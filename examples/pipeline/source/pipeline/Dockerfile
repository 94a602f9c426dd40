# SPDX-License-Identifier: GPL-3.0-or-later
# The build context is the parent directory: docker build -f pipeline/Dockerfile .
FROM python:3.13-slim-trixie AS build
# The system's own certificates, so that a build behind an inspecting proxy works where the base image trusts it.
ENV PIP_CERT=/etc/ssl/certs/ca-certificates.crt \
    SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt \
    PIP_NO_CACHE_DIR=1 \
    PIP_DISABLE_PIP_VERSION_CHECK=1
RUN ["python3", "-m", "venv", "/opt/venv"]
COPY pipeline/requirements.txt /build/requirements.txt
RUN ["/opt/venv/bin/pip", "install", "--only-binary", ":all:", "--requirement", "/build/requirements.txt"]
COPY common /app/common
COPY pipeline/pipeline /app/pipeline
# Compiled here because the container's root is read-only; pip is of no use there.
RUN ["/opt/venv/bin/python3", "-m", "compileall", "-q", "/app"]
RUN ["/opt/venv/bin/pip", "uninstall", "--yes", "--quiet", "pip"]
# COPY keeps the modes of the files, which a strict umask makes private.
RUN ["chmod", "-R", "a+rX", "/app"]

FROM python:3.13-slim-trixie
COPY --from=build /opt/venv /opt/venv
COPY --from=build /app /app
WORKDIR /app
ENV PATH=/opt/venv/bin:/usr/local/bin:/usr/bin:/bin \
    PYTHONUNBUFFERED=1 \
    PYTHONDONTWRITEBYTECODE=1
USER 10001:10001
EXPOSE 9102
ENTRYPOINT ["python3", "-m", "pipeline"]
CMD ["worker"]
