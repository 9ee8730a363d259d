#!/bin/bash
# As in the official image, the one user owns the server, and has a database of the same name.
set -eu
programs=(/usr/lib/postgresql/*/bin)
export PATH=${programs[-1]}:$PATH PGDATA=/var/lib/postgresql/data
if [ ! -d $PGDATA ]; then
  initdb --username="$POSTGRES_USER" --pwfile=<(echo "$POSTGRES_PASSWORD") --auth=scram-sha-256 -E UTF8 --no-locale
  echo 'host all all all scram-sha-256' >>$PGDATA/pg_hba.conf
  echo "CREATE DATABASE $POSTGRES_USER" | postgres --single postgres
fi
exec postgres -c listen_addresses='*' -c unix_socket_directories=/tmp -c jit=off "$@" # the image has no LLVM
