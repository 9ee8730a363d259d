#!/bin/bash
# pgweb, which shows the tables of a PostgreSQL database.
set -eu
until (: </dev/tcp/postgresql/5432) 2>/dev/null; do sleep 2; done # or its first start would be a crash
export PGWEB_DATABASE_URL="postgres://$POSTGRES_USER:$POSTGRES_PASSWORD@postgresql/$POSTGRES_USER?sslmode=disable"
HOME=/tmp exec /.cache/oracle/app-pgweb/pgweb --bind 0.0.0.0 --listen 8080 --skip-open --lock-session
