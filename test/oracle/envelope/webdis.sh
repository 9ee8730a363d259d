#!/bin/bash
# Webdis as one container. Its Redis is at REDIS_PORT.
set -euo pipefail
. ../services/fresh-dir.sh
cat >"$dir/webdis.json" <<CONF
{"http_host": "127.0.0.1", "http_port": $PORT, "redis_host": "127.0.0.1", "redis_port": $REDIS_PORT,
 "threads": 2, "pool_size": 4, "daemonize": false, "verbosity": 0, "logfile": "/dev/stderr"}
CONF
exec webdis "$dir/webdis.json"
