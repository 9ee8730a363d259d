// Raneto with its own manual as content, in WORKERS (3) processes behind one port.
import cluster from "node:cluster";
import { createRequire } from "node:module";

if (cluster.isPrimary) {
  for (let i = 0; i < Number(process.env.WORKERS ?? 3); i++) cluster.fork();
  cluster.on("exit", () => cluster.fork());
} else {
  const require = createRequire(new URL("../../../../.cache/oracle/nodejs/", import.meta.url));
  const settings = require("raneto/example/config.default.js");
  const raneto = require("raneto/app/index.js");
  raneto({ ...settings, allow_editing: false, authentication: false, authentication_for_edit: false }).listen(process.env.PORT, process.env.ADDRESS ?? "127.0.0.1");
}
