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
RUN npm run build

FROM nginx:1.30
COPY nginx.conf /etc/nginx/nginx.conf
COPY --from=build /src/dist /usr/share/nginx/html
USER 10101:10101
EXPOSE 8080
STOPSIGNAL SIGQUIT
# No entrypoint of the base: its scripts rewrite the configuration, which is read-only here.
ENTRYPOINT []
CMD ["nginx", "-g", "daemon off;"]
