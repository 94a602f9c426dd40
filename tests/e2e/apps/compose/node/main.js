// SPDX-License-Identifier: GPL-3.0-or-later
const { MongoClient } = require("mongodb");

const orders = new MongoClient(process.env.MONGODB_URL).db(process.env.MONGODB_DB_NAME).collection("orders");

async function answer(path) {
  if (path === "/") return `release 1 with ${require("ms/package.json").version}`;
  if (path === "/order") await orders.updateOne({ _id: 1 }, { $set: { item: "tea" } }, { upsert: true });
  return `${orders.dbName}: ${JSON.stringify(await orders.find().toArray())}`;
}

require("http").createServer((request, response) => {
  answer(request.url).then((text) => response.end(text), (error) => response.writeHead(500).end(error.message));
}).listen(3000);
