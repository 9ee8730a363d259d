#!/bin/sh
# Each Pod is an Alertmanager of its own, which has no peers and notifies nobody.
set -eu
. ../fresh-dir.sh
exec prometheus-alertmanager --web.listen-address "${ADDRESS:-127.0.0.1}:$PORT" --cluster.listen-address "" \
  --config.file alertmanager.yaml --storage.path "$dir" --log.level error
