#!/bin/bash
# Miniflux, a reader of news feeds. Its scheduler is off, so that it fetches no feed.
set -eu
until (: </dev/tcp/postgresql/5432) 2>/dev/null; do sleep 2; done # or its first start would be a crash
export DATABASE_URL="postgres://$POSTGRES_USER:$POSTGRES_PASSWORD@postgresql/$POSTGRES_USER?sslmode=disable"
export LISTEN_ADDR=0.0.0.0:8080 RUN_MIGRATIONS=1 DISABLE_SCHEDULER_SERVICE=1
exec /.cache/oracle/app-miniflux/miniflux.app
