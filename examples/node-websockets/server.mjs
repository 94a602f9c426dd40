// SPDX-License-Identifier: GPL-3.0-or-later
// Notes in Redis. Each new one goes to every WebSocket, whichever member holds it.
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import Redis from "ioredis";
import { WebSocketServer } from "ws";

const redis = new Redis(process.env.REDIS_URL);
const news = new Redis(process.env.REDIS_URL);

const server = createServer(async (request, response) => {
  if (request.method === "POST") {
    const note = await text(request);
    await redis.multi().rpush("notes", note).publish("chat:notes", note).exec();
  }
  response.setHeader("Content-Type", "application/json");
  response.end(JSON.stringify({ version: process.env.VERSION, notes: await redis.lrange("notes", 0, -1) }));
});

// A release closes the sockets of the old container, so a client has to connect again.
const sockets = new WebSocketServer({ server });
news.on("message", (_channel, note) => sockets.clients.forEach((socket) => socket.send(note)));
await news.subscribe("chat:notes");
server.listen(3000);
