// A stock API with Express, a pool of ten connections to MariaDB, and a JSON log.
// RELEASE chooses what a pull request changed: see ../README.md.
"use strict";
const cluster = /** @type {import("node:cluster").Cluster} */ (/** @type {unknown} */ (require("node:cluster")));
const crypto = require("node:crypto");
const fs = require("node:fs");
const express = require("express");
const mysql = require("mysql2/promise");
const { pinoHttp } = require("pino-http");

const release = process.env.RELEASE ?? "none";

/** @type {Record<string, number>} The length of the text that each request leaves behind for ever. */
const leakedBytes = { "leak-100mi": 560, "leak-1kb": 1000, "leak-2gi": 11900 };
/** @type {Record<string, number>} The rounds of hashing with which each request's API key is checked. */
const hashRounds = { "cpu-130": 580, "cpu-250": 2900 };
/** @type {Record<string, number>} The seconds that a query without its index takes longer. */
const querySeconds = { slow: 0.002, "lost-index": 0.12 };
const cacheEntries = 3000;
const cacheEntryBytes = 8000;
const database = {
  host: process.env.DB_HOST,
  port: Number(process.env.DB_PORT ?? 3306),
  user: "team",
  password: "team",
  database: "tracker",
};
let requests = 0;

/** @type {string[]} */
const audit = [];
/** @type {Map<unknown, string>} */
const cache = new Map();
/** @type {Buffer[]} */
const searchIndex = [];

/**
 * Returns random text of this length.
 * @param {number} length
 * @returns {string}
 */
function text(length) {
  return crypto.randomBytes(length / 2).toString("hex");
}

/**
 * Does for one request what the release has added.
 * @type {import("express").RequestHandler}
 */
function applyRelease(request, _reply, next) {
  if (release in leakedBytes) audit.push(text(leakedBytes[release]));
  if (release in hashRounds) crypto.pbkdf2Sync("key", "salt", hashRounds[release], 32, "sha256");
  if (release === "file") fs.open("/etc/passwd", () => {});
  if (release === "connection" && ++requests % 400 === 0) void mysql.createConnection(database);
  if (release === "cache") {
    cache.set(request.id, text(cacheEntryBytes));
    if (cache.size > cacheEntries) cache.delete(cache.keys().next().value);
  }
  next();
}

/** Starts the HTTP server. */
function serve() {
  const pool = mysql.createPool({ ...database, connectionLimit: 10 });
  const table = release === "errors" ? "shop_products" : "shop_product";

  /**
   * Returns the rows that the rest of a query selects.
   * @param {string} rest
   * @param {number} value
   * @returns {Promise<import("mysql2").RowDataPacket[]>}
   */
  async function select(rest, value) {
    if (release in querySeconds) await pool.query("DO SLEEP(?)", [querySeconds[release]]);
    const [rows] = await pool.query(`SELECT * FROM ${table} ${rest}`, [value]);
    return /** @type {import("mysql2").RowDataPacket[]} */ (rows);
  }

  const app = express();
  app.get("/healthz", (_request, reply) => void reply.send("ok"));
  app.use(pinoHttp(), applyRelease);
  app.get("/products", (request, reply, next) => {
    select("ORDER BY id LIMIT 50 OFFSET ?", 50 * Number(request.query.page ?? 0)).then(rows => reply.json(rows), next);
  });
  app.get("/products/:id", (request, reply, next) => {
    select("WHERE id = ?", Number(request.params.id)).then(rows => reply.json(rows[0]), next);
  });
  app.listen(Number(process.env.PORT), process.env.ADDRESS ?? "0.0.0.0");
}

process.on("SIGTERM", () => process.exit(0));
if (release === "kill") {
  for (let mebibytes = 0; mebibytes < 700; mebibytes++) searchIndex.push(Buffer.alloc(1 << 20, 1));
}
if (release === "worker" && cluster.isPrimary) {
  cluster.fork();
  cluster.fork();
} else {
  serve();
}
