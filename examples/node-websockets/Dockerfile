# SPDX-License-Identifier: GPL-3.0-or-later
FROM node:24-trixie-slim
WORKDIR /app
RUN npm install --no-audit --no-fund --save-exact ws@8.18.3 ioredis@5.8.1
COPY server.mjs .
# COPY keeps the modes of the files, which a strict umask makes private.
RUN chmod a+r server.mjs
ARG VERSION=1
ENV VERSION=$VERSION
CMD ["node", "server.mjs"]
