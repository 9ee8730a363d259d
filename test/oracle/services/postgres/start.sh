#!/bin/sh
# PostgreSQL without data, beside a page with its version. It refuses to run as root.
set -eu
. ../fresh-dir.sh
. ./environment.sh
initdb --pgdata="$dir/data" --auth=trust --no-locale --no-sync >/dev/null
postgres -D "$dir/data" -c shared_buffers=128MB -c listen_addresses=127.0.0.2 -c unix_socket_directories= -c jit=off &
until pg_isready -q; do sleep 0.1; done
mkdir "$dir/www"
psql --command='SELECT version()' >"$dir/www/index.html"
exec busybox httpd -f -p "${ADDRESS:-127.0.0.1}:$PORT" -h "$dir/www"
