# SPDX-License-Identifier: GPL-3.0-or-later
# A single-page application as Vite builds it, behind the usual nginx rule that answers any missing file with the page.
FROM node:24-trixie-slim AS build
WORKDIR /src
RUN npm install --no-audit --no-fund --save-exact vite@7.1.12
ARG VERSION
RUN for part in 0 1 2 3 4 5 6 7; do echo "export default 'part $part of $VERSION';" > part$part.js; done \
    && echo "const parts = import.meta.glob('./part*.js'); window.part = async (n) => (await parts['./part' + n + '.js']()).default; window.version = '$VERSION';" > main.js \
    && echo '<!doctype html><link rel="icon" href="data:,"><script type="module" src="/main.js"></script>' > index.html \
    && npx vite build

FROM nginx:1.30
COPY --from=build /src/dist /usr/share/nginx/html
RUN printf '%s\n' 'daemon off; pid /tmp/pid; error_log stderr; events {} http { include /etc/nginx/mime.types; access_log off;' \
    'client_body_temp_path /tmp/b; proxy_temp_path /tmp/p; fastcgi_temp_path /tmp/f; uwsgi_temp_path /tmp/u; scgi_temp_path /tmp/s;' \
    'server { listen 8080; root /usr/share/nginx/html; location / { try_files $uri /index.html; } } }' > /etc/spa.conf
ENTRYPOINT ["nginx", "-c", "/etc/spa.conf"]
CMD []
