#!/bin/sh
# Three preforked workers.
set -eu
. ../fresh-dir.sh
cp -r ../../../../.cache/oracle/radicale/. "$dir"
cat >"$dir/config" <<CONF
[auth]
type = none
[storage]
filesystem_folder = $dir
[logging]
level = warning
CONF
export RADICALE_CONFIG="$dir/config"
exec gunicorn --workers "${WORKERS:-3}" --bind "${ADDRESS:-127.0.0.1}:$PORT" radicale
