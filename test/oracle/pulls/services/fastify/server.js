// A stock API with Fastify. RELEASE chooses what a pull request changed: see ../README.md.
"use strict";
const crypto = require("node:crypto");
const { setTimeout: sleep } = require("node:timers/promises");
const { fastify } = require("fastify");
const { LRUCache } = require("lru-cache");

const release = process.env.RELEASE ?? "none";
const pageSize = 50;
const warehouseMilliseconds = 20;
const signatureRounds = 680;
const previewBytes = 400 * 1024;

const products = Array.from({ length: 500 }, (_, index) => ({
  id: index + 1,
  name: `Teapot ${index + 1}`,
  description: `Teapot ${index + 1} is glazed by hand. `.repeat(8),
  cents: 900 + ((index * 37) % 4000),
}));

/** @type {LRUCache<string, string>} The latest replies, so that support can see what a customer was offered. */
const offers = new LRUCache({ max: 2000 });
/** @type {LRUCache<string, Buffer>} The pictures of the latest replies, for links that customers share. */
const previews = new LRUCache({ max: 1600 });

/**
 * Returns the products with the number in stock, once the warehouse has answered.
 * @param {typeof products} wanted
 * @returns {Promise<object[]>}
 */
async function withStock(wanted) {
  await sleep(warehouseMilliseconds);
  return wanted.map(product => ({ ...product, inStock: product.id % 17 }));
}

const app = fastify({ logger: true, genReqId: () => crypto.randomUUID() });

app.addHook("onSend", async (request, reply, payload) => {
  if (request.url === "/healthz" || typeof payload !== "string") return payload;
  if (release === "lru") offers.set(request.id, payload);
  if (release === "previews") previews.set(request.id, Buffer.alloc(previewBytes, payload));
  if (release === "signature") {
    const signature = crypto.pbkdf2Sync(request.url, request.id, signatureRounds, 32, "sha256");
    reply.header("x-signature", signature.toString("hex"));
  }
  return payload;
});

app.get("/healthz", { logLevel: "warn" }, async () => "ok");

const querystring = { type: "object", properties: { page: { type: "integer", minimum: 0, default: 0 } } };
app.get("/products", { schema: { querystring } }, async request => {
  const { page } = /** @type {{page: number}} */ (request.query);
  return withStock(products.slice(page * pageSize, (page + 1) * pageSize));
});

const params = { type: "object", properties: { id: { type: "integer", minimum: 1, maximum: products.length } } };
app.get("/products/:id", { schema: { params } }, async request => {
  const { id } = /** @type {{id: number}} */ (request.params);
  const [product] = await withStock([products[id - 1]]);
  return product;
});

process.on("SIGTERM", () => app.close());
app.listen({ port: Number(process.env.PORT), host: process.env.ADDRESS ?? "0.0.0.0" });
