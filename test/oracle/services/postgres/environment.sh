# shellcheck shell=sh
# Lets PostgreSQL's programs find each other, and the server.
PATH=$(echo /usr/lib/postgresql/*/bin | sed 's/.* //'):$PATH
export PATH PGHOST=127.0.0.2 PGPORT="$PORT" PGDATABASE=postgres
