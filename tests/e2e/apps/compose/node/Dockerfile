FROM node:24-trixie-slim
WORKDIR /srv/orders
COPY package.json .
RUN npm install --no-audit --no-fund
COPY . .
CMD ["node", "main.js"]
