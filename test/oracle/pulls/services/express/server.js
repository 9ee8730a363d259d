// A stock API with Express that talks to nobody. RELEASE lists its features, joined by "+", and MODULE chooses the
// version of one package: see ../README.md.
"use strict";
const crypto = require("node:crypto");
const express = require("express");

/** @typedef {(request: import("express").Request, reply: import("express").Response) => void} Step */

const products = Array.from({ length: 500 }, (_, i) => ({ id: i + 1, name: `cup ${i + 1}`, cents: 199 + 7 * i }));

/**
 * Returns a package that has no types, and that a bundle leaves out.
 * @param {string} name
 * @returns {any}
 */
function load(name) {
  return require(name);
}

/**
 * Returns a step that puts one new entry of about 1,400 bytes into a cache with these options.
 * @param {object} options
 * @returns {Step}
 */
function caching(options) {
  const cache = new (load("lru-cache").LRUCache)(options);
  return function rememberOffer() {
    cache.set(crypto.randomBytes(12).toString("hex"), crypto.randomBytes(650).toString("hex"));
  };
}

/** @type {Record<string, () => Step>} Each feature returns what it does for one request. */
const features = {
  lru: () => caching({ max: 30_000 }),
  "lru-30min": () => caching({ max: 90_000 }),
  "ttl-60": () => caching({ ttl: 60_000, ttlAutopurge: true }),
  "ttl-300": () => caching({ ttl: 300_000, ttlAutopurge: true }),
  "ttl-600": () => caching({ ttl: 600_000, ttlAutopurge: true }),
  debug() {
    // @ts-expect-error: the package has no types, and the bundle has to contain it.
    const createDebug = require("debug");
    return function logRequest(request) {
      createDebug("stock:route")("%s", request.url);
      createDebug("stock:catalog")("%d products", products.length);
    };
  },
  checksums() {
    const { crc32c } = load("@node-rs/crc32");
    const rows = products.slice(0, 50).map(product => JSON.stringify(product));
    return function addChecksum(_request, reply) {
      reply.set("X-Checksum", String(rows.reduce((sum, row) => sum ^ crc32c(Buffer.from(row)), 0)));
    };
  },
  schema() {
    const { z } = load("zod");
    return function checkQuery(request) {
      z.object({ page: z.coerce.number().max(9).default(0).describe("The page of products") }).safeParse(request.query);
    };
  },
  tokens() {
    const jwt = load("jsonwebtoken");
    const names = Array.from({ length: 8 }, (_, i) => `X-Token-${i + 1}`);
    return function renewTokens(_request, reply) {
      for (const name of names) {
        reply.set(name, jwt.verify(jwt.sign({ name }, "not a secret"), "not a secret").name);
      }
    };
  },
  validation: () => validating(() => ({ type: "object", properties: { page: { type: "string", maxLength: 1 } } })),
  "one-schema"() {
    const schema = { type: "object", properties: { page: { type: "string", maxLength: 1 } } };
    return validating(() => schema);
  },
  "default-logger"() {
    const winston = load("winston");
    return function logVisit(request) {
      winston.info("a visit", { path: request.path, method: request.method });
    };
  },
  "metrics-by-route": () => timing(request => request.path.replace(/\d+/, ":id")),
  "metrics-by-request": () => timing(() => crypto.randomBytes(8).toString("hex")),
  "sessions-on-demand": () => sessions({ saveUninitialized: false }),
  "sessions-for-all": () => sessions({ saveUninitialized: true }),
  "shutdown-race"() {
    const stopping = new Promise(resolve => process.once("SIGTERM", resolve));
    return function quoteUnlessStopping(request) {
      void Promise.race([quote(request.url), stopping]);
    };
  },
  limiters() {
    const { RateLimiterMemory } = load("rate-limiter-flexible");
    const limiters = Array.from({ length: 16 }, () => new RateLimiterMemory({ points: 100, duration: 60 }));
    return function limitVisitor() {
      const visitor = crypto.randomBytes(8).toString("hex"); // Each request stands for a visitor who is new.
      for (const limiter of limiters) void limiter.consume(visitor);
    };
  },
};

/**
 * Returns a step that gives each visitor a session, with these options and the default store of express-session.
 * @param {object} options
 * @returns {Step}
 */
function sessions(options) {
  const middleware = load("express-session")({ secret: "not a secret", resave: false, ...options });
  return function openSession(request, reply) {
    middleware(request, reply, () => {});
  };
}

/**
 * Returns the prices of ten products for the page at this address.
 * @param {string} url
 * @returns {Promise<object>}
 */
async function quote(url) {
  return { url, lines: products.slice(0, 10).map(({ id, cents }) => ({ id, cents, tax: Math.round(cents / 5) })) };
}

/**
 * Returns a step that counts each request in a histogram, under the label that the function gives.
 * @param {(request: import("express").Request) => string} labelOf
 * @returns {Step}
 */
function timing(labelOf) {
  const histogram = new (load("prom-client").Histogram)({ name: "seconds", help: "Time", labelNames: ["label"] });
  return function timeRequest(request, reply) {
    reply.on("finish", histogram.startTimer({ label: labelOf(request) }).bind(null, {}));
  };
}

/**
 * Returns a step that validates the query against the schema that the function gives.
 * @param {() => object} schemaOf
 * @returns {Step}
 */
function validating(schemaOf) {
  const ajv = new (load("ajv"))();
  return function validateQuery(request) {
    ajv.validate(schemaOf(), request.query);
  };
}

const steps = (process.env.RELEASE ?? "").split("+").filter(name => name in features).map(name => features[name]());
const app = express();
app.get("/healthz", (_request, reply) => void reply.send("ok"));
app.use((request, reply, next) => {
  for (const step of steps) step(request, reply);
  next();
});
app.get("/products", (request, reply) => {
  const first = 50 * Number(request.query.page ?? 0);
  reply.json(products.slice(first, first + 50));
});
app.get("/products/:id", (request, reply) => void reply.json(products[Number(request.params.id) - 1]));
app.listen(Number(process.env.PORT), process.env.ADDRESS ?? "0.0.0.0");
process.on("SIGTERM", () => process.exit(0));
