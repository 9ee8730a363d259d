#!/bin/bash
# Also makes what start.sh copies: a user, and a day of readings from 20 hosts.
set -euo pipefail
test/oracle/services/quiet-install.sh influxd influxdb
data=$PWD/.cache/oracle/app-influxdb
if [ -d "$data" ]; then exit 0; fi
rm -rf "$data.new"
mkdir -p "$data.new"
socket=$(mktemp -u)
INFLUXDB_META_DIR=$data.new/meta INFLUXDB_DATA_DIR=$data.new/data INFLUXDB_DATA_WAL_DIR=$data.new/wal \
  INFLUXDB_BIND_ADDRESS=127.0.0.1:0 INFLUXDB_HTTP_BIND_ADDRESS=127.0.0.1:0 INFLUXDB_REPORTING_DISABLED=true \
  INFLUXDB_HTTP_UNIX_SOCKET_ENABLED=true INFLUXDB_HTTP_BIND_SOCKET=$socket influxd -config /dev/null &>/dev/null &
trap 'kill $!; wait; rm -f "$socket"' EXIT
api() { curl -fsS -o /dev/null --unix-socket "$socket" "http://localhost/$1" "${@:2}"; }
api ping --retry 30 --retry-delay 1 --retry-all-errors 2>/dev/null
api query -d "q=CREATE DATABASE telegraf"
api query -d "q=CREATE USER anna WITH PASSWORD 'only-for-tests' WITH ALL PRIVILEGES"
awk 'BEGIN {
  for (host = 1; host <= 20; host++)
    for (t = 1767225600; t < 1767225600 + 86400; t += 30) { # 1 January 2026
      printf "cpu,host=web-%d usage_user=%.1f,usage_system=%.1f %d\n", host, 60 * rand(), 20 * rand(), t
      printf "mem,host=web-%d used_percent=%.1f %d\n", host, 40 + 10 * rand(), t
    }
}' | api 'write?db=telegraf&precision=s' --data-binary @-
mv "$data.new" "$data"
