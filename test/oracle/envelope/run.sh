#!/bin/bash
# The envelope of a service that others wrote: pushgateway or webdis.
# Run it from the top folder, with the rights for cgroups.
#   test/oracle/envelope/run.sh webdis --peak 200/s --cpu 100m,200m --max-replicas 4
set -euo pipefail
service=$1
shift
"test/oracle/services/$service/install.sh"
file=test/oracle/services/$service/scenarios.yaml
if [ "$service" = webdis ]; then
  file=test/oracle/envelope/webdis.yaml
  export REDIS_PORT=${REDIS_PORT:-16379}
  redis-server --bind 127.0.0.1 --port "$REDIS_PORT" --dir .cache/oracle/webdis --save "" >/dev/null &
  redis=$!
  trap 'kill "$redis"' EXIT
  until [ "$(redis-cli -p "$REDIS_PORT" ping 2>&1)" = PONG ]; do
    kill -0 "$redis"
    sleep 0.1
  done
fi
"${PLIMSOLL:-plimsoll}" envelope -f "$file" --slo 'p95 < 2s' --slo 'errors < 0.1%' --report-dir ".cache/oracle/envelope/$service" "$@"
