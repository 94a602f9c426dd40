# SPDX-License-Identifier: GPL-3.0-or-later
FROM node:24-trixie-slim AS build
# Where outgoing TLS is inspected, the base image's CA bundle holds the inspector's CA; Node reads only its own list unless told.
ARG NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt
# Base address of the API if it is not the page's own origin.
ARG VITE_API_URL=
WORKDIR /src
COPY .npmrc package.json package-lock.json ./
RUN npm ci --no-progress
COPY . .
# COPY keeps the modes of the files, which a strict umask makes private. Vite keeps those of public/.
RUN npm run build && chmod -R a+rX dist

# As in images/nginx: the edge runs this image, and the official one has no ModSecurity.
FROM debian:trixie-slim
RUN apt-get update && apt-get upgrade -y && apt-get install -y --no-install-recommends nginx curl libnginx-mod-http-modsecurity modsecurity-crs \
    && rm -rf /var/lib/apt/lists/* /usr/share/nginx/html/*
COPY nginx.conf /etc/nginx/nginx.conf
COPY start.sh /usr/local/lib/start.sh
RUN chmod a+r /etc/nginx/nginx.conf /usr/local/lib/start.sh
COPY --from=build /src/dist /usr/share/nginx/html
USER 10101:10101
EXPOSE 8080
STOPSIGNAL SIGQUIT
CMD ["sh", "/usr/local/lib/start.sh"]
