#!/bin/sh
# It scrapes itself each second, and has the history that install.sh made.
set -eu
. ../fresh-dir.sh
cp -r ../../../../.cache/oracle/prometheus "$dir/data"
cat >"$dir/prometheus.yml" <<CONF
global: {scrape_interval: 1s}
scrape_configs:
  - job_name: prometheus
    static_configs: [{targets: ["${ADDRESS:-127.0.0.1}:$PORT"]}]
CONF
exec prometheus --config.file="$dir/prometheus.yml" --storage.tsdb.path="$dir/data" --storage.tsdb.retention.time=100y \
  --web.listen-address="${ADDRESS:-127.0.0.1}:$PORT" --log.level=warn
