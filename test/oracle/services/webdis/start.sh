#!/bin/bash
# Webdis as one container. Its Redis, the other one, has the same port at 127.0.0.2.
set -euo pipefail
. ../fresh-dir.sh
cat >"$dir/webdis.json" <<CONF
{"http_host": "${ADDRESS:-127.0.0.1}", "http_port": $PORT, "redis_host": "127.0.0.2", "redis_port": $PORT,
 "threads": 2, "pool_size": 10, "daemonize": false, "verbosity": 0, "logfile": "/dev/stderr"}
CONF
# Webdis answers with status 200 whatever Redis says, so a probe can't tell that Redis still reads its data.
until [ "$(redis-cli -h 127.0.0.2 -p "$PORT" ping 2>&1)" = PONG ]; do sleep 0.1; done
exec webdis "$dir/webdis.json"
