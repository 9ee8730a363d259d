// An Express API with a pool of ten connections to MariaDB, and a log in JSON.
const express = require("express");
const mysql = require("mysql2/promise");

const pool = mysql.createPool({host: "mariadb", user: "stock", password: "stock", database: "stock", connectionLimit: 10});
const app = express();
app.get("/healthz", (_, reply) => reply.send("ok"));
app.use(require("pino-http")());
app.get("/products", (request, reply, next) => {
  const offset = 50 * Number(request.query.page || 0);
  pool.query("SELECT * FROM product ORDER BY id LIMIT 50 OFFSET ?", [offset]).then(([rows]) => reply.json(rows), next);
});
app.listen(8080);
process.on("SIGTERM", () => process.exit(0));
